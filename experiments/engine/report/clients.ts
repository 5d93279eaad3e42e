/** The parts of a report that show the user's own clients and checks, and the logs. */
import { escapeHtml } from "../../report/page.ts";
import { counted, type Table, timeText } from "../../report/text.ts";
import type { ExperimentReport } from "../analysis/report.ts";
import type { RunResult } from "../analysis/run_result.ts";
import { filterLogs } from "./log_filter_script.ts";
import { causeText, runTitle, zeroOf } from "./tables.ts";

const outputLinesMax = 30;

/** Returns a row for each run of each client that printed operations, or no table if there is none. */
export function lostWritesTable({ runs }: ExperimentReport): Table | undefined {
  const rows = runs.flatMap((run) => {
    const zeroMs = zeroOf(run.timeline);
    const periods = (run.twoWriters ?? []).map(({ startMs, endMs, servers }) =>
      `${timeText(startMs - zeroMs)} to ${timeText(endMs - zeroMs)}: ${servers.slice(0, 3).join(", ")}`
    );
    const more = periods.length > 2 ? [`and ${periods.length - 2} more periods`] : [];
    const writers = run.twoWriters === undefined ? "-" : [...periods.slice(0, 2), ...more].join("; ") || "never";
    return run.traffic.flatMap(({ name, client, lost }) =>
      client?.hasOperations && (client.acknowledged > 0 || !run.registers) ? [{ name, client, lost }] : []
    )
      .map(({ name, client: { node, acknowledged, lostBetweenMs }, lost }, i) => [
        runTitle(run).replace(/^run /, ""),
        name,
        node,
        `${acknowledged}`,
        `${lost ?? "unknown"}`,
        lostBetweenMs?.map((atMs) => timeText(atMs - zeroMs)).join(" to ") ?? "-",
        i === 0 ? writers : "",
      ]);
  });
  const head = ["run", "client", "node", "acknowledged", "lost", "lost ones written", "two servers wrote"];
  return rows.length === 0 ? undefined : [head, ...rows];
}

/** Returns the end of the output of each client that is judged by its exit code, such as the summary of wrk. */
export function clientOutputs(run: RunResult): { readonly title: string; readonly lines: readonly string[] }[] {
  return run.traffic.filter(({ client }) => client?.hasOperations === false).flatMap(({ name }) => {
    const lines = run.logs.find(({ kind, source }) => kind === "client" && source === name)?.lines ?? [];
    const title = `Output of ${name} in ${runTitle(run)}`;
    return lines.length === 0 ? [] : [{ title, lines: lines.slice(-outputLinesMax).map(({ text }) => text) }];
  });
}

/** Returns the run's logs and the events of its timeline as one list in the order of time. */
export function logsHtml({ logs, timeline }: RunResult): string[] {
  const lines = logs.flatMap(({ source, lines }) =>
    lines.map(({ atMs, text, repeats }) => ({
      atMs,
      cells: [source, text + (repeats === 0 ? "" : `  (and ${counted(repeats, "line")} like it)`)],
      kind: "",
    }))
  );
  if (lines.length === 0) return [];
  const zeroMs = zeroOf(timeline);
  const events = timeline.map((each) => ({
    atMs: each.atMs,
    cells: [each.object, each.cause === "" ? each.event : `${each.event}: ${causeText(each)}`],
    kind: "event",
  }));
  const rows = [...events, ...lines].sort((a, b) => a.atMs - b.atMs).map(({ atMs, cells, kind }) =>
    `<tr class="${kind}" data-seconds="${(atMs - zeroMs) / 1_000}">${
      [timeText(atMs - zeroMs), ...cells].map((cell) => `<td>${escapeHtml(cell)}</td>`).join("")
    }</tr>`
  );
  const omitted = logs.reduce((sum, each) => sum + each.omitted, 0);
  const options = logs.filter(({ lines }) => lines.length > 0).map(({ source }) => escapeHtml(source)).sort()
    .map((source) => `<option value="${source}">${source}</option>`);
  const files = logs.map(({ source, file }) => `<a href="${escapeHtml(file)}">${escapeHtml(source)}</a>`);
  return [
    `<details><summary>The logs, between the events of the timeline (${counted(lines.length, "line")})</summary>`,
    `<p><small>${omitted === 0 ? "" : `${omitted} more lines are left out. `}--out writes the whole logs: ${
      files.join(", ")
    }</small></p>`,
    `<p hidden><label>Log of <select><option value="">everything</option>${options.join("")}</select></label>`,
    ...["from", "until"].map((label) => `<label>${label} <input type="number" step="any"> s</label>`),
    "</p>",
    `<div class="wide"><table class="words logs">${rows.join("")}</table></div>`,
    `<script>(${filterLogs})(document.currentScript.parentElement);</script></details>`,
  ];
}
