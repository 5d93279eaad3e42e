import assert from "node:assert/strict";
import {
  type PodRow,
  type Replicas,
  requestErrors,
  type RequestRow,
  type TrafficRecording,
} from "../../engine/recording/rows.ts";
import type { Loss } from "../losses.ts";
import { app, type AppShape, autoscaler, fixture, lossOf, service } from "../testing.ts";
import { evidenceInRun, type Recorded, type RunEvidence } from "./recording.ts";

const pods: PodRow[] = [0, 1].map((i) => ({
  namespace: "default",
  name: `web-${i}`,
  labels: {},
  node: `n${i}`,
  zone: "ab".charAt(i),
  isReady: true,
  isTerminating: false,
  unschedulable: "",
}));

interface Story extends Partial<Recorded["run"]> {
  readonly shape?: AppShape;
  readonly replicas?: Partial<Replicas>;
  readonly requests?: readonly RequestRow[];
}

/** @param ready the number of ready pods in each second */
async function read(
  kind: Loss["kind"],
  ready: number[],
  { shape, replicas, requests = [], ...more }: Story = {},
): Promise<RunEvidence | undefined> {
  const web = await fixture([app(shape), service(), autoscaler(3)]);
  const counts = ready.map((count, i) => ({ atMs: i * 1_000, ready: count, desired: 2 }));
  const common = { rate: 1, requests, isFailing: false };
  const traffic: TrafficRecording[] = [
    { ...common, kind: "service", name: "service/web" },
    {
      ...common,
      kind: "workload",
      name: web.workload.name,
      replicas: {
        counts,
        endMs: ready.length * 1_000,
        pods: ["web-0", "web-1"],
        isRolledOut: true,
        obstacle: "",
        ...replicas,
      },
    },
  ];
  return evidenceInRun(web.workload, {
    loss: lossOf(kind),
    run: { traffic, timeline: [], podsBefore: pods, podsAfter: [], problems: [], ...more },
    results: [{ name: "service/web", requests: 9, failed: 1, outageMs: 1, gapMs: 1, hasRecovered: true }],
    losesControlPlane: false,
  });
}

Deno.test("evidenceInRun() counts the ready pods, and the time without them", async () => {
  assert.partialDeepStrictEqual(await read("rollout", [2, 1, 0, 0, 1]), {
    before: 2,
    lowest: 0,
    after: 1,
    isServed: false,
    shortMs: 4_000,
    times: { downMs: 2_000, hasStoppedPod: true },
  });
  assert.partialDeepStrictEqual(await read("zone", [2, 0, 2]), {
    spared: 1,
    lowest: 1,
    isServed: true,
    times: { hasStoppedPod: false },
  });
  assert.equal((await read("drain", [2]))?.times.hasStoppedPod, false);
  assert.equal(await read("node", [0, 2]), undefined);
});

Deno.test("evidenceInRun() tells a stuck step from a slow one", async () => {
  const stuck = async (kind: Loss["kind"], ready: number, replicas: Partial<Replicas>) =>
    (await read(kind, [2, ready], { replicas }))?.isStuck;
  const obstacle = "exceeded quota";
  assert.equal(await stuck("rollout", 2, { isRolledOut: false, endMs: 41_000 }), false);
  assert.equal(await stuck("rollout", 2, { isRolledOut: false, endMs: 41_001 }), true);
  assert.equal(await stuck("rollout", 2, { obstacle }), false);
  assert.deepEqual([await stuck("scale", 2, { obstacle }), await stuck("scale", 3, { obstacle })], [true, false]);
  assert.deepEqual([await stuck("webhook", 0, { obstacle }), await stuck("webhook", 1, { obstacle })], [true, false]);
});

Deno.test("evidenceInRun() explains the pods that remain in the place of the loss", async () => {
  const obstacle = async (shape: AppShape) => (await read("node", [2, 1], { shape, podsAfter: pods }))?.obstacle?.kind;
  assert.equal(await obstacle({}), undefined);
  assert.equal(await obstacle({ kind: "StatefulSet" }), "terminating");
  assert.equal(await obstacle({ kind: "DaemonSet" }), "own node");
  assert.equal(await obstacle({ pod: { tolerations: [{ operator: "Exists" }] } }), "toleration");
  assert.deepEqual(
    (await read("drain", [2], { podsAfter: pods, problems: ["timeout"] }))?.refusals.map(({ pod }) => pod),
    ["pod/web-0"],
  );
  assert.deepEqual((await read("drain", [2], { podsAfter: pods }))?.refusals, []);
});

Deno.test("evidenceInRun() sorts the failed requests of its own pods, and drops none that it does not know", async () => {
  const timeline = [{ atMs: 50_000, event: "NotReady" as const, object: "node/n0", detail: "", cause: "" }];
  const failure = async (kind: Loss["kind"], error: string, dueMs = 0, pod = "web-0") =>
    (await read(kind, [2], { timeline, requests: [{ error, dueMs, pod, latencyMs: 1 }] }))?.times.requests[0]?.failures
      .join();
  assert.equal(await failure("node", requestErrors.timeout, 70_000), "lost pod");
  assert.equal(await failure("node", requestErrors.timeout, 70_001), "late");
  assert.equal(await failure("drain", requestErrors.timeout), "other");
  assert.equal(await failure("drain", requestErrors.starting), "starting");
  assert.equal(await failure("drain", requestErrors.stopped), "stopped");
  assert.equal(await failure("drain", requestErrors.noEndpoints, 0, ""), "no endpoints");
  assert.equal(await failure("drain", requestErrors.stopped, 0, "web-other"), "");
  assert.equal(await failure("drain", ""), "");
});

Deno.test("evidenceInRun() spares only the workload's own ready pods, and blames no drain for the others", async () => {
  const changed = (changes: Partial<PodRow>) => pods.map((pod) => ({ ...pod, ...changes }));
  for (const changes of [{ namespace: "x" }, { name: "x" }, { isTerminating: true }]) {
    const story = { podsBefore: changed(changes), podsAfter: changed(changes), problems: ["timeout"] };
    const { spared, refusals } = await read("drain", [2], story) ?? {};
    assert.deepEqual([spared, refusals], [0, []]);
  }
  assert.equal((await read("node", [2], { podsBefore: changed({ isReady: false }) }))?.spared, 0);
  assert.equal((await read("rollout", [2], { replicas: { pods: ["a", "b", "c"] } }))?.times.hasStoppedPod, true);
  assert.equal((await read("drain", [2], { shape: { kind: "DaemonSet" } }))?.obstacle, null);
});

Deno.test("a StatefulSet waits for a terminating pod only if one remains on a lost node", async () => {
  for (
    const [kind, podsAfter, expected] of [["node", pods, "terminating"], ["node", [], undefined], [
      "drain",
      pods,
      undefined,
    ]] as const
  ) {
    assert.equal((await read(kind, [2, 1], { shape: { kind: "StatefulSet" }, podsAfter }))?.obstacle?.kind, expected);
  }
});

Deno.test("a lost node spares no pod of its own, and leaves no step unfinished", async () => {
  const evidence = await read("node", [1, 0], { podsBefore: pods.slice(0, 1), replicas: { isRolledOut: false } });
  assert.deepEqual([evidence?.spared, evidence?.isUnfinished], [0, false]);
});

Deno.test("a workload is served if its standby has a ready pod whenever it has none", async () => {
  const labels = { tier: "front" };
  const { workload } = await fixture([app({ labels }), app({ name: "web2", labels }), service({ selector: labels })]);
  const trafficOf = (name: string, ready: readonly number[]): TrafficRecording => ({
    kind: "workload",
    name,
    rate: 1,
    requests: [],
    isFailing: false,
    replicas: {
      counts: ready.map((ready, atMs) => ({ atMs, ready, desired: 1 })),
      endMs: 9,
      pods: [],
      isRolledOut: true,
      obstacle: "",
    },
  });
  for (const [standby, expected] of [[[1, 1, 0, 1], true], [[1, 1, 1, 0], false]] as const) {
    const traffic = [trafficOf("deployment/web", [1, 0, 1, 0]), trafficOf("deployment/web2", standby)];
    const run = { traffic, timeline: [], podsBefore: [], podsAfter: [], problems: [] };
    assert.equal(
      evidenceInRun(workload, { loss: lossOf("rollout"), run, results: [], losesControlPlane: false })?.isServed,
      expected,
    );
  }
});
