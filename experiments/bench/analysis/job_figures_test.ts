import { deepStrictEqual as equal } from "node:assert/strict";
import { nodeWith, podWith } from "../../objects/shapes.ts";
import { JobLog } from "../job_log.ts";
import { type JobTable, jobTableOf } from "../job_table.ts";
import { PodLog } from "../pod_log.ts";
import { sharePlots } from "../report/user_shares.ts";
import { jobFiguresOf, jobSummaryOf } from "./job_figures.ts";

/** Returns a run of 100 s on 10 CPUs, in which all jobs arrive at 20 s. NaN is a time that never came. */
function tableOf(...rows: [user: string, cpus: number, startedMs: number, endedMs: number][]): JobTable {
  const log = new PodLog({ name: "", operations: [] });
  const jobs = new JobLog(0);
  log.addNode(nodeWith("n", { cpu: 10_000, memory: 0, gpuMilli: 0 }));
  for (const [user, cpus, startedMs, endedMs] of rows) {
    const pod = podWith({ cpu: 1_000 * cpus, memory: 0, gpuMilli: 0 });
    const row = log.arrive(user, pod, 20_000, true);
    jobs.addPod({ name: user, group: null, priority: 0, pod }, undefined, { durationMs: 1, minimum: 1 });
    jobs.users[row] = user;
    log.boundMs[row] = startedMs;
    log.endedMs[row] = endedMs;
  }
  log.finish(100_000);
  const workedMs = Float64Array.from(rows, ([, , startedMs, endedMs]) => endedMs - startedMs || 0);
  return jobTableOf(jobs, log, { startedMs: Float64Array.from(log.boundMs), workedMs }, 1);
}

const twoJobs = () => tableOf(["small", 2, 20_000, 40_000], ["large", 8, 40_000, 60_000]);
const summaryOf = (...tables: JobTable[]) =>
  jobSummaryOf(tables.map((table) => ({ table, figures: jobFiguresOf(table) })));

Deno.test("the times of jobs count from their arrival, and each user's utilisation spans the makespan of all", () => {
  const summary = summaryOf(twoJobs(), twoJobs());
  equal([summary.waitMs.mean, summary.completionMs.mean, summary.boundedSlowdown.mean], [10_000, 30_000, 1.5]);
  equal([summary.jobs, summary.makespanMs, summary.cpuUtilisation, summary.gpuUtilisation], [2, 40_000, 0.5, null]);
  equal(summary.byUser.map(({ name, cpuUtilisation }) => [name, cpuUtilisation]), [["large", 0.4], ["small", 0.1]]);
  equal([summary.byPriority, summary.recorded, summary.elastic], [[], null, 0]);
});

Deno.test("a job that did not finish is counted by its outcome, and has a wait only if it started", () => {
  const table = tableOf(["a", 1, NaN, NaN], ["b", 1, NaN, NaN], ["c", 1, NaN, NaN], ["d", 1, 30_000, NaN]);
  table.log.tooLarge.add(0);
  table.log.unplaceable.add(1);
  const { tooLarge, unplaceable, neverStarted, unfinished, waitMs, completionMs, makespanMs } = jobFiguresOf(table);
  equal([tooLarge, unplaceable, neverStarted, unfinished], [1, 1, 1, 1]);
  equal([waitMs.mean, completionMs.mean, makespanMs], [10_000, null, 80_000]);
});

Deno.test("a job that exactly meets its estimate or its hold has not exceeded it", () => {
  for (const excessMs of [0, 1]) {
    const table = twoJobs();
    table.log.estimatesMs[1] = 20_000 - excessMs;
    table.log.heldUntilMs.set(1, 40_000 - excessMs);
    const { withoutEstimate, held, pastEstimate, late } = jobFiguresOf(table);
    equal([withoutEstimate, held, pastEstimate, late], [1, 1, excessMs, excessMs]);
  }
});

Deno.test("sizes are grouped by powers of two", () => {
  const groupsOf = (...sizes: number[]) =>
    summaryOf(...sizes.map((cpus) => tableOf(["a", cpus, NaN, NaN]))).bySize.map(({ name }) => name);
  equal(groupsOf(5, 4, 3, 2, 1, 0.5, 0), ["no CPU", "under 1 CPU", "1 CPU", "2 CPUs", "3-4 CPUs", "5-8 CPUs"]);
  equal(groupsOf(1, 2.5), ["1 CPU", "up to 4 CPUs"]);
});

Deno.test("a plot of users' shares has the mean of the runs, and weighs a part of an interval", () => {
  const table = tableOf(["small", 2, 20_500, 22_000], ["large", 8, 21_000, 22_250]);
  const [large, small] = sharePlots(new Map([["fifo", [table, table]]]))[0]?.series ?? [];
  equal(large?.points.slice(20, 24), [[20, 0], [21, 80], [22, 20], [23, 0]]);
  equal(small?.points.slice(19, 23), [[19, 0], [20, 10], [21, 20], [22, 0]]);
});

Deno.test("a plot of shares needs two users, and gives the least of more than ten one band", () => {
  const bandsOf = (count: number) => {
    const jobs = Array.from(
      { length: count },
      (_, i): Parameters<typeof tableOf>[0] => [`u${i}`, 0.5, 20_000, 21_000 + i],
    );
    return sharePlots(new Map([["fifo", [tableOf(...jobs)]]]))[0]?.series;
  };
  equal([bandsOf(1), bandsOf(2)?.map(({ name }) => name), bandsOf(10)?.at(-1)?.name], [undefined, ["u1", "u0"], "u0"]);
  const rest = bandsOf(11)?.slice(9).map(({ name, points }) => [name, points[20]]);
  equal(rest, [["2 others", [20, 10]]]);
});
