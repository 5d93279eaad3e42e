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

/** Asserts that a cause matches for the waits from `fromMs` to `toMs`, and not a millisecond outside them. */
function assertCited(causeOf: (waitedMs: number) => string, cause: RegExp, fromMs: number, toMs: number): void {
  const waits = [fromMs - 1, fromMs, toMs, toMs + 1];
  assert.deepEqual(waits.map((ms) => cause.test(causeOf(ms))), [false, true, true, false], `${cause}`);
}

const lostKey = "node.kubernetes.io/not-ready";

Deno.test("a timer explains the waits that it allows, with a second to spare on each side", () => {
  const notReady = (silenceMs: number, sinceElectionMs?: number) =>
    causes.ofNotReady(timers, { silenceMs, sinceElectionMs });
  assertCited(notReady, /^nodeMonitorGrace[^;]*$/, 49_000, 61_000);
  assertCited((ms) => notReady(70_000, ms), /election/, 49_000, 69_999);
  const taint = (waitedMs: number, sinceOtherMs?: number) =>
    causes.ofTaint(lostKey, timers, { waitedMs, sinceOtherMs });
  assertCited(taint, /nodeMonitorPeriod/, 4_000, 6_000);
  assertCited((ms) => taint(9_000, ms), /nodeEvictionInterval/, 9_000, 16_000);
  assertCited((ms) => taint(ms, 10_000), /nodeEvictionInterval/, 1_001, 3_999);
  assert.equal(causes.ofTaint("other", timers, { waitedMs: 5_000, sinceOtherMs: undefined }), "other");
  assertCited((ms) => causes.ofOrphanDeletion(timers, ms), /^its Node was missing for 40s[^;]*$/, 39_000, 81_000);
  assertCited(causes.ofVolumeWait, /detached by force 360s/, 359_000, 375_000);
  const lease = { holder: "b", object: "lease/kube-system/kube-scheduler", before: { holderIdentity: "a" } };
  assertCited(
    (waitedMs) => causes.ofLeaseElection(timers, { ...lease, waitedMs }),
    /leaseDuration[^;]*$/,
    14_000,
    24_800,
  );
  assertCited(
    (waitedMs) => causes.ofStoreElection(timers, { waitedMs, closesConnections: true }),
    /storeElection/,
    500,
    10_000,
  );
  const afterHealing = (sinceHealMs: number) =>
    causes.ofStoreElection(timers, { waitedMs: 60_000, closesConnections: false, sinceHealMs });
  assert.deepEqual([10_000, 10_001].map((ms) => /healed/.test(afterHealing(ms))), [true, false]);
  assert.deepEqual([0, 999, 1_000].map(causes.timerText), ["0s", "999ms", "1s"]);
});

Deno.test("an eviction is put down to the toleration of the taint that expired first", () => {
  const condition = { type: "DisruptionTarget", status: "True", reason: "DeletionByTaintManager", message: "seen" };
  function causeOf(seconds: Record<string, number | undefined>, agesMs: Record<string, number | undefined>): string {
    const tolerations = Object.entries(seconds).map(([key, tolerationSeconds]) => ({
      key,
      operator: "Exists",
      ...tolerationSeconds !== undefined && { tolerationSeconds },
    }));
    const taints = Object.entries(agesMs).map(([key, ageMs]) => ({ taint: { key, effect: "NoExecute" }, ageMs }));
    return causes.ofEviction({ spec: { containers: [], tolerations } }, condition, taints, timers);
  }
  assert.equal(causeOf({}, { a: 0 }), "it does not tolerate a");
  assert.equal(causeOf({ a: undefined }, { a: 9e6 }), "seen");
  assert.match(causeOf({ [lostKey]: 300 }, { [lostKey]: undefined }), /^podEviction/);
  assert.match(causeOf({ [lostKey]: 299 }, { [lostKey]: undefined }), /^its tolerationSeconds 299/);
  assertCited((a) => causeOf({ a: 300 }, { a }), /^its tolerationSeconds 300 after the taint$/, 299_000, 301_000);
  assert.match(causeOf({ a: 10, b: 20 }, { a: 10_100, b: 20_500 }), /Seconds 20/);
  assert.match(causeOf({ a: 20, b: 10 }, { a: undefined, b: undefined }), /Seconds 10/);
});

Deno.test("readiness is put down to the probes that a container had still to pass, or to a closed gate", () => {
  const containers = [{ name: "app", startupProbe: { initialDelaySeconds: 3 } }];
  const of = (fields: Partial<ContainerStatus>, gate = "True"): Pod => ({
    spec: { containers, readinessGates: [{ conditionType: "gate" }] },
    status: {
      containerStatuses: [{ ...running, started: true, ...fields }],
      conditions: [{ type: "gate", status: gate }],
    },
  });
  const startup = "startupProbe after initialDelaySeconds 3, every 10s";
  const olds = [of({ containerID: "0" }), of({ ready: false, started: false }), of({ ready: false }), of({}, "False")];
  assert.deepEqual(olds.map((old) => causes.ofReadiness(old, of({}))), [
    startup,
    startup,
    "it runs, and has no readinessProbe",
    "its readiness gate gate",
  ]);
  const stopped = of({ ready: false, state: {} });
  assert.deepEqual(
    [of({}, "False"), of({ ready: false }), stopped].map((pod) => causes.ofUnreadiness(of({}), pod, true)),
    [
      "its readiness gate gate",
      "its container app is not ready",
      "its container app does not run",
    ],
  );
  assert.deepEqual([undefined, running].map((before) => causes.ofStart(running, before, undefined)), [
    "container app",
    "container app, restart 0",
  ]);
});

Deno.test("a pod has not stopped while one of its containers runs", () => {
  const pod = { ...podWith(running), status: { containerStatuses: [{ ...running, state: {} }, running] } };
  assert.match(causes.ofDeletion(pod, true), /^by force/);
});

Deno.test("only a kubelet's own disruption of a pod is quoted as the cause of its unreadiness", () => {
  const causeOf = (reason: string) =>
    causes.ofUnreadiness({}, {
      status: { conditions: [{ type: "DisruptionTarget", status: "True", reason, message: "shutdown" }] },
    }, true);
  assert.deepEqual(["TerminationByKubelet", "DeletionByTaintManager"].map(causeOf), [
    "its kubelet says: shutdown",
    "its node is NotReady",
  ]);
});

Deno.test("after a loss of quorum, leaseDuration is cited for a wait that is at most a second shorter", () => {
  assert.deepEqual(
    [13_999, 14_000].map((ms) => causes.ofLeaseAfterQuorumLoss(timers, "b", ms).includes("leaseDuration 15s")),
    [false, true],
  );
});
