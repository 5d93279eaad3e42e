import assert from "node:assert/strict";
import { uninitializedTaint } from "../../../api/cloud.ts";
import type { Node, Pod, Taint } from "../../../api/gen/types.ts";
import { planAutoscaling, toBeDeletedTaint, unneededTaint } from "./round.ts";

const timers = { scanMs: 1_000, unneededMs: 60_000, patienceMs: 300_000 };
const allocatable = { cpu: "2", memory: "2Gi" };
const instance = { name: "n", providerId: "cloud://n", type: "small", region: "r", zone: "z" };
const fitsAnywhere = { setNode() {}, removeNode() {}, place() {}, filterRunner: () => () => [] };

function nodeWith(...taints: Taint[]): Node {
  return {
    metadata: { name: "n", creationTimestamp: "1970-01-01T00:00:00Z" },
    spec: { taints },
    status: { allocatable, conditions: [{ type: "Ready", status: "True" }] },
  };
}

function podOf(cpu: string): Pod {
  const ownerReferences = [{ apiVersion: "apps/v1", kind: "ReplicaSet", name: "r", uid: "r", controller: true }];
  return {
    metadata: { name: "p", namespace: "d", ownerReferences },
    spec: { nodeName: "n", containers: [{ name: "c", resources: { requests: { cpu } } }] },
  };
}

/** Plans for a pool of one machine, which was created at time 0. */
function plan(now: number, nodes: Node[], pods: Pod[] = [], min = 0) {
  const pool = { min, max: 1, instances: [instance], template: { labels: {}, allocatable }, vacancies: [] };
  const input = { pool, nodes, pods, daemonSets: [], budgetsOf: () => [], missedForMs: () => now };
  const { states, removed, evicted, actions } = planAutoscaling(input, fitsAnywhere, timers, now);
  const events = actions.flatMap((action) => action.kind === "announce" ? action.event.reason : []);
  return { state: states["n"], outcome: [...removed.map(() => "removed"), ...evicted.map(() => "evicted"), ...events] };
}

Deno.test("a machine counts as starting while it lacks a Node or has either initial taint, until its time is up", () => {
  const notReady = { key: "node.kubernetes.io/not-ready", effect: "NoSchedule" };
  for (const nodes of [[], [nodeWith(uninitializedTaint)], [nodeWith(notReady)]]) {
    assert.equal(plan(timers.patienceMs - 1, nodes).state, "starting");
    assert.notEqual(plan(timers.patienceMs, nodes).state, "starting");
  }
  assert.deepEqual(plan(timers.patienceMs, []).outcome, ["removed"]);
});

Deno.test("a node is needed from half of its capacity, at the pool's minimum, or for a pod without another place", () => {
  assert.equal(plan(0, [nodeWith()]).state, "unneeded");
  assert.match(plan(0, [nodeWith()], [podOf("1")]).state ?? "", /request half/);
  assert.match(plan(0, [nodeWith()], [podOf("999m")]).state ?? "", /fits nowhere else/);
  assert.match(plan(0, [nodeWith()], [], 1).state ?? "", /minimum/);
});

Deno.test("a scale-down begins, drains and gives up exactly at its timers", () => {
  const unneeded = [nodeWith({ ...unneededTaint, value: "10" })];
  assert.deepEqual([69_999, 70_000].map((now) => plan(now, unneeded).outcome), [[], ["ScaleDown"]]);
  const leaving = [nodeWith({ ...toBeDeletedTaint, value: "100" })];
  assert.deepEqual(plan(399_999, leaving, [podOf("0")]).outcome, ["evicted"]);
  assert.deepEqual(plan(400_000, leaving, [podOf("0")]).outcome, ["ScaleDownFailed"]);
  assert.deepEqual([0, 1].map((min) => plan(400_000, leaving, [], min).outcome), [["removed"], ["ScaleDownFailed"]]);
});
