/** Writes the files of `--out`. */
import type { ExperimentReport } from "../analysis/report.ts";
import type { RunResult } from "../analysis/run_result.ts";
import { csvLine } from "../common/formats.ts";
import { writeFiles } from "../common/output_files.ts";
import type { TrafficRecording } from "../recording/rows.ts";
import { experimentHtml } from "./html.ts";
import { experimentJunit } from "./junit.ts";

export const csvHeads = {
  "requests.csv": csvLine(["run", "traffic", "due_ms", "latency_ms", "ok", "pod", "error"]),
  "timeline.csv": csvLine(["run", "at_ms", "event", "object"]),
};

/** Begins the CSV files, and empties the reports, so that a killed experiment does not leave an earlier one's verdict. */
export function beginDirectory(directory: string): Promise<void> {
  return writeFiles(directory, { ...csvHeads, "report.json": "", "report.html": "", "junit.xml": "" });
}

/** Returns a run's rows of `requests.csv`. */
export function requestLines(run: number, traffic: readonly Pick<TrafficRecording, "name" | "requests">[]): string {
  const rounded = (ms: number) => Math.round(ms * 10) / 10;
  return traffic.flatMap(({ name, requests }) =>
    requests.map(({ dueMs, latencyMs, pod, error }) =>
      csvLine([run, name, rounded(dueMs), rounded(latencyMs), error === "", pod, error])
    )
  ).join("");
}

export function appendRun(directory: string, { run, timeline }: RunResult, requests: string): Promise<void> {
  const events = timeline.map(({ atMs, event, object }) => csvLine([run, atMs, event, object])).join("");
  return writeFiles(directory, { "requests.csv": requests, "timeline.csv": events }, true);
}

export function finishDirectory(directory: string, report: ExperimentReport): Promise<void> {
  return writeFiles(directory, {
    "report.json": JSON.stringify(report, null, 2) + "\n",
    "report.html": experimentHtml(report),
    "junit.xml": experimentJunit(report),
  });
}
