import { bottom, latencyAxis, left, line, right, roundTicks, svg, text, width } from "../common/plot.ts";
import type { RegisterOperation } from "../checkers/linearizability/check.ts";
import { describeOperation } from "../checkers/linearizability/reduce.ts";
import type { Recording, RunTimeline } from "./analysis.ts";
import * as limits from "../clients/limits.ts";
import type { LoadRecord } from "../clients/load.ts";
import { formatMs, timelineEvents } from "./report_text.ts";

/** The plots of the report on a scenario. */

const plotFromMs = -500;

/** Plots latency against due time around one fault, and marks the fault, the new leader and the first ack. */
export function latencyPlot(recording: Recording, faultAt: number, run: RunTimeline): string {
  const height = 300;
  const untilMs = Math.max(1_500, Math.min(5_000, (run.watchesResumedMs ?? 0) + 1_000));
  const x = (atMs: number) => left + (atMs - plotFromMs) / (untilMs - plotFromMs) * (width - left - right);
  const { y, grid } = latencyAxis(height);
  const dots = recording.operations.flatMap((record) => {
    const at = record.dueAt - faultAt;
    if (at < plotFromMs || at > untilMs) return [];
    const cy = y(record.operation.returnedAt - record.dueAt).toFixed(1);
    return [`<circle cx="${x(at).toFixed(1)}" cy="${cy}" r="2.2" class="${kindOf(record)}"/>`];
  });
  const times: string[] = [];
  for (let at = plotFromMs; at <= untilMs; at += 500) times.push(text(x(at), height - 10, `${at}`));
  const marks = ([["fault", 0], ["leader", run.newLeaderMs], ["first ack", run.firstAckMs]] as const)
    .flatMap(([words, at], i) =>
      at === null || at > untilMs ? [] : [
        line(x(at), 10, x(at), height - bottom, i === 0 ? "mark fault" : "mark"),
        text(x(at) + 4, 22 + i * 14, `${words}${i === 0 ? "" : ` ${formatMs(at)} ms`}`, "start"),
      ]
    );
  return svg(height, "latency of each operation around the fault", [...grid, ...times, ...dots, ...marks]);
}

function kindOf({ operation, error }: LoadRecord): string {
  if (error !== null) return "unanswered";
  if (operation.outcome.kind === "refused") return "refused";
  return operation.action.kind === "get" ? "read" : "write";
}

/** Plots write latency by percentile on an HDR-style axis, where each step to the right is ten times rarer. */
export function percentilePlot(recording: Recording): string {
  const height = 280;
  const { y, grid } = latencyAxis(height);
  const maxNines = 4;
  const x = (share: number) => left + Math.min(maxNines, -Math.log10(1 - share)) / maxNines * (width - left - right);
  const first = recording.faults[0]?.at ?? Infinity;
  const phases: Record<"before" | "during" | "after", number[]> = { before: [], during: [], after: [] };
  for (const { operation, dueAt } of recording.operations) {
    if (operation.outcome.kind !== "done") continue;
    const during = recording.faults.some(({ at }) => dueAt >= at && dueAt < at + limits.faultWindowMs);
    phases[dueAt < first ? "before" : during ? "during" : "after"].push(operation.returnedAt - dueAt);
  }
  const ticks = [0, 0.5, 0.9, 0.99, 0.999].map((share) => text(x(share), height - 10, `${share * 100} %`));
  const curves = Object.entries(phases).flatMap(([phase, values], i) => {
    const sorted = values.sort((a, b) => a - b);
    if (sorted.length === 0) return [];
    const points = sorted.map((value, at) => `${x(at / sorted.length).toFixed(1)},${y(value).toFixed(1)}`);
    return [
      `<polyline points="${points.join(" ")}" class="curve ${phase}"/>`,
      `<text x="${left + 10}" y="${24 + i * 15}" class="${phase}">writes ${phase} (${sorted.length})</text>`,
    ];
  });
  return svg(height, "latency of acknowledged writes by percentile", [...grid, ...ticks, ...curves]);
}

/** Plots the events of one run on a time axis, with one row per event. */
export function timelinePlot(run: RunTimeline): string {
  const rows = timelineEvents(run);
  const rowHeight = 22;
  const height = rows.length * rowHeight + bottom + 6;
  const labels = 400;
  const last = Math.max(100, ...rows.map((each) => each.atMs));
  const first = Math.min(0, ...rows.map((each) => each.atMs));
  const x = (atMs: number) => labels + (atMs - first) / (last - first) * (width - labels - 70);
  const parts = rows.flatMap(({ what, atMs }, i) => {
    const y = 14 + i * rowHeight;
    return [
      line(labels, y, width - 70, y, "grid"),
      text(labels - 10, y + 4, what, "end"),
      `<circle cx="${x(atMs).toFixed(1)}" cy="${y}" r="4.5" class="write"/>`,
      text(x(atMs) + 8, y + 4, `${formatMs(atMs)} ms`, "start"),
    ];
  });
  return svg(height, "timeline", [
    line(x(0), 2, x(0), height - bottom, "mark fault"),
    ...parts,
    text(x(0), height - 10, "fault"),
  ]);
}

export function distributionPlot(values: readonly number[]): string {
  if (values.length === 0) return "<p>none</p>";
  const height = 220;
  const sorted = values.toSorted((a, b) => a - b);
  const largest = Math.max(sorted.at(-1) ?? 1, 1) * 1.05;
  const x = (value: number) => left + value / largest * (width - left - right);
  const y = (share: number) => 10 + (height - bottom - 10) * (1 - share);
  let path = `M${x(0).toFixed(1)} ${y(0).toFixed(1)}`;
  sorted.forEach((value, i) => path += ` H${x(value).toFixed(1)} V${y((i + 1) / sorted.length).toFixed(1)}`);
  const shares = [0, 0.5, 1].flatMap((share) => [
    line(left, y(share), width - right, y(share), "grid"),
    text(left - 6, y(share) + 4, `${share * 100} %`, "end"),
  ]);
  const ticks = roundTicks(0, largest / 1.04).map((ms) => text(x(ms), height - 10, `${ms} ms`));
  return svg(height, "distribution", [...shares, ...ticks, `<path d="${path}" class="curve during"/>`]);
}

/** Plots the failing part of a history to scale, with one bar per operation from its call to its return. */
export function historyPlot(history: readonly RegisterOperation[]): string {
  const sorted = [...history].sort((a, b) => a.calledAt - b.calledAt);
  const rowHeight = 28;
  const height = sorted.length * rowHeight + bottom;
  const begin = sorted[0]?.calledAt ?? 0;
  // An operation without a response has no end, and runs out of the picture.
  const ends = sorted.flatMap((each) => each.outcome.kind === "unknown" ? [] : [each.returnedAt]);
  const end = Math.max(...ends, ...sorted.map((each) => each.calledAt), begin + 1);
  const lanes = 90;
  const x = (at: number) => lanes + (at - begin) / (end - begin) * (width - lanes - 240);
  const parts = sorted.flatMap((operation, i) => {
    const y = 8 + i * rowHeight;
    const unknown = operation.outcome.kind === "unknown";
    const from = x(operation.calledAt);
    const length = Math.max(4, (unknown ? width - right : x(operation.returnedAt)) - from);
    const kind = unknown ? "open" : operation.action.kind === "get" ? "read" : "write";
    const words = describeOperation(operation);
    return [
      text(lanes - 10, y + 14, `client ${operation.client}`, "end"),
      `<rect x="${from.toFixed(1)}" y="${y}" width="${length.toFixed(1)}" height="18" rx="3" class="${kind}"/>`,
      text(unknown ? from + 8 : from + length + 6, y + 14, words, "start"),
    ];
  });
  return svg(height, "the failing part of the history", [
    ...parts,
    text(lanes, height - 8, "0 ms", "start"),
    text(x(end), height - 8, `${formatMs(end - begin)} ms`),
  ]);
}
