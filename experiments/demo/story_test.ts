/** The times follow from Kubernetes's timers, and the counts from examples/demo: three nodes, each with a pod of web and api. */
import assert from "node:assert/strict";
import { englishOf } from "../../addons/dashboard/mod.ts";
import { must } from "../../base/assert.ts";
import { readSitePlan } from "./site.ts";
import { DemoSession } from "./virtual/session.ts";

const plan = await readSitePlan({ file: undefined, tour: undefined, workers: 3 }, () => {});

function open(title: string): Promise<DemoSession> {
  const step = plan.steps.findIndex((each) => each.title.en === title);
  assert.ok(step >= 0, title);
  return DemoSession.start(plan, { seed: 1, step, actions: [] });
}

function stageOf(session: DemoSession) {
  return must(session.view().story?.stage, "a session has a stage");
}

/** Plays the step to its end, and matches each line of its account. */
async function assertAccount(session: DemoSession, expected: readonly RegExp[]): Promise<void> {
  await session.advance(600_000, () => !session.story.isHeld);
  const lines = session.story.narrator.lines.map(englishOf);
  assert.ok(
    lines.length === expected.length && expected.every((each, i) => each.test(`${lines[i]}`)),
    lines.join("\n"),
  );
}

Deno.test("the story of a lost node counts down to NotReady and to the eviction, and names each controller", async () => {
  const session = await open("A node is lost");
  await session.advance(10_000);
  const silent = stageOf(session);
  assert.deepEqual(session.view().lostNodes, { "worker-1": "off" });
  assert.partialDeepStrictEqual(silent.countdowns, [{ node: "worker-1", until: "NotReady", totalMs: 50_000 }]);
  assert.deepEqual(silent.services.map(({ pods, problem }) => [pods.length, problem?.sentence]), [[3, "timesOut"]]);
  assert.ok(silent.isApiWorking && silent.nodes.every(({ isNotReady, isCordoned }) => !isNotReady && !isCordoned));
  await session.advance(15_000);
  assert.equal(Math.round((silent.countdowns[0]?.leftMs ?? 0) - (stageOf(session).countdowns[0]?.leftMs ?? 0)), 5_000);

  await session.advance(100_000);
  const { countdowns, nodes, services, workloads } = stageOf(session);
  assert.deepEqual(countdowns.map(({ until, totalMs }) => [until, totalMs]), [["eviction", 300_000]]);
  assert.ok(countdowns.every(({ leftMs }) => leftMs > 240_000 && leftMs < 260_000));
  assert.deepEqual(nodes.map(({ isNotReady }) => isNotReady), [true, false, false]);
  assert.deepEqual(services.map(({ pods, failureRate, okRate }) => [pods.length, failureRate, okRate]), [[2, 0, 20]]);
  assert.deepEqual(workloads.map(({ name, ready, desired }) => `${name} ${ready}/${desired}`), ["api 2/3", "web 2/3"]);

  await assertAccount(session, [
    /chaos kill worker-1/,
    /^worker-1 loses power/,
    /web still lists a pod on worker-1/,
    /Requests to web begin to fail/,
    /^worker-1 is NotReady, after 5[0-5] s .*\(node controller\)/,
    /^api, web: 2 pods are no longer ready \(node controller\)/,
    /web no longer lists a pod on worker-1 \(EndpointSlice controller\)/,
    /Requests to web succeed again/,
    /^api, web: 2 pods are evicted \(taint eviction controller\)/,
    /^api, web: 2 new pods are created \(ReplicaSet controller\)/,
    /^api, web: 2 new pods are placed \(scheduler\)/,
    /^api, web: 2 pods are ready \(kubelet\)/,
    // A request fails if it meets the lost pod of web or of api, which five in nine do.
    /^web: [4-6]\d\d of (8\d\d|9\d\d|1[01]\d\d) requests failed, within (4\d|5[0-6]) s/,
    /web listed a pod on a lost node for (4\d|5[0-5]) s/,
    /^worker-1 was NotReady 5[0-5] s after/,
    /eviction of its pods began 30[01] s later/,
    /became ready: 2\./,
  ]);
});

Deno.test("the story of scaling shows the load beside its target, and says that the autoscaler is at its limit", async () => {
  const session = await open("Scaling on load");
  const loadsOf = () => stageOf(session).workloads.flatMap(({ name, load }) => load ? `${name}: ${load.current}` : []);
  await session.advance(10_000);
  assert.deepEqual(loadsOf(), ["thumbs: cpu ?"]);
  await assertAccount(session, [
    /kubectl apply -f thumbs.yaml/,
    /^thumbs: a new pod is created/,
    /^thumbs: a new pod is placed/,
    /^thumbs: a pod is ready/,
    /^thumbs: the desired number of pods is now 3 \(autoscaler\)/,
    /^thumbs: 2 new pods are created/,
    /^thumbs: 2 new pods are placed/,
    /^thumbs: 2 pods are ready/,
    /^web: all \d{3} requests succeeded/,
    /^thumbs: all \d{3} requests succeeded/,
    /took thumbs from 1 to 3 pods/,
    /allows at most 3 pods/,
    /became ready: 3\./,
  ]);
  assert.match(loadsOf().join(), /^thumbs: cpu \d+m$/);
});
