import assert from "node:assert/strict";
import { leases, nodes, persistentVolumeClaims, pods } from "../api/resources.ts";
import type { Node, Pod } from "../api/gen/types.ts";
import { conflict } from "../api/status.ts";
import { TransportError } from "../client/mod.ts";
import { checkMetrics } from "../platform/deno/test_metrics.ts";
import type { Plugin } from "./core/plugin.ts";
import { plugins } from "./plugins/mod.ts";
import type { SchedulingTiming } from "./types.ts";
import { setUp, timing } from "./test_cluster.ts";
import { pod } from "./testing.ts";

Deno.test("startScheduler() binds pending pods, records a Scheduled Event, and ignores pods with another schedulerName", async () => {
  const { time, start, addNode, addPod, where, eventsOf, metrics, stop } = setUp();
  await addNode("n1");
  await addPod("before", { requests: { cpu: "1" } });
  await addPod("other", { spec: { schedulerName: "mine" } });
  const scheduler = start();
  await time.advance(100);
  await scheduler.ready;
  await addPod("after");
  await time.advance(1000);
  assert.deepEqual([await where("before"), await where("after"), await where("other")], ["n1", "n1", ""]);
  const [event] = eventsOf("before");
  assert.equal(event?.message, "Successfully assigned default/before to n1");
  assert.deepEqual([event?.type, event?.reason, event?.source?.component], [
    "Normal",
    "Scheduled",
    "default-scheduler",
  ]);
  assert.deepEqual([event?.action, event?.reportingInstance, event?.count], ["Binding", "default-scheduler-a", 1]);
  assert.match(event?.eventTime ?? "", /:\d\d\.\d{6}Z$/);
  assert.match(
    metrics.text(),
    /scheduler_schedule_attempts_total\{profile="default-scheduler",result="scheduled"\} 2\n/,
  );
  const samples = await checkMetrics(metrics.text());
  const of = (name: string, labels: string) => samples.get(`scheduler_${name}`)?.get(labels);
  const profile = 'profile="default-scheduler"';
  assert.equal(of("pod_scheduling_sli_duration_seconds_count", 'attempts="1"'), 2);
  for (
    const point of [
      "PreEnqueue",
      "PreFilter",
      "Filter",
      "PreScore",
      "Score",
      "Reserve",
      "Permit",
      "PreBind",
      "Bind",
      "PostBind",
    ]
  ) {
    const labels = `extension_point="${point}",${profile},status="Success"`;
    assert.equal(of("framework_extension_point_duration_seconds_count", labels), 2, point);
  }
  assert.equal(of("queue_incoming_pods_total", 'event="UnscheduledPodAdd",queue="active"'), 2);
  assert.deepEqual([of("cache_size", 'type="nodes"'), of("cache_size", 'type="pods"')], [1, 2]);
  assert.equal(samples.get("leader_election_master_status")?.get('name="kube-scheduler"'), 1);
  const [decision] = scheduler.decisions("default/before");
  assert.deepEqual([decision?.node, decision?.feasible, decision?.evaluated], ["n1", 1, 1]);
  await stop(scheduler);
});

Deno.test("startScheduler() explains an unschedulable pod in an Event and a condition, and binds it once a node has room", async () => {
  const { time, start, addNode, addPod, getPod, where, eventsOf, metrics, stop } = setUp();
  const scheduler = start();
  await addPod("big", { requests: { cpu: "6" } });
  await time.advance(200);
  const first = (await getPod("big")).status?.conditions?.find(({ type }) => type === "PodScheduled");
  assert.equal(first?.message, "no nodes available to schedule pods");
  await addNode("small");
  await time.advance(3000);
  const condition = (await getPod("big")).status?.conditions?.find(({ type }) => type === "PodScheduled");
  const message = "0/1 nodes are available: 1 Insufficient cpu. " +
    "preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling.";
  assert.deepEqual([condition?.status, condition?.reason, condition?.message], ["False", "Unschedulable", message]);
  assert.equal(condition?.lastTransitionTime, first?.lastTransitionTime);
  const event = eventsOf("big").find((each) => each.message === message);
  assert.deepEqual([event?.type, event?.reason, event?.action], ["Warning", "FailedScheduling", "Scheduling"]);
  const rejected = 'scheduler_unschedulable_pods{plugin="NodeResourcesFit",profile="default-scheduler"}';
  assert.ok(metrics.text().includes(`${rejected} 1\n`));
  assert.match(
    metrics.text(),
    /_count\{extension_point="PostFilter",profile="default-scheduler",status="Unschedulable"\} 1\n/,
  );
  assert.match(metrics.text(), /scheduler_pending_pods\{queue="unschedulable"\} 1\n/);
  assert.equal(scheduler.queue()[0]?.place, "unschedulable");
  await addNode("large", { allocatable: { cpu: "8" } });
  await time.advance(100);
  assert.equal(await where("big"), "large");
  assert.ok(metrics.text().includes(`${rejected} 0\n`));
  await stop(scheduler);
});

Deno.test("startScheduler() never overcommits a node while binds are in flight", async () => {
  const { time, start, addNode, addPod, api, stop } = setUp();
  for (let i = 0; i < 3; i++) await addNode(`n${i}`, { allocatable: { cpu: "2" } });
  for (let i = 0; i < 20; i++) await addPod(`p${i}`, { requests: { cpu: "500m" } });
  const scheduler = start();
  await time.advance(1000);
  const perNode = new Map<string, number>();
  for (const each of api.objects<Pod>(pods)) {
    const name = each.spec?.nodeName ?? "";
    perNode.set(name, (perNode.get(name) ?? 0) + 1);
  }
  assert.deepEqual([perNode.get("n0"), perNode.get("n1"), perNode.get("n2"), perNode.get("")], [4, 4, 4, 8]);
  // A pod that goes makes room for one that waits.
  const victim = api.objects<Pod>(pods).find(({ spec }) => spec?.nodeName === "n0");
  await api.client.delete(pods, victim?.metadata?.name ?? "", "default", { gracePeriodSeconds: 0 });
  await time.advance(3000);
  assert.equal(api.objects<Pod>(pods).filter(({ spec }) => spec?.nodeName === "n0").length, 4);
  await stop(scheduler);
});

Deno.test("startScheduler() releases the resources of a failed bind, reports it, backs off and retries", async () => {
  const refused = new Error("the server is out of order");
  const { time, start, addNode, addPod, binds, where, eventsOf, metrics, stop } = setUp((_bind, tries) => {
    if (tries === 1) throw new TransportError("notSent", refused.message);
    return null;
  });
  await addNode("n1", { allocatable: { cpu: "1" } });
  const scheduler = start();
  await addPod("p", { requests: { cpu: "1" } });
  await time.advance(900);
  assert.equal(binds.length, 1);
  assert.equal(await where("p"), "");
  const failed = eventsOf("p").find(({ reason }) => reason === "FailedScheduling");
  assert.equal(failed?.message, `binding rejected: running Bind plugin "DefaultBinder": ${refused.message}`);
  assert.match(metrics.text(), /scheduler_cache_size\{type="assumed_pods"\} 0\n/);
  await time.advance(1000);
  assert.equal(await where("p"), "n1");
  await stop(scheduler);
});

Deno.test("startScheduler() treats a bind with a lost response as successful once the pod has the node", async () => {
  const { time, start, addNode, addPod, binds, where, eventsOf, stop } = setUp(() =>
    new TransportError("unknown", "connection reset")
  );
  await addNode("n1");
  const scheduler = start();
  await addPod("p");
  await time.advance(3000);
  assert.equal(await where("p"), "n1");
  assert.equal(binds.length, 1);
  assert.deepEqual(eventsOf("p").map(({ reason }) => reason), ["Scheduled"]);
  await stop(scheduler);
});

Deno.test("a standby scheduler takes over and binds pods within one retry period after the leader releases its Lease", async () => {
  const { time, start, addNode, addPod, where, binds, stop } = setUp();
  await addNode("n1");
  const a = start("a");
  await time.advance(500);
  const b = start("b");
  await time.advance(1000);
  assert.deepEqual([a.isLeader, b.isLeader], [true, false]);
  await addPod("first");
  await time.advance(200);
  const stopped = a.stop();
  await addPod("second");
  await time.advance(timing.retryPeriodMs);
  await stopped;
  assert.equal(b.isLeader, true);
  assert.deepEqual([await where("first"), await where("second")], ["n1", "n1"]);
  assert.equal(binds.length, 2);
  await stop(b);
});

Deno.test("startScheduler() of a new leader waits for its cache to reach the current revision before it schedules", async () => {
  const asked: number[] = [];
  const questions = () => api.calls.filter((call) => call === "list pods").length;
  const { api, time, start, addNode, addPod, where, stop } = setUp(() => {
    asked.push(questions());
    return null;
  });
  await addNode("n1");
  await addPod("p");
  const scheduler = start();
  await time.advance(3000);
  assert.equal(await where("p"), "n1");
  assert.deepEqual(asked, [2], "one list that begins the copy, one that says how far it must reach");
  await stop(scheduler);
});

Deno.test("startScheduler() schedules a pod that was deleted and recreated with the same name while its bind was in flight", async () => {
  const later: { recreate?: (name: string) => void } = {};
  const set = setUp(({ name }, tries) => {
    if (tries > 1) return null;
    // Between the server's look at the pod and the write: the old pod goes, a new one takes its name.
    later.recreate?.(name);
    throw conflict(pods, name);
  });
  const { client } = set.api;
  later.recreate = (name) => void client.delete(pods, name, "default").then(() => client.create(pods, pod(name)));
  await set.addNode("n1");
  const scheduler = set.start();
  await set.addPod("p");
  await set.time.advance(5000);
  assert.equal(await set.where("p"), "n1");
  assert.deepEqual(set.eventsOf("p").map(({ reason }) => reason), ["Scheduled"]);
  await set.stop(scheduler);
});

Deno.test("startScheduler() binds a pod only after its scheduling gate or the node's NoSchedule taint is removed", async () => {
  const { time, start, addNode, addPod, where, api, stop } = setUp();
  const tainted = await addNode("n1", { taints: [{ key: "k", effect: "NoSchedule" }] });
  const scheduler = start();
  await addPod("gated", { spec: { schedulingGates: [{ name: "g" }] } });
  await addPod("plain");
  await time.advance(500);
  assert.deepEqual([await where("gated"), await where("plain")], ["", ""]);
  await api.client.update<Node>(nodes, { ...tainted, spec: {} });
  await time.advance(1500);
  assert.deepEqual([await where("gated"), await where("plain")], ["", "n1"]);
  const gated = await api.client.get<Pod>(pods, "gated", "default");
  await api.client.update<Pod>(pods, { ...gated, spec: { containers: [], schedulerName: "default-scheduler" } });
  await time.advance(100);
  assert.equal(await where("gated"), "n1");
  await stop(scheduler);
});

Deno.test("stopping a scheduler that never reached the apiserver leaves no timers running", async () => {
  const { time, start, api } = setUp();
  api.intercept = () => new Error("no route");
  const scheduler = start();
  await time.advance(1000);
  const stopped = scheduler.stop();
  await time.advance(20_000);
  await stopped;
  await scheduler.ready;
  assert.equal(time.pending, 0);
});

Deno.test("a custom scheduler plugin filters nodes, has its reason shown in the Event, and requeues pods by queueing hints", async () => {
  /** Pods that say so run only on nodes of their colour. */
  const colour: Plugin = {
    name: "Colour",
    filter: {
      applies: ({ pod }) => pod.metadata?.labels?.colour !== undefined,
      reject: ({ pod }, { node }) =>
        node.metadata?.labels?.colour === pod.metadata?.labels?.colour ? [] : ["node(s) had another colour"],
    },
    hint: (_pod, event) => event.kind === "NodeAdd" && event.node.metadata?.labels?.colour !== undefined,
  };
  const { time, api, start, addNode, addPod, where, eventsOf, stop } = setUp();
  await addNode("plain");
  const scheduler = start("a", { plugins: [...plugins, colour] });
  await time.advance(100);
  await scheduler.ready;
  const red = pod("red");
  await api.client.create(pods, { ...red, metadata: { ...red.metadata, labels: { colour: "red" } } });
  await addPod("any");
  await time.advance(1000);
  assert.deepEqual([await where("red"), await where("any")], ["", "plain"]);
  assert.match(eventsOf("red")[0]?.message ?? "", /^0\/1 nodes are available: 1 node\(s\) had another colour\./);
  await addNode("painted", { labels: { colour: "red" } });
  await time.advance(2000);
  assert.equal(await where("red"), "painted");
  await stop(scheduler);
});

Deno.test("startScheduler() leaves a pod with a missing PVC pending, but still binds an otherwise identical pod", async () => {
  const { time, start, addNode, addPod, where, stop } = setUp();
  await addNode("n1");
  const scheduler = start();
  const claimed = { spec: { volumes: [{ name: "v", persistentVolumeClaim: { claimName: "missing" } }] } };
  for (const [name, options] of [["a", claimed], ["b", {}], ["c", claimed]] as const) {
    await addPod(name, options);
    await time.advance(500);
  }
  assert.deepEqual([await where("a"), await where("b"), await where("c")], ["", "n1", ""]);
  await stop(scheduler);
});

Deno.test("startScheduler() reports the reason for each of a hundred simultaneously unschedulable pods", async () => {
  const { time, start, addPod, api, stop } = setUp();
  for (let i = 0; i < 100; i++) await addPod(`p${i}`);
  const scheduler = start();
  await time.advance(2000);
  assert.equal(
    api.objects<Pod>(pods).filter(({ status }) => status?.conditions?.[0]?.reason === "Unschedulable").length,
    100,
  );
  await stop(scheduler);
});

Deno.test("a new FailedScheduling reason gets an Event even after the previous reason was repeated many times", async () => {
  const it = setUp();
  await it.addNode("a");
  const scheduler = it.start();
  await it.addPod("p", { spec: { volumes: [{ name: "v", persistentVolumeClaim: { claimName: "data" } }] } });
  for (const name of [...Array(30).keys(), "data"]) {
    await it.api.client.create(persistentVolumeClaims, { metadata: { name: `${name}`, namespace: "default" } });
    await it.time.advance(11_000);
  }
  assert.match(it.eventsOf("p").map(({ message }) => message).join(), /not found.*unbound immediate/);
  await it.stop(scheduler);
});

Deno.test("startScheduler() reports each pod's queue, filter, score and bind times; queue time includes gates and retries", async () => {
  const { time, api, start, addNode, addPod, getPod, metrics, stop } = setUp();
  let spentMs = 0;
  function spend<T>(ms: number, result: T): T {
    spentMs += ms;
    return result;
  }
  const slow: Plugin = {
    name: "Slow",
    filter: { reject: () => spend(3, []) },
    score: { weight: 1, normalize: "none", raw: () => spend(5, 0) },
  };
  const timings: SchedulingTiming[] = [];
  const scheduler = start("a", { plugins: [...plugins, slow], onScheduled: (each) => timings.push(each) }, {
    clock: { ...time.clock, now: () => time.clock.now(), monotonic: () => time.clock.monotonic() + spentMs },
  });
  await time.advance(500);
  await addPod("p", { spec: { schedulingGates: [{ name: "g" }] } });
  await time.advance(2000);
  await api.client.update<Pod>(pods, {
    ...await getPod("p"),
    spec: { containers: [], schedulerName: "default-scheduler" },
  });
  await time.advance(4000);
  await addNode("n1");
  await time.advance(100);
  assert.deepEqual(timings, [
    { pod: "default/p", attempts: 2, queuedMs: 6000, decisionMs: 8, filterMs: 3, scoreMs: 5, bindMs: 0 },
  ]);
  // As in Kubernetes, the SLI leaves out the gate.
  assert.match(metrics.text(), /sli_duration_seconds_sum\{attempts="2"\} 4.008\n/);
  await stop(scheduler);
});

Deno.test("a scheduler with a renamed Lease does not schedule while a sibling replica holds the kube-scheduler Lease", async () => {
  const { api, time, start, addNode, addPod, where, stop } = setUp();
  const renamed = { schedulerName: "other-lease", profiles: [{ schedulerName: "mine" }] };
  const isInstance = (identity: string) => identity.startsWith("own-");
  await addNode("n1");
  const peer = start("own-0");
  await time.advance(500);
  const scheduler = start("own-1", { ...renamed, isInstance });
  await addPod("first", { spec: { schedulerName: "mine" } });
  await time.advance(5000);
  assert.deepEqual([scheduler.isLeader, await where("first")], [true, ""]);
  await stop(peer);
  assert.equal(await where("first"), "n1");
  const stranger = start("stranger");
  await time.advance(500);
  await addPod("second", { spec: { schedulerName: "mine" } });
  await time.advance(100);
  assert.deepEqual([stranger.isLeader, await where("second")], [true, "n1"]);
  await stop(stranger);
  // An instance that dies with the Lease holds the others back until it expires.
  const spec = { holderIdentity: "own-2", leaseDurationSeconds: 2 };
  await api.client.patch(leases, { name: "kube-scheduler", namespace: "kube-system" }, "merge", { spec });
  await time.advance(100);
  await addPod("third", { spec: { schedulerName: "mine" } });
  await time.advance(1500);
  assert.equal(await where("third"), "");
  await time.advance(1000);
  assert.equal(await where("third"), "n1");
  await stop(scheduler);
});
