/** Builds the parts of a benchmark's report from those of a small virtual run, with the fields that a test is about. */
import { must } from "../../../base/assert.ts";
import { bench } from "../test_run.ts";
import type { Distribution, JobSummary } from "./job_types.ts";
import type { BenchReport, BenchRun, BenchSummary } from "./types.ts";

/** Two jobs of ten seconds arrive a minute apart, and neither waits. */
const { report } = await bench({ "pods.csv": "cpu,arrival,duration\n1,0,10\n1,60,10" }, { nodes: 1, policy: ["fcfs"] });
const run = must(report.runs[0], "there is a run");
const summary = must(report.summaries[0], "there is a summary");

export const live = { schedulerCpuMs: 1, clusterCpuMs: 2, warmUp: { pods: 0, isLevel: true } };
export const traceReading = must(report.tables[0], "a table was read");

/** The run is of the scheduler `a` on the workload `w`, and has no jobs. */
export function runWith(fields: Partial<BenchRun> = {}): BenchRun {
  return { ...run, workload: "w", scheduler: "a", jobs: null, ...fields };
}

export function summaryWith(fields: Partial<BenchSummary> = {}): BenchSummary {
  return { ...summary, workload: "w", scheduler: "a", jobs: null, ...fields };
}

export function jobsWith(fields: Partial<JobSummary> = {}): JobSummary {
  return { ...must(summary.jobs, "the run had jobs"), withoutEstimate: 0, ...fields };
}

export function allOf(value: number, count = 2): Distribution {
  return { count, mean: value, p50: value, p90: value, p99: value, max: value };
}

/** The report is of the schedulers `a` and `b`, and not of a replayed trace. */
export function reportWith(fields: Partial<BenchReport> = {}): BenchReport {
  const schedulers = [{ name: "a" }, { name: "b" }];
  return { ...report, options: {}, tables: [], notes: [], schedulers, runs: [], summaries: [], ...fields };
}
