import { deepStrictEqual as equal } from "node:assert/strict";
import { JobClock } from "./job_clock.ts";
import { JobLog } from "./job_log.ts";
import { maxFruitlessRestarts } from "./limits.ts";
import type { PodLog } from "./pod_log.ts";

/** The rows 0 to 3 are a gang that needs two pods, and row 4 is a single pod. */
function clockOfGang(): JobClock {
  const jobs = new JobLog(0);
  for (const group of ["gang", "gang", "gang", "gang", null]) {
    jobs.addPod({ name: "a", group, priority: 0, pod: {} }, undefined, { durationMs: 1, minimum: 2 });
  }
  const log = { submitAgain: (_: JobLog, row: number) => row + 1, explain() {} };
  return new JobClock(log as unknown as PodLog, jobs);
}

Deno.test("a gang's pods work from when it is whole until a preemption takes it below its minimum", () => {
  const clock = clockOfGang();
  equal([0, 1, 2, 4].map((row) => clock.bound(row)), [[], [0, 1], [2], [4]]);
  equal([4, 3, 2, 1, 0].map((row) => clock.preempted(row)), [[], [], [], [0], []]);
});

Deno.test("a finished pod lowers its gang's minimum, and a job always needs one pod", () => {
  const clock = clockOfGang();
  equal([clock.neededFor(0), clock.neededFor(4)], [2, 1]);
  for (const row of [0, 1]) clock.bound(row);
  for (const row of [0, 1]) {
    clock.finished(row);
    equal(clock.neededFor(2), 1);
  }
  equal(clock.bound(2), [2]);
});

Deno.test("a victim is given up at the limit of restarts, which an arrival or an end resets", () => {
  const interludes = [() => {}, (clock: JobClock) => clock.arrived(), (clock: JobClock) => clock.finished(0)];
  const lastRows = interludes.map((interlude) => {
    const clock = clockOfGang();
    for (let row = 0; row < maxFruitlessRestarts - 1; row++) equal(clock.submitAgain(row, 0), row + 1);
    interlude(clock);
    return clock.submitAgain(maxFruitlessRestarts - 1, 0);
  });
  equal(lastRows, [null, maxFruitlessRestarts, maxFruitlessRestarts]);
});
