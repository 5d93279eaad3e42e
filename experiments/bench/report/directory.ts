/** Writes the files of `bench --out`. */
import { createHash } from "node:crypto";
import { fromUtf8 } from "../../../base/bytes.ts";
import { hostPlatform } from "../../../cluster/system/mod.ts";
import { csvLine, doubtCases, junitSuite } from "../../report/formats.ts";
import { refuseToReplace, writeFiles } from "../../report/output_files.ts";
import type { FinishedBenchRun } from "../analysis/run_result.ts";
import { boundedSlowdown, type JobTable, outcomeOf } from "../job_table.ts";
import type { PodLog } from "../pod_log.ts";
import { pathParts } from "./latency_types.ts";
import { plotFileName, type ReportPlot, svgOf } from "./plots.ts";
import { svgStart } from "./svg_plot.ts";
import { type BenchReport, gaugeNames } from "./types.ts";

const podColumns = ["run", "name", "arrived_ms", "bound_ms", "ended_ms", "node", "attempts", "preempted", "measured"];
/** Programs may read the columns by their position, so a new column goes at the end. */
const leadingStages = ["create", "queue", "filter", "score", "bind"] as const;
const liveColumns = [...leadingStages.map((stage) => `${stage}_ms`), "slow_cause", "slow_process", "extender_ms"];
const jobStages = ["admission", "podCreation", "binding"] as const;
const jobStageColumns = ["admission_ms", "pod_creation_ms", "binding_ms"];
const pathColumns = [...pathParts.map((part) => `path_${part}_ms`), "api_name"];
const histogramFileName = /^latency-run-\d+\.hgrm$/;
/** This comment tells our histograms from those of other programs, which have the same format. */
const histogramEnd = "#[Milliseconds from a pod's arrival to its binding, by sauropod bench]\n";
const jobColumns = [
  "run",
  "name",
  "user",
  "priority",
  "pods",
  "cpus",
  "gpus",
  "outcome",
  "arrived_ms",
  "started_ms",
  "ended_ms",
  "bounded_slowdown",
  "estimate_ms",
  "held_until_ms",
  "recorded_wait_ms",
];
/** A million rows are written in parts, so that they are never one text. */
const rowsPerWrite = 20_000;

/** These decide the columns of `pods.csv`, which all runs of a benchmark share. */
export interface RunKinds {
  readonly isLive: boolean;
  readonly hasLiveJobs: boolean;
}

/** Begins the CSV files, and empties the reports, so that a killed benchmark does not leave an earlier one's. */
export async function beginDirectory(directory: string, { isLive, hasLiveJobs }: RunKinds): Promise<void> {
  // A trace is often called pods.csv too.
  await refuseToReplace(`${directory}/pods.csv`, podColumns.join());
  await refuseToReplace(`${directory}/timeline.csv`, "run,at_ms,");
  await refuseToReplace(`${directory}/runs.csv`, "run,workload,");
  await refuseToReplace(`${directory}/job-results.csv`, "run,name,user,");
  await writeFiles(directory, {
    "job-results.csv": csvLine(jobColumns),
    "pods.csv": csvLine([
      ...podColumns,
      ...isLive ? liveColumns : [],
      ...hasLiveJobs ? jobStageColumns : [],
      ...isLive ? pathColumns : [],
    ]),
    "timeline.csv": csvLine(["run", "at_ms", ...gaugeNames]),
    "runs.csv": csvLine(["run", "workload", "scheduler", "seed"]),
    "report.json": "",
    "report.html": "",
    "junit.xml": "",
    "data-items.json": "",
  });
  await removeEarlierFiles(directory);
}

/** An earlier benchmark may have had other plots and runs, which would pass for this one's. */
async function removeEarlierFiles(directory: string): Promise<void> {
  const { disk } = hostPlatform;
  for (const name of await disk.list(directory)) {
    const isPlot = plotFileName.test(name);
    if (!isPlot && !histogramFileName.test(name)) continue;
    const text = await disk.readFile(`${directory}/${name}`).then(fromUtf8).catch(() => "");
    if (isPlot ? text.trimStart().startsWith(svgStart) : text.endsWith(histogramEnd)) {
      await disk.remove(`${directory}/${name}`);
    }
  }
}

function rounded(value = NaN, digits = 3): number | "" {
  return !Number.isFinite(value) ? "" : Math.round(value * 10 ** digits) / 10 ** digits;
}

function jobCells(table: JobTable, job: number): (string | number)[] {
  const { log } = table;
  const outcome = outcomeOf(table, job);
  const arrivedMs = table.arrivedMs[job] ?? NaN;
  const startedMs = table.startedMs[job] ?? NaN;
  const endedMs = table.endedMs[job] ?? NaN;
  return [
    log.names[job] ?? "",
    log.users[job] ?? "",
    log.priorities[job] ?? 0,
    table.pods[job] ?? 0,
    (log.cpus[job] ?? 0) / 1_000,
    (log.gpuMillis[job] ?? 0) / 1_000,
    log.isInterrupted && outcome.startsWith("never") ? "interrupted" : outcome,
    rounded(arrivedMs),
    rounded(startedMs),
    rounded(endedMs),
    outcome === "finished" ? rounded(boundedSlowdown(table, job, endedMs - arrivedMs)) : "",
    rounded(log.estimatesMs[job]),
    rounded(log.heldUntilMs.get(job)),
    rounded(log.recordedWaitsMs[job]),
  ];
}

export async function appendRun(
  directory: string,
  { result: { run, workload, scheduler, seed }, jobs }: FinishedBenchRun,
  log: PodLog,
  { isLive, hasLiveJobs }: RunKinds,
): Promise<void> {
  await writeFiles(directory, { "runs.csv": csvLine([run, workload, scheduler, seed]) }, true);
  const liveCells = (row: number) => {
    const slow = log.slowPods.get(row);
    return [
      ...leadingStages.map((stage) => rounded(log.stagesMs[stage][row])),
      slow?.cause ?? "",
      slow?.process ?? "",
      rounded(log.stagesMs.extender[row]),
      ...hasLiveJobs ? jobStages.map((stage) => rounded(log.stagesMs[stage][row])) : [],
      ...pathParts.map((part) => rounded(log.pathMs[part][row])),
      log.apiNames[row] ?? "",
    ];
  };
  const podLine = (row: number) =>
    csvLine([
      ...[run, log.names[row] ?? "", rounded(log.arrivedMs[row]), rounded(log.boundMs[row]), rounded(log.endedMs[row])],
      ...[log.nodes[row] ?? "", rounded(log.attempts[row]), log.preempted.has(row), log.isMeasured[row] ?? false],
      ...isLive ? liveCells(row) : [],
    ]);
  const timeLine = (row: number) =>
    `${run},${Array.from(log.usage.rows[row] ?? [], (each, i) => rounded(each, i === 0 ? 3 : 6))}\n`;
  await appendLines(directory, "pods.csv", log.count, podLine);
  await appendLines(directory, "timeline.csv", log.usage.rows.length, timeLine);
  if (jobs === null) return;
  await appendLines(directory, "job-results.csv", jobs.log.count, (job) => csvLine([run, ...jobCells(jobs, job)]));
}

/** Writes a live run's latencies for HdrHistogram's plotter. Returns a warning if a file of the user's has the name. */
export async function writeHistogram(directory: string, { result, waitsMs }: FinishedBenchRun): Promise<string | null> {
  if (result.latencyMs === null) return null;
  const file = `latency-run-${result.run}.hgrm`;
  if ((await hostPlatform.disk.list(directory)).includes(file)) {
    return `Its histogram was not written, because ${file} exists and is not from bench. Move that file, or choose another --out.`;
  }
  const histogram = new (await import("../../report/histogram.ts")).LatencyHistogram();
  for (const ms of waitsMs) histogram.record(ms);
  await writeFiles(directory, { [file]: histogram.hgrm() + histogramEnd });
  return null;
}

async function appendLines(directory: string, file: string, count: number, line: (i: number) => string): Promise<void> {
  for (let from = 0; from < count; from += rowsPerWrite) {
    const text = Array.from({ length: Math.min(rowsPerWrite, count - from) }, (_, i) => line(from + i)).join("");
    await writeFiles(directory, { [file]: text }, true);
  }
}

/** Names the suite after what was run. The digest stands for the other options, by which two benchmarks may differ too. */
function suiteName({ runs, clock, options }: BenchReport): string {
  const workloads = [...new Set(runs.map(({ workload }) => workload))];
  const digest = createHash("sha256").update(JSON.stringify(options)).digest("hex").slice(0, 8);
  return `bench ${workloads.slice(0, 3).join(", ")}${workloads.length > 3 ? " and others" : ""} (${clock}, ${digest})`;
}

export interface ReportPage {
  readonly html: string;
  /** The plots of the page, each of which gets a file too. */
  readonly plots: readonly ReportPlot[];
}

export async function finishDirectory(
  directory: string,
  report: BenchReport,
  { html, plots }: ReportPage,
): Promise<void> {
  const json = (value: unknown) => JSON.stringify(value, null, 2) + "\n";
  const cases = report.runs.map(({ run, workload, scheduler, problems }) => ({
    classname: workload,
    name: `run ${run}: ${scheduler}`,
    ...problems[0] !== undefined && { failure: { message: problems[0], text: problems.join("\n") } },
  }));
  const interruption = { classname: "bench", name: "all runs", failure: { message: "interrupted", text: "" } };
  const limits = report.sustained.map(({ scheduler, nodes, rate }) => ({
    classname: "slo",
    name: `${scheduler} on ${nodes} nodes`,
    ...rate === null && { failure: { message: "no rate was shown to meet the limit", text: "" } },
  }));
  await writeFiles(directory, {
    "report.json": json(report),
    "report.html": html,
    "junit.xml": junitSuite(suiteName(report), [
      ...cases,
      ...limits,
      ...doubtCases(report.doubts),
      ...report.interrupted ? [interruption] : [],
    ]),
    "data-items.json": json({ version: "v1", dataItems: report.dataItems }),
  });
  // A file that is still there is the user's own. The page has its plot too, so nothing is lost.
  const taken = new Set(await hostPlatform.disk.list(directory));
  await writeFiles(
    directory,
    Object.fromEntries(plots.filter(({ file }) => !taken.has(file)).map((plot) => [plot.file, svgOf(plot)])),
  );
}
