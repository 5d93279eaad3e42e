/** Writes the files of `--out`. */
import { basename, dirname } from "node:path";
import { csvLine } from "../../report/formats.ts";
import { writeFiles } from "../../report/output_files.ts";
import { logFileOf } from "../analysis/log_excerpts.ts";
import type { ExperimentReport } from "../analysis/report.ts";
import type { RunResult } from "../analysis/run_result.ts";
import type { RunRecording, TrafficRecording } from "../recording/rows.ts";
import { experimentHtml } from "./html.ts";
import { experimentJunit } from "./junit.ts";

export const csvHeads = {
  "requests.csv": csvLine(["run", "traffic", "due_ms", "latency_ms", "ok", "pod", "error"]),
  "timeline.csv": csvLine(["run", "at_ms", "event", "object"]),
};

const lostHead = csvLine(["run", "traffic", "id", "acknowledged_ms", "server"]);

/** Begins the CSV files, and empties the reports, so that a killed experiment does not leave an earlier one's verdict. */
export async function beginDirectory(directory: string, { hasClients = false } = {}): Promise<void> {
  await writeFiles(directory, { ...csvHeads, "report.json": "", "report.html": "", "junit.xml": "" });
  const hasOwnFile = await Deno.readTextFile(`${directory}/lost.csv`).then(
    (text) => text.startsWith(lostHead),
    () => false,
  );
  if (hasClients || hasOwnFile) await writeFiles(directory, { "lost.csv": lostHead });
  await removeEarlierLogs(`${directory}/logs`);
}

/** Removes only files with the names that `logFileOf` gives, and the directories that this empties. */
async function removeEarlierLogs(directory: string): Promise<void> {
  const namesIn = (path: string) => Array.fromAsync(Deno.readDir(path), ({ name }) => name).catch(() => []);
  for (const run of (await namesIn(directory)).filter((name) => /^run-\d+$/.test(name))) {
    const files = (await namesIn(`${directory}/${run}`)).filter((name) => /^\d+-.*\.log$/.test(name));
    for (const path of [...files.map((name) => `${run}/${name}`), run]) {
      await Deno.remove(`${directory}/${path}`).catch(() => {});
    }
  }
}

/** Writes a run's logs, and its rows of `lost.csv`. */
export async function appendEvidence(
  directory: string,
  run: number,
  { traffic, logs = [] }: RunRecording,
): Promise<void> {
  const lost = traffic.flatMap(({ name, lostWrites = [] }) =>
    lostWrites.map(({ lostId = "", dueMs, latencyMs, pod }) =>
      csvLine([run, name, lostId, Math.round(dueMs + latencyMs), pod])
    )
  );
  if (lost.length > 0) await writeFiles(directory, { "lost.csv": lost.join("") }, true);
  for (const [i, { source, lines, dropped }] of logs.entries()) {
    const path = `${directory}/${logFileOf(run, i, source)}`;
    const text = lines.map(({ atMs, text }) => `${(atMs / 1_000).toFixed(3).padStart(8)} ${text}\n`).join("");
    await writeFiles(dirname(path), {
      [basename(path)]: (dropped === 0 ? "" : `${dropped} earlier lines were not kept\n`) + text,
    });
  }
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
