import assert from "node:assert/strict";
import type { ContainerStatus, Pod } from "../../../api/gen/types.ts";
import { timerNames, timersOf } from "../../../cluster/model/mod.ts";
import * as causes from "./causes.ts";

const timers = timersOf("upstream");
const startedAt = "2030-01-01T00:00:00Z";
const running: ContainerStatus = {
  name: "app",
  image: "app",
  imageID: "",
  containerID: "1",
  ready: true,
  restartCount: 0,
  state: { running: { startedAt } },
};

function podWith(status: ContainerStatus): Pod {
  const containers = [{ name: "app", readinessProbe: { periodSeconds: 2 } }];
  return { spec: { nodeName: "a", containers }, status: { containerStatuses: [status] } };
}

Deno.test("the causes and the timeline name no timer outside citedTimers, each of which a simulation varies", async () => {
  const cited: readonly string[] = causes.citedTimers;
  for (const file of ["causes.ts", "../observers/timeline.ts", "../steps/steps.ts", "../steps/step_reach.ts"]) {
    const source = await Deno.readTextFile(new URL(file, import.meta.url));
    assert.deepEqual(timerNames.filter((name) => !cited.includes(name) && RegExp(`\\b${name}\\b`).test(source)), []);
  }
});

Deno.test("ofStart() names a back-off only if one was seen, and a loss of power if the container ran before it", () => {
  const restarted = { ...running, restartCount: 1, lastState: { terminated: { exitCode: 1, startedAt } } };
  const waiting = { ...running, state: { waiting: { reason: "CrashLoopBackOff" } } };
  const atMs = Date.parse(startedAt);
  assert.equal(causes.ofStart(restarted, running, atMs + 5_000), "container app, restart 1, after its node lost power");
  assert.equal(causes.ofStart(restarted, running, atMs - 5_000), "container app, restart 1, after exit code 1");
  assert.match(causes.ofStart(restarted, waiting, undefined), /after exit code 1 and its back-off$/);
});

Deno.test("ofNotReady() blames an election only if one was seen, and else says what the timers do not explain", () => {
  const cause = (silenceMs: number | undefined, sinceElectionMs?: number) =>
    causes.ofNotReady(timers, { silenceMs, sinceElectionMs });
  assert.match(cause(53_000, 500_000), /^nodeMonitorGrace 50s after the last heartbeat, checked every \w+ 5s$/);
  assert.match(cause(75_000, 52_000), /^nodeMonitorGrace 50s after the controller manager's election, [^;]*$/);
  assert.match(cause(75_000), /; 15s more are not explained by that$/);
  assert.doesNotMatch(cause(10_000) + cause(undefined), /nodeMonitor/);
});

Deno.test("a taint, an election or an eviction that did not wait for a timer does not cite it", () => {
  const key = "node.kubernetes.io/unreachable";
  assert.equal(causes.ofTaint(key, timers, { waitedMs: 10, sinceOtherMs: undefined }), key);
  const lease = { holder: "b", object: "lease/kube-system/kube-scheduler", before: { holderIdentity: "a" } };
  assert.equal(causes.ofLeaseElection(timers, { ...lease, waitedMs: 2_000 }), "b, before the Lease had expired");
  for (const waitedMs of [100, 20_000]) {
    assert.doesNotMatch(causes.ofStoreElection(timers, { waitedMs, closesConnections: false }), /storeElection/);
  }
  const condition = { type: "DisruptionTarget", status: "True", reason: "DeletionByTaintManager", message: "seen" };
  const eviction = (ageMs: number) =>
    causes.ofEviction({}, condition, [{ taint: { key, effect: "NoExecute" }, ageMs }], timers);
  assert.deepEqual([eviction(5_000), eviction(300_000)], ["seen", "podEviction 300s after the taint"]);
});

Deno.test("a pod's readiness and deletion are put down to its probe, node or kubelet only with evidence", () => {
  const pod = podWith(running);
  const unready = podWith({ ...running, ready: false });
  assert.equal(causes.ofReadiness(unready, pod), "readinessProbe every 2s");
  assert.equal(causes.ofReadiness(pod, pod), "its kubelet reports it ready");
  assert.match(causes.ofUnreadiness(pod, unready, false), /^readinessProbe/);
  assert.match(causes.ofUnreadiness(pod, podWith({ ...running, ready: false, containerID: "2" }), false), /restarted/);
  assert.deepEqual([true, false].map((isLost) => causes.ofUnreadiness(pod, pod, isLost)), ["its node is NotReady", ""]);
  assert.equal(causes.ofDeletion(pod, false), "before its containers were reported to have stopped");
});
