import assert from "node:assert/strict";
import { prng } from "../../../base/prng.ts";
import { benchmarkPod } from "../input/workload.ts";
import { JobLog } from "../job_log.ts";
import { PodLog } from "../pod_log.ts";
import { finishedRun } from "./run_result.ts";

/** Every second job of 400 is one that the simulation could not place. The others are bound at once. */
function keptUp(boundAfterMs: (row: number) => number | null): boolean | null {
  const log = new PodLog({ name: "", operations: [] });
  const jobs = new JobLog(0);
  for (let i = 0; i < 400; i++) {
    const pod = benchmarkPod();
    const row = log.arrive(`${i}`, pod, 10 * i, true);
    jobs.addPod({ name: `${i}`, group: null, priority: 0, pod }, undefined, { durationMs: Infinity, minimum: 1 });
    if (i % 2 === 1) jobs.unplaceable.add(i);
    const waitMs = i % 2 === 1 ? boundAfterMs(row) : 1;
    if (waitMs !== null) log.bind(row, "node", 10 * i + waitMs);
  }
  const identity = { run: 1, workload: "", scheduler: "", seed: 1 };
  return finishedRun(identity, { log, jobs, problems: [] }, { rate: 100 }).result.keptUp;
}

Deno.test("jobs that the simulation could not place are in the backlog only if the scheduler placed them", () => {
  assert.deepEqual([keptUp(() => null), keptUp(() => 1), keptUp((row) => 10 * row)], [true, true, false]);
});

Deno.test("the unbound pods of such a job are in the backlog once another of its pods is bound", () => {
  const log = new PodLog({ name: "", operations: [] });
  const jobs = new JobLog(0);
  for (let i = 0; i < 40; i++) {
    const pod = benchmarkPod();
    log.arrive(`${i}`, pod, 10 * i, true);
    jobs.addPod({ name: `${i}`, group: "gang", priority: 0, pod }, undefined, { durationMs: Infinity, minimum: 1 });
  }
  jobs.unplaceable.add(0);
  log.bind(0, "node", 1);
  const identity = { run: 1, workload: "", scheduler: "", seed: 1 };
  assert.equal(finishedRun(identity, { log, jobs, problems: [] }, { rate: 100 }).result.keptUp, false);
});

Deno.test("a scheduler that is 9 % too slow for random arrivals, and pauses early, seldom passes without a warning", () => {
  const live = { schedulerCpuMs: null, clusterCpuMs: null, warmUp: { pods: 0, isLevel: true } };
  const identity = { run: 1, workload: "", scheduler: "", seed: 1 };
  const verdictOf = (seed: number, eachMs: number) => {
    const random = prng(seed);
    const log = new PodLog({ name: "", operations: [] });
    for (let i = 0, atMs = 0, freeAtMs = 0; i < 300; i++) {
      atMs -= 50 * Math.log(1 - random.next());
      freeAtMs = Math.max(freeAtMs, atMs) + eachMs + (i === 10 ? 2_000 : 0);
      log.bind(log.arrive(`${i}`, benchmarkPod(), atMs, true), "node", freeAtMs);
    }
    const { result, warnings } = finishedRun(identity, { log, problems: [], live }, { rate: 20 });
    return result.keptUp ? warnings.length > 0 ? "warned" : "silent" : "behind";
  };
  const seeds = Array.from({ length: 40 }, (_, i) => i + 1);
  const slow = seeds.map((seed) => verdictOf(seed, 55));
  // In some draws the pods arrive no faster than they are bound.
  assert.ok(slow.includes("warned") && slow.filter((each) => each === "silent").length <= 10, slow.join());
  assert.deepEqual(new Set(seeds.map((seed) => verdictOf(seed, 10))), new Set(["silent"]));
});

const anyRun = { run: 1, workload: "", scheduler: "", seed: 1 };

/** Each pod arrives at 1 s, and is bound after so many milliseconds, or deleted, or left waiting. */
function logOf(...fates: (number | "deleted" | "waiting")[]): PodLog {
  const log = new PodLog({ name: "", operations: [] });
  for (const fate of fates) {
    const row = log.arrive("p", benchmarkPod(), 1_000, true);
    if (typeof fate === "number") log.bind(row, "node", 1_000 + fate);
    else log.explain(row, "why");
    if (fate === "deleted") log.end(row, 1_000, false);
  }
  log.finish(9_000);
  return log;
}

Deno.test("a run fails if it measured or bound nothing, or left a pod waiting that it may not leave", () => {
  const problemsOf = (log: PodLog, mayLeavePods = false, problems: string[] = []) =>
    finishedRun(anyRun, { log, problems }, { mayLeavePods }).result.problems.join("; ");
  assert.equal(problemsOf(logOf()), "nothing was measured");
  assert.equal(problemsOf(logOf(), false, ["it hung"]), "it hung");
  assert.equal(problemsOf(logOf(1, "waiting"), false, ["it hung"]), "it hung; 1 of 2 pods never got a node: why");
  assert.equal(problemsOf(logOf("waiting"), true), "1 of 1 pods never got a node: why");
  assert.deepEqual([problemsOf(logOf(1, "waiting"), true), problemsOf(logOf(1, "deleted"))], ["", ""]);
});

Deno.test("a live run's throughput counts from the first arrival to the last binding, and is sampled by the second", () => {
  const live = { schedulerCpuMs: null, clusterCpuMs: null, warmUp: { pods: 0, isLevel: true } };
  const log = logOf(0, 100, 999, 2_000, "deleted");
  Object.assign(log.stagesMs, { queue: [16], filter: [1], score: [2], bind: [4] });
  const { result, dataItems } = finishedRun(anyRun, { log, problems: [], live }, {});
  assert.deepEqual([result.podsPerSecond, result.waited, result.ended, result.keptUp], [2, 4, 1, null]);
  assert.deepEqual(dataItems.map(({ data }) => [data["Perc50"], data["Perc99"]]), [[1, 3], [100, 2_000], [23, 23], [
    7,
    7,
  ]]);
  const empty = finishedRun(anyRun, { log: logOf(), problems: [], live }, { rate: 1 });
  assert.deepEqual([empty.result.podsPerSecond, empty.result.latencyMs, empty.result.keptUp, empty.dataItems], [
    null,
    null,
    false,
    [],
  ]);
});
