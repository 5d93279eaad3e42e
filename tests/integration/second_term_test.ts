/** A controller manager and a scheduler whose terms end while their watches hang, or while they are paused. */
import assert from "node:assert/strict";
import type { Node, Pod } from "../../api/gen/types.ts";
import { podCondition } from "../../api/pods.ts";
import { leases, nodes, pods } from "../../api/resources.ts";
import type { RestClient } from "../../client/mod.ts";
import { silentLog, testRandom } from "../../client/testing.ts";
import { startControllerManager } from "../../controllers/mod.ts";
import { createMetrics } from "../../platform/metrics.ts";
import type { Clock } from "../../platform/mod.ts";
import { setUp, timing } from "../../scheduler/test_cluster.ts";

/** Returns a client whose watches of Nodes deliver nothing more once `hang` is called. */
function withHangingNodeWatches(client: RestClient): { client: RestClient; hang(): void } {
  let hangs = false;
  const watch: RestClient["watch"] = async function* (info, options) {
    for await (const change of client.watch(info, options)) {
      // The cast restores the caller's type of objects.
      if (!hangs || info !== nodes) yield change as never;
    }
  };
  return { client: { ...client, watch }, hang: () => void (hangs = true) };
}

function takeLease(client: RestClient, name: string): Promise<unknown> {
  return client.patch(leases, { name, namespace: "kube-system" }, "merge", { spec: { holderIdentity: "other" } });
}

Deno.test("a controller manager that leads again evicts no pod for a taint that was removed between its terms", async () => {
  const { time, api, addNode, stop } = setUp();
  const { client, hang } = withHangingNodeWatches(api.client);
  const taint = (taints: object[] | null) => api.client.patch(nodes, { name: "n" }, "merge", { spec: { taints } });
  await addNode("n");
  await taint([{ key: "maintenance", effect: "NoExecute" }]);
  const roles: string[] = [];
  const manager = startControllerManager({
    identity: "a",
    controllers: ["node-lifecycle-controller"],
    clusterCaPem: "CA",
    timers: { ...timing, nodeMonitorPeriodMs: 250, nodeMonitorGraceMs: 60_000, podEvictionMs: 60_000 },
    onRole: (role) => roles.push(role),
  }, {
    client,
    platform: { clock: time, timers: time, random: testRandom(1), log: silentLog, metrics: createMetrics() },
  });
  await time.advance(1_000);
  hang();
  await takeLease(api.client, "kube-controller-manager");
  await time.advance(1_000);
  await taint(null);
  await api.client.create<Pod>(pods, {
    metadata: { name: "p", namespace: "default" },
    spec: { nodeName: "n", containers: [] },
  });
  await time.advance(5_000);
  assert.deepEqual(roles, ["standby", "leader", "standby", "leader"]);
  assert.deepEqual(api.objects<Pod>(pods).map(({ metadata }) => metadata?.deletionTimestamp), [undefined]);
  await stop(manager);
});

Deno.test("a scheduler that leads again binds no pod to a node that was cordoned between its terms", async () => {
  const { time, api, start, addNode, addPod, where, stop } = setUp();
  const { client, hang } = withHangingNodeWatches(api.client);
  await addNode("n");
  const scheduler = start("a", {}, { client });
  await time.advance(1_000);
  hang();
  await takeLease(api.client, "kube-scheduler");
  await time.advance(1_000);
  await api.client.patch(nodes, { name: "n" }, "merge", { spec: { unschedulable: true } });
  await addPod("p");
  await time.advance(5_000);
  assert.deepEqual([scheduler.isLeader, await where("p")], [true, ""]);
  assert.match(scheduler.decisions()[0]?.message ?? "", /unschedulable/);
  await stop(scheduler);
});

Deno.test("leaders that resume after their renew deadline write nothing before their terms have ended", async () => {
  const { time, api, start, addNode, addPod, where, stop } = setUp();
  let pausedMs = 0;
  // A process that resumes finds its clock ahead, and has not yet run the election's timer.
  const clock: Clock = { now: () => time.now() + pausedMs, monotonic: () => time.monotonic() + pausedMs };
  await addNode("n");
  const scheduler = start("a", {}, { clock });
  const manager = startControllerManager({
    identity: "a",
    controllers: ["node-lifecycle-controller"],
    clusterCaPem: "CA",
    timers: { ...timing, nodeMonitorPeriodMs: 250, nodeMonitorGraceMs: 600_000, podEvictionMs: 60_000 },
  }, {
    client: api.client,
    platform: { clock, timers: time, random: testRandom(1), log: silentLog, metrics: createMetrics() },
  });
  await addNode("cordoned");
  await time.advance(2 * timing.retryPeriodMs + 10);
  pausedMs = timing.renewDeadlineMs;
  await addPod("p");
  await api.client.patch(nodes, { name: "cordoned" }, "merge", { spec: { unschedulable: true } });
  const state = async () => [await where("p"), (await api.client.get<Node>(nodes, "cordoned")).spec?.taints?.length];
  await time.advance(timing.retryPeriodMs / 2);
  assert.deepEqual(await state(), ["", undefined]);
  await time.advance(5_000);
  assert.deepEqual(await state(), ["n", 1], "the next terms do the work");
  await stop(scheduler);
  await stop(manager);
});

Deno.test("a scheduler that leads again reports an unschedulable pod that its last term could not", async () => {
  const { time, api, start, addPod, getPod, stop } = setUp();
  let isRefusing = true;
  const patch: RestClient["patch"] = (...args) =>
    isRefusing ? Promise.reject(new Error("down")) : api.client.patch(...args);
  const scheduler = start("a", {}, { client: { ...api.client, patch } });
  await time.advance(1_000);
  await addPod("p");
  await takeLease(api.client, "kube-scheduler");
  await time.advance(1_000);
  isRefusing = false;
  await time.advance(5_000);
  assert.equal(podCondition(await getPod("p"), "PodScheduled")?.reason, "Unschedulable");
  await stop(scheduler);
});
