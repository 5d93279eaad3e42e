import assert from "node:assert/strict";
import type { ClusterSpec } from "./spec.ts";
import {
  diffInstances,
  initialState,
  instancesDueToStart,
  type InstanceState,
  memberRemovedExitCode,
  needsRestart,
  recordExit,
  recordInheritedProcess,
  recordReadinessReport,
  recordStart,
  shutdownBatches,
} from "./supervision.ts";
import { processesOf } from "./topology.ts";

function instances(more: Partial<ClusterSpec> = {}) {
  return processesOf({
    version: 1,
    name: "demo",
    clusterId: "demo",
    controlPlanes: 1,
    workers: 1,
    runtime: "process",
    hollowNodes: 0,
    timers: "fast",
    slice: 64,
    port: 6443,
    ...more,
  });
}

function cluster(more: Partial<ClusterSpec> = {}) {
  const all = instances(more).map((each) => initialState(each));
  return { all, get: (name: string) => all.find(({ instance }) => instance.name === name) ?? assert.fail(name) };
}

const names = (states: readonly InstanceState[]) => states.map(({ instance }) => instance.name).join(" ");
const ready = { ready: true, role: "", detail: "" };

Deno.test("components start in dependency order, each group after the previous one is ready, and each only once", () => {
  const { all } = cluster();
  const waves: string[] = [];
  for (let due = instancesDueToStart(all); due.length > 0; due = instancesDueToStart(all)) {
    waves.push(names(due));
    for (const state of due) recordStart(state, 1, 0);
    for (const state of due) {
      assert.deepEqual(instancesDueToStart(all), []);
      recordReadinessReport(state, { pid: 1, ...ready }, 0);
    }
  }
  assert.deepEqual(waves, [
    "store-0 apiserver-0 balancer",
    "controller-manager-0 scheduler-0 kubelet-worker-1 proxy-worker-1",
    "etcd-0",
  ]);
});

Deno.test("after a timeout the next group of components starts although the apiserver is not ready, except stopping ones", () => {
  const { all, get } = cluster();
  for (const state of instancesDueToStart(all)) recordStart(state, 1, 0);
  get("scheduler-0").isStopping = true;
  assert.equal(names(instancesDueToStart(all, 1)), "controller-manager-0 kubelet-worker-1 proxy-worker-1");
});

Deno.test("a crashed component's restart delay doubles up to five seconds, and resets after a long run", () => {
  const { all, get } = cluster();
  const state = get("apiserver-0");
  const delayAfter = (ranMs: number) => {
    recordStart(state, 1, 0);
    const decision = recordExit(state, { pid: 1, code: 1 }, all, ranMs);
    return decision.action === "restart" ? decision.delayMs : assert.fail(decision.action);
  };
  const delays = Array.from({ length: 10 }, () => delayAfter(100));
  assert.deepEqual(delays, [20, 40, 80, 160, 320, 640, 1_280, 2_560, 5_000, 5_000]);
  assert.equal(delayAfter(10_001), 20);
  assert.equal(state.restarts, 11);
});

Deno.test("a crashed leader's restart is delayed only if a standby of the same component can take over", () => {
  for (const [standby, delayMs] of [["scheduler-1", 400], ["controller-manager-1", 20]] as const) {
    const { all, get } = cluster({ controlPlanes: 3 });
    for (const [name, role] of [["scheduler-0", "leader"], [standby, "standby"]] as const) {
      recordStart(get(name), 1, 0);
      recordReadinessReport(get(name), { pid: 1, ...ready, role }, 0);
    }
    assert.deepEqual(recordExit(get("scheduler-0"), { pid: 1 }, all, 5), { action: "restart", delayMs, ranMs: 5 });
  }
});

Deno.test("a stopped instance and a removed Raft member are not restarted", () => {
  const { all, get } = cluster();
  for (const state of all) recordStart(state, 1, 0);
  get("balancer").isStopping = true;
  const outcomes = ["balancer", "store-0", "apiserver-0"].map(get).map((state) => [
    recordExit(state, { pid: 1, code: memberRemovedExitCode }, all, 1).action,
    needsRestart(state),
  ]);
  assert.deepEqual(outcomes, [["stopped", false], ["removed", false], ["restart", true]]);
});

Deno.test("a late exit or readiness report from a replaced process is ignored, and does not affect the new process", () => {
  const { all, get } = cluster();
  const state = get("apiserver-0");
  recordStart(state, 1, 100);
  state.isStopping = true;
  recordStart(state, 2, 200);
  assert.equal(recordReadinessReport(state, { pid: 1, ...ready }, 210), "stale");
  assert.deepEqual(recordExit(state, { pid: 1 }, all, 220), { action: "stale" });
  assert.equal(recordReadinessReport(state, { pid: 2, ...ready }, 350), "became ready");
  assert.equal(recordReadinessReport(state, { pid: 2, ...ready }, 900), "updated");
  assert.deepEqual([state.pid, state.isStopping, state.restarts, state.readyAfterMs], [2, false, 0, 250]);
});

Deno.test("a new supervisor adopts running processes with their status, and starts only the missing components", () => {
  const { all, get } = cluster();
  for (const state of all.slice(0, -1)) {
    recordInheritedProcess(state, 1, { ...ready, restarts: 3, readyAfterMs: 70 }, 0);
  }
  assert.equal(names(instancesDueToStart(all)), "etcd-0");
  const state = get("store-0");
  assert.deepEqual([state.isInherited, state.restarts, state.readyAfterMs], [true, 3, 70]);
  recordStart(state, 2, 10);
  assert.deepEqual([state.isInherited, state.report.ready], [false, false]);
});

Deno.test("diffInstances() returns the components to start and to stop after a spec change, and omits unchanged ones", () => {
  const { start, stop } = diffInstances(cluster({ workers: 2 }).all, instances({ workers: 2, workerNumbers: [2, 3] }));
  assert.deepEqual(start.map(({ name }) => name), ["kubelet-worker-3", "proxy-worker-3"]);
  assert.equal(names(stop), "kubelet-worker-1 proxy-worker-1");
});

Deno.test("shutdown stops API clients first and stores last, and apiservers one at a time in a rolling shutdown", () => {
  const { stop } = diffInstances(cluster({ controlPlanes: 3 }).all, instances());
  const clients = "controller-manager-1 controller-manager-2 scheduler-1 scheduler-2 etcd-1 etcd-2";
  assert.deepEqual(shutdownBatches(stop, "rolling").map(names), [
    clients,
    "apiserver-1",
    "apiserver-2",
    "store-1 store-2",
  ]);
  assert.deepEqual(shutdownBatches(stop, "together").map(names), [
    clients,
    "apiserver-1 apiserver-2",
    "store-1 store-2",
  ]);
});
