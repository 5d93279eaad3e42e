import assert from "node:assert/strict";
import type { JobSpec } from "../../api/gen/types.ts";
import { formatTime } from "../../api/time.ts";
import { prng } from "../../base/prng.ts";
import { isOrphanedJobPod } from "./job.ts";
import { finishedAt, remainingBackoffMs } from "./job_failures.ts";
import { firstPendingIndexes, formatIndexes, parseIndexes } from "./job_indexes.ts";
import { JobSimulator } from "./job_testing.ts";
import { expireJob } from "./ttl_after_finished.ts";

function only<T>(items: Iterable<T>): T {
  const [first, ...rest] = items;
  assert.ok(first !== undefined && rest.length === 0);
  return first;
}

Deno.test("reconcileJob() marks a Job with a succeeded pod SuccessCriteriaMet, then Complete once the pod is counted", () => {
  const world = new JobSimulator({});
  world.sync();
  assert.equal(world.job.status?.startTime, "2026-01-01T00:00:00Z");
  const pod = only(world.pods.values());
  assert.deepEqual(pod.metadata?.finalizers, ["batch.kubernetes.io/job-tracking"]);
  assert.equal(pod.metadata?.generateName, "work-");
  world.sync();
  assert.deepEqual([world.job.status?.active, world.job.status?.ready], [1, 0]);
  world.now += 5_000;
  world.finish(pod, "Succeeded");
  world.rest();
  assert.deepEqual(world.conditions(), [
    "SuccessCriteriaMet=True CompletionsReached",
    "Complete=True CompletionsReached",
  ]);
  const { status } = world.job;
  assert.deepEqual([status?.succeeded, status?.active, status?.failed], [1, undefined, undefined]);
  assert.deepEqual([status?.ready, status?.terminating, status?.uncountedTerminatedPods], [0, 0, {}]);
  assert.equal(status?.completionTime, "2026-01-01T00:00:05Z");
  assert.equal(status?.conditions?.[1]?.message, "Reached expected number of succeeded pods");
  assert.ok(!world.isHeld("pod-1"));
  assert.deepEqual(world.events, ["Normal Completed: Job completed"]);
});

Deno.test("reconcileJob() records a finished pod as uncounted, removes its finalizer, then counts it", () => {
  const world = new JobSimulator({ completions: 2, parallelism: 2 });
  world.rest();
  const [pod] = world.pods.values();
  assert.ok(pod !== undefined);
  world.finish(pod, "Succeeded");
  assert.deepEqual(world.decide().actions.map((each) => each.kind), ["updateStatus", "patch"]);
  world.sync(1);
  assert.deepEqual(world.job.status?.uncountedTerminatedPods, { succeeded: ["pod-1"] });
  assert.equal(world.job.status?.succeeded, undefined);
  assert.ok(world.isHeld("pod-1"));
  world.sync();
  assert.ok(!world.isHeld("pod-1"));
  world.sync();
  assert.deepEqual([world.job.status?.succeeded, world.job.status?.uncountedTerminatedPods], [1, {}]);
});

Deno.test("reconcileJob() replaces failed pods after 10 s, 20 s, 40 s; beyond the limit the Job fails", () => {
  const world = new JobSimulator({ backoffLimit: 2 });
  world.rest();
  const waits: number[] = [];
  for (let round = 0; round < 3; round++) {
    const pod = only(world.running);
    world.now += 1_000;
    world.finish(pod, "Failed");
    world.rest();
    const { requeueAfterMs } = world.decide();
    if (requeueAfterMs === undefined) break;
    waits.push(requeueAfterMs);
    world.now += requeueAfterMs;
    world.rest();
  }
  assert.deepEqual(waits, [10_000, 20_000]);
  assert.deepEqual(world.conditions(), ["FailureTarget=True BackoffLimitExceeded", "Failed=True BackoffLimitExceeded"]);
  assert.equal(world.job.status?.failed, 3);
  assert.equal(world.job.status?.completionTime, undefined);
  assert.deepEqual(world.events, ["Warning BackoffLimitExceeded: Job has reached the specified backoff limit"]);
});

Deno.test("remainingBackoffMs() is capped at ten minutes", () => {
  assert.equal(remainingBackoffMs({ failures: 7, lastFailureMs: 0 }, 0), 600_000);
  assert.equal(remainingBackoffMs({ failures: 4_000, lastFailureMs: 0 }, 1_000), 599_000);
});

Deno.test("reconcileJob() removes all pods when the Job has been active for too long, and counts them failed", () => {
  const world = new JobSimulator({ completions: 3, parallelism: 3, activeDeadlineSeconds: 30 });
  world.rest();
  assert.equal(world.decide().requeueAfterMs, 30_000);
  world.now += 30_000;
  world.sync();
  assert.deepEqual(world.conditions(), ["FailureTarget=True DeadlineExceeded"]);
  assert.equal(world.decide().requeueAfterMs, undefined, "no wake-up for a deadline that has passed");
  world.rest();
  assert.deepEqual(world.conditions().at(-1), "Failed=True DeadlineExceeded");
  assert.equal(world.job.status?.failed, 3);
  assert.equal(world.pods.size, 0);
});

Deno.test("reconcileJob() suspends and resumes a Job without counting failures, and resets the start time", () => {
  const world = new JobSimulator({ completions: 2, parallelism: 2, activeDeadlineSeconds: 60 });
  world.rest();
  world.now += 50_000;
  world.edit((spec) => spec.suspend = true);
  world.rest();
  assert.equal(world.pods.size, 0);
  assert.deepEqual(world.conditions(), ["Suspended=True JobSuspended"]);
  assert.equal(world.job.status?.failed, undefined);
  assert.equal(world.decide().requeueAfterMs, undefined);
  world.now += 50_000;
  world.edit((spec) => spec.suspend = false);
  world.rest();
  assert.deepEqual(world.conditions(), ["Suspended=False JobResumed"]);
  assert.equal(world.job.status?.startTime, "2026-01-01T00:01:40Z");
  assert.equal(world.job.status?.active, 2);
  assert.deepEqual(world.events, ["Normal Suspended: Job suspended", "Normal Resumed: Job resumed"]);
});

Deno.test("reconcileJob() gives each index of an Indexed Job a pod, and records which are done", () => {
  const world = new JobSimulator({ completions: 4, parallelism: 3, completionMode: "Indexed" });
  world.rest();
  const pods = [...world.pods.values()];
  assert.deepEqual(pods.map((pod) => pod.spec?.hostname), ["work-0", "work-1", "work-2"]);
  const [first] = pods;
  assert.equal(first?.metadata?.generateName, "work-0-");
  assert.equal(first?.metadata?.labels?.["batch.kubernetes.io/job-completion-index"], "0");
  assert.equal(first?.metadata?.annotations?.["batch.kubernetes.io/job-completion-index"], "0");
  assert.deepEqual(first?.spec?.containers[0]?.env, [{
    name: "JOB_COMPLETION_INDEX",
    valueFrom: { fieldRef: { fieldPath: "metadata.labels['batch.kubernetes.io/job-completion-index']" } },
  }]);
  for (const pod of pods) if (pod !== pods[1]) world.finish(pod, "Succeeded");
  world.rest();
  assert.deepEqual([world.job.status?.completedIndexes, world.job.status?.succeeded], ["0,2", 2]);
  assert.deepEqual(world.running.map((pod) => pod.spec?.hostname), ["work-1", "work-3"]);
  for (const pod of world.running) world.finish(pod, "Succeeded");
  world.rest();
  assert.equal(world.job.status?.completedIndexes, "0-3");
  assert.equal(world.conditions().at(-1), "Complete=True CompletionsReached");
});

Deno.test("reconcileJob() retries each index up to backoffLimitPerIndex, independently of the others", () => {
  const world = new JobSimulator({
    completions: 2,
    parallelism: 2,
    completionMode: "Indexed",
    backoffLimit: 1000,
    backoffLimitPerIndex: 1,
  });
  world.rest();
  const [zero, one] = world.pods.values();
  assert.ok(zero !== undefined && one !== undefined);
  world.finish(one, "Succeeded");
  world.finish(zero, "Failed");
  world.rest();
  assert.ok(world.isHeld("pod-1"), "held until its successor carries the count on");
  assert.equal(world.decide().requeueAfterMs, 10_000);
  world.now += 10_000;
  world.rest();
  assert.ok(!world.isHeld("pod-1"));
  const again = only(world.running);
  assert.equal(again.metadata?.annotations?.["batch.kubernetes.io/job-index-failure-count"], "1");
  world.finish(again, "Failed");
  world.rest();
  const { status } = world.job;
  assert.deepEqual([status?.completedIndexes, status?.failedIndexes, status?.failed], ["1", "0", 2]);
  assert.deepEqual(world.conditions(), ["FailureTarget=True FailedIndexes", "Failed=True FailedIndexes"]);
});

Deno.test("reconcileJob() fails when more indexes failed than maxFailedIndexes", () => {
  const world = new JobSimulator({
    completions: 5,
    parallelism: 5,
    completionMode: "Indexed",
    backoffLimit: 1000,
    backoffLimitPerIndex: 0,
    maxFailedIndexes: 1,
  });
  world.rest();
  for (const pod of world.running.slice(0, 2)) world.finish(pod, "Failed");
  world.rest();
  assert.equal(world.conditions().at(-1), "Failed=True MaxFailedIndexesExceeded");
  assert.equal(world.job.status?.failedIndexes, "0,1");
  assert.equal(world.pods.size, 2, "the pods that still ran are gone");
});

Deno.test("reconcileJob() judges failures by podFailurePolicy: ignored ones do not count, others end the Job", () => {
  const world = new JobSimulator({
    backoffLimit: 0,
    podFailurePolicy: {
      rules: [
        { action: "Ignore", onPodConditions: [{ type: "DisruptionTarget", status: "True" }] },
        { action: "FailJob", onExitCodes: { operator: "In", values: [42] } },
      ],
    },
  });
  world.rest();
  const pod = only(world.running);
  world.finish(
    { ...pod, status: {} },
    "Failed",
  );
  const failed = world.pods.get(pod.metadata?.name ?? "");
  assert.ok(failed?.status !== undefined);
  failed.status.conditions = [{ type: "DisruptionTarget", status: "True" }];
  world.rest();
  assert.equal(world.job.status?.failed, undefined);
  world.now += 10_000;
  world.rest();
  world.finish(only(world.running), "Failed", 42);
  world.rest();
  assert.deepEqual(world.conditions(), ["FailureTarget=True PodFailurePolicy", "Failed=True PodFailurePolicy"]);
  assert.equal(
    world.job.status?.conditions?.[1]?.message,
    "Container c for pod d/work-2 failed with exit code 42 matching FailJob rule at index 1",
  );
});

Deno.test("a deleted pod that no finalizer holds does not fail its Job by the failure policy", () => {
  const rules = [{ action: "FailJob", onExitCodes: { operator: "In", values: [143] } }];
  const world = new JobSimulator({ podFailurePolicy: { rules } });
  world.rest();
  const pod = only(world.running);
  world.finish(pod, "Failed", 143);
  const metadata = world.pods.get(pod.metadata?.name ?? "")?.metadata ?? assert.fail();
  Object.assign(metadata, { finalizers: [], deletionTimestamp: formatTime(world.now) });
  world.sync();
  assert.deepEqual(world.conditions(), []);
});

Deno.test("reconcileJob() completes an Indexed Job early once its successPolicy is met", () => {
  const world = new JobSimulator({
    completions: 3,
    parallelism: 3,
    completionMode: "Indexed",
    successPolicy: { rules: [{ succeededIndexes: "0,2", succeededCount: 1 }] },
  });
  world.rest();
  world.finish(world.running[2] ?? assert.fail(), "Succeeded");
  world.rest();
  assert.deepEqual(world.conditions(), ["SuccessCriteriaMet=True SuccessPolicy", "Complete=True SuccessPolicy"]);
  assert.equal(world.job.status?.conditions?.[0]?.message, "Matched rules at index 0");
});

Deno.test("reconcileJob() delays replacing a terminating pod only with podReplacementPolicy: Failed", () => {
  for (const [podReplacementPolicy, pods] of [["TerminatingOrFailed", 2], ["Failed", 1]] as const) {
    const world = new JobSimulator({ podReplacementPolicy });
    world.rest();
    world.remove(only(world.running));
    world.sync();
    world.now += 10_000;
    world.sync();
    assert.equal(world.pods.size, pods, podReplacementPolicy);
  }
});

Deno.test("reconcileJob() adopts matching pods, adds its finalizer, and ignores Jobs with another managedBy", () => {
  const world = new JobSimulator({});
  const labels = { "batch.kubernetes.io/controller-uid": "job" };
  world.pods.set("x", {
    metadata: { name: "x", namespace: "d", uid: "x", resourceVersion: "1", labels },
    spec: { containers: [] },
  });
  world.sync();
  assert.ok(world.isHeld("x"));
  assert.equal(world.pods.size, 1);
  assert.deepEqual(new JobSimulator({ managedBy: "example.com/other" }).decide().actions, []);
});

Deno.test("isOrphanedJobPod() is true for a pod whose Job was deleted or recreated with another UID", () => {
  const { job } = new JobSimulator({});
  assert.deepEqual([isOrphanedJobPod(job, "job"), isOrphanedJobPod(job, "old"), isOrphanedJobPod(undefined, "job")], [
    false,
    true,
    true,
  ]);
});

Deno.test("parseIndexes() and formatIndexes() are each other's inverse", () => {
  for (const text of ["", "0", "0,1", "0-2", "1,3-5,7", "0,1,3,4,6-9"]) {
    assert.equal(formatIndexes(parseIndexes(text, 100)), text);
  }
  assert.equal(formatIndexes(parseIndexes("0-9", 4)), "0-3");
  assert.deepEqual(firstPendingIndexes([new Set([0, 2]), new Set([3])], 2, 9), [1, 4]);
});

Deno.test("expireJob() deletes a finished Job ttlSecondsAfterFinished after its end, in the foreground", () => {
  const world = new JobSimulator({ ttlSecondsAfterFinished: 60 });
  world.rest();
  assert.deepEqual(expireJob(world.job, world.now), { actions: [] });
  world.finish(only(world.running), "Succeeded");
  world.rest();
  assert.deepEqual(expireJob(world.job, world.now + 20_000), { actions: [], requeueAfterMs: 40_000 });
  const action = only(expireJob(world.job, world.now + 60_000).actions);
  assert.ok(action.kind === "delete" && action.propagationPolicy === "Foreground" && action.sameVersion === true);
});

const walks: readonly Partial<JobSpec>[] = [
  { completions: 12, parallelism: 4, backoffLimit: 1000 },
  { completions: 12, parallelism: 4, backoffLimit: 1000, podReplacementPolicy: "Failed" },
  { parallelism: 5, backoffLimit: 1000 },
  { completions: 12, parallelism: 4, backoffLimit: 1000, completionMode: "Indexed" },
  { completions: 12, parallelism: 4, backoffLimit: 1000, completionMode: "Indexed", backoffLimitPerIndex: 100 },
];

Deno.test("reconcileJob(): a crash between any two steps neither counts a pod twice nor loses one (random walks)", () => {
  for (let seed = 1; seed <= 150; seed++) walk(seed, walks[seed % walks.length] ?? {});
});

function walk(seed: number, spec: Partial<JobSpec>): void {
  const random = prng(seed);
  const chance = (one: number) => random.int(one) === 0;
  const world = new JobSimulator(spec);
  world.uncountedMax = 2;
  /** The final phase of each pod, as long as the Job held it. */
  const truth = new Map<string, "Succeeded" | "Failed">();
  const failsWhenDeleted = spec.podReplacementPolicy !== "Failed";
  for (let step = 0; step < 2_000 && world.job.status?.completionTime === undefined; step++) {
    const busy = world.running.filter((pod) => pod.metadata?.deletionTimestamp === undefined);
    const pod = busy[random.int(Math.max(1, busy.length))];
    if (pod !== undefined && chance(4)) {
      const phase = chance(4) ? "Failed" : "Succeeded";
      if (world.isHeld(pod.metadata?.uid ?? "")) truth.set(pod.metadata?.uid ?? "", phase);
      world.finish(pod, phase);
    } else if (pod !== undefined && chance(20)) {
      if (failsWhenDeleted && world.isHeld(pod.metadata?.uid ?? "")) truth.set(pod.metadata?.uid ?? "", "Failed");
      world.remove(pod);
    } else if (chance(40)) world.edit((it) => it.suspend = it.suspend !== true);
    else if (chance(60)) world.edit((it) => it.parallelism = 1 + random.int(6));
    else if (chance(3)) world.now += 600_000;
    else world.sync(chance(3) ? random.int(6) : Infinity);
    for (const dying of world.running) {
      if (dying.metadata?.deletionTimestamp === undefined || !chance(3)) continue;
      if (!failsWhenDeleted && world.isHeld(dying.metadata.uid ?? "")) truth.set(dying.metadata.uid ?? "", "Failed");
      if (!failsWhenDeleted) world.finish(dying, "Failed");
    }
    world.collect();
    check(world, truth, `seed ${seed}, step ${step}`);
  }
  assert.ok(world.job.status?.completionTime !== undefined, `seed ${seed}: never complete`);
}

function check(world: JobSimulator, truth: ReadonlyMap<string, "Succeeded" | "Failed">, where: string): void {
  const { status } = world.job;
  const { succeeded = [], failed = [] } = status?.uncountedTerminatedPods ?? {};
  const listed = new Set([...succeeded, ...failed]);
  assert.equal(listed.size, succeeded.length + failed.length, `${where}: listed twice`);
  assert.ok(listed.size <= world.uncountedMax, `${where}: too many listed`);
  const waiting = { Succeeded: 0, Failed: 0 };
  const total = { Succeeded: 0, Failed: 0 };
  for (const [uid, phase] of truth) {
    total[phase]++;
    if (!listed.has(uid) && world.isHeld(uid)) waiting[phase]++;
  }
  assert.equal((status?.failed ?? 0) + failed.length + waiting.Failed, total.Failed, `${where}: failures`);
  if (world.job.spec?.completionMode === "Indexed") return;
  assert.equal((status?.succeeded ?? 0) + succeeded.length + waiting.Succeeded, total.Succeeded, `${where}: successes`);
}

Deno.test("reconcileJob() does not count pods as failed when it terminates them because successPolicy is met", () => {
  const successPolicy = { rules: [{ succeededIndexes: "0" }] };
  const world = new JobSimulator({ completionMode: "Indexed", completions: 3, parallelism: 3, successPolicy });
  world.rest();
  world.finish(only(world.running.slice(0, 1)), "Succeeded");
  world.rest();
  assert.equal(world.conditions().at(-1), "Complete=True SuccessPolicy");
  assert.deepEqual([world.job.status?.succeeded, world.job.status?.failed], [1, undefined]);
});

Deno.test("reconcileJob() drops completed indexes that are out of range after the Job is scaled down", () => {
  const world = new JobSimulator({ completionMode: "Indexed", completions: 2, parallelism: 2 });
  world.rest();
  world.finish(only(world.running.slice(1)), "Succeeded");
  world.rest();
  world.edit((spec) => spec.completions = spec.parallelism = 1);
  world.rest();
  assert.deepEqual([world.job.status?.succeeded, world.job.status?.completedIndexes], [undefined, undefined]);
});

Deno.test("reconcileJob() clears the start time of a Job that is suspended", () => {
  const world = new JobSimulator({});
  world.rest();
  world.edit((spec) => spec.suspend = true);
  world.rest();
  assert.deepEqual([world.conditions(), world.job.status?.startTime], [["Suspended=True JobSuspended"], undefined]);
});

Deno.test("reconcileJob() backs off once for an ignored failure, however often it sees the pod", () => {
  const rules = [{ action: "Ignore", onExitCodes: { operator: "In", values: [1] } }];
  const world = new JobSimulator({ podFailurePolicy: { rules } });
  world.rest();
  world.finish(only(world.running), "Failed");
  for (let sync = 0; sync < 3; sync++) world.backoff = world.decide().backoff;
  world.rest();
  assert.equal(world.decide().requeueAfterMs, 10_000);
});

Deno.test("reconcileJob() starts no later index in the place of one that backs off", () => {
  const world = new JobSimulator({ completionMode: "Indexed", completions: 3, backoffLimitPerIndex: 1 });
  world.rest();
  world.finish(only(world.running), "Failed");
  world.rest();
  assert.equal(world.running.length, 0);
  world.now += 10_000;
  world.rest();
  assert.equal(only(world.running).spec?.hostname, "work-0");
});

Deno.test("reconcileJob() lets a work queue's pods finish after a success, and completes it if it is suspended", () => {
  const world = new JobSimulator({ parallelism: 3 });
  world.rest();
  world.finish(only(world.running.slice(0, 1)), "Succeeded");
  world.edit((spec) => spec.parallelism = 1);
  world.rest();
  assert.equal(world.running.length, 2);
  world.edit((spec) => spec.suspend = true);
  world.rest();
  assert.deepEqual(world.job.status?.conditions?.map(({ type }) => type), ["SuccessCriteriaMet", "Complete"]);
});

Deno.test("finishedAt() is the end of a pod's last sidecar, and not that of an init container", () => {
  const ended = (name: string, seconds: number) => {
    const state = { terminated: { exitCode: 1, finishedAt: formatTime(seconds * 1_000) } };
    return { name, image: "i", imageID: "", ready: false, restartCount: 0, state };
  };
  const spec = { containers: [], initContainers: [{ name: "init" }, { name: "sidecar", restartPolicy: "Always" }] };
  const status = { containerStatuses: [ended("c", 1)], initContainerStatuses: [ended("init", 9), ended("sidecar", 5)] };
  assert.equal(finishedAt({ spec, status }), 5_000);
});

Deno.test("reconcileJob() backs off by the failures since the last success, whichever of its writes fail (random walks)", () => {
  for (let seed = 1; seed <= 40; seed++) {
    const random = prng(seed);
    const rules = [{ action: "Ignore", onExitCodes: { operator: "In", values: [42] } }];
    const completionMode = random.int(2) === 0 ? "Indexed" : "NonIndexed";
    const spec = { completions: 99, parallelism: 6, backoffLimit: 99, completionMode, podFailurePolicy: { rules } };
    const world = new JobSimulator(spec);
    world.rest();
    let failures = 0;
    for (const pod of world.running) {
      world.now += 1_000;
      const exitCode = [0, 1, 42][random.int(3)];
      world.finish(pod, exitCode === 0 ? "Succeeded" : "Failed", exitCode);
      failures = exitCode === 0 ? 0 : failures + 1;
      // Unlike a crash, a failed write leaves the controller its record.
      for (let syncs = 1 + random.int(3); syncs > 0; syncs--) world.backoff = world.sync(random.int(3)).backoff;
      assert.equal(world.backoff.failures, failures, `seed ${seed}`);
    }
  }
});
