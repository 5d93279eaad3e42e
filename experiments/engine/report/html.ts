import { virtualNote } from "../analysis/notes.ts";
import { actingSteps } from "../analysis/outages.ts";
import type { ExperimentReport } from "../analysis/report.ts";
import type { RunResult, TrafficResult } from "../analysis/run_result.ts";
import { htmlPage, htmlTable } from "../common/page.ts";
import { bottom, escapeHtml, left, line, right, roundTicks, svg, text, width } from "../common/plot.ts";
import type { EventName } from "../recording/rows.ts";
import { historySections } from "./history.ts";
import * as tables from "./tables.ts";

const height = 266;
const top = 88;
/** The reactions that a plot marks besides the steps, each at its first occurrence after a step. */
const marked: readonly EventName[] = ["NotReady", "evicted", "leader elected", "healed"];
/** The rows of labels above a plot, the width of an average character in them, and the length of a label. */
const labelRows = 6;
const characterWidth = 6;
const labelLengthMax = 40;

const verdictClasses = { green: "good", red: "bad", inconclusive: "unsure", "no expectations": "" } as const;
const findingClasses = { ok: "good", FAILED: "bad", unsure: "unsure", caveat: "unsure" } as const;

export function experimentHtml(report: ExperimentReport): string {
  const paragraph = (words: string, kind = "") => `<p class="${kind}">${escapeHtml(words)}</p>`;
  const traffic = tables.trafficTable(report.variants);
  const parts = [
    ...report.clock === "virtual" ? [paragraph(virtualNote)] : [],
    `<h1>${escapeHtml(report.file)}: <span class="${verdictClasses[report.verdict]}">${report.verdict}</span></h1>`,
    paragraph(tables.verdictReason(report)),
    ...tables.findingsOf(report).map(([label, words]) => paragraph(`${label}: ${words}`, findingClasses[label])),
    ...traffic.length > 1 ? [htmlTable(traffic), paragraph(tables.windowText(report))] : [],
    ...historySections(report).flatMap((each) => [
      `<h2>${escapeHtml(each.title)}</h2>`,
      "table" in each ? htmlTable(each.table, "words") : `<pre>${escapeHtml(each.drawing)}</pre>`,
    ]),
    ...report.comparisons.length > 0
      ? ["<h2>Differences</h2>", htmlTable(tables.comparisonTable(report.comparisons))]
      : [],
    ...tables.otherNotes(report).map((note) => paragraph(note)),
    ...tables.worstRuns(report).flatMap((run) => [
      `<h2>Timeline of ${escapeHtml(tables.runTitle(run))}${report.repeat > 1 ? ", the worst" : ""}</h2>`,
      `<p><small>${escapeHtml(tables.setupText(run.setup))}</small></p>`,
      ...run.traffic.filter(({ requests }) => requests > 0).map((each) => requestPlot(each, run)),
      ...run.traffic.some(({ failed }) => failed > 0) ? [htmlTable(tables.outageTable(run))] : [],
      htmlTable(tables.timelineTable(run.timeline), "words timeline"),
    ]),
    "<h2>What was run</h2>",
    paragraph(tables.provenanceText(report)),
    `<pre>${escapeHtml(report.source)}</pre>`,
  ];
  return htmlPage(report.file, parts.join("\n"));
}

function requestPlot(
  { name, buckets: { bucketMs, ok, failed } }: TrafficResult,
  run: RunResult,
): string {
  const { timeline, durationMs } = run;
  const zeroMs = tables.zeroOf(timeline);
  const perSecond = (count = 0) => count * 1_000 / bucketMs;
  const highest = Math.max(1, ...ok.map((count, i) => perSecond(count + (failed[i] ?? 0))));
  const x = (atMs: number) => left + (width - left - right) * Math.min(1, Math.max(0, atMs / durationMs));
  const y = (rate: number) => height - bottom - (height - bottom - top) * rate / highest;
  const bar = (i: number, from: number, to: number, kind: string) => {
    const box = [x(i * bucketMs), y(to), x((i + 1) * bucketMs) - x(i * bucketMs), y(from) - y(to)].map((value) =>
      value.toFixed(1)
    );
    return to === from
      ? ""
      : `<rect x="${box[0]}" y="${box[1]}" width="${box[2]}" height="${box[3]}" class="${kind}"/>`;
  };
  const plot = svg(height, `Requests of ${name} over time`, [
    ...roundTicks(0, highest).filter((_, i) => i % 2 === 0).flatMap((rate) => [
      line(left, y(rate), width - right, y(rate), "grid"),
      text(left - 6, y(rate) + 4, `${rate}/s`, "end"),
    ]),
    ...ok.flatMap((count, i) => [
      bar(i, 0, perSecond(failed[i]), "failed"),
      bar(i, perSecond(failed[i]), perSecond(failed[i]) + perSecond(count), "succeeded"),
    ]),
    ...roundTicks(-zeroMs / 1_000, (durationMs - zeroMs) / 1_000).map((seconds) =>
      text(x(zeroMs + 1_000 * seconds), height - 10, `${seconds} s`)
    ),
    ...markParts(marksOf(run), x),
  ]);
  return `<figure>${plot}<figcaption>${
    escapeHtml(name)
  }: requests a second, with the failed ones in red at the bottom</figcaption></figure>`;
}

interface Mark {
  readonly atMs: number;
  readonly label: string;
  readonly isStep: boolean;
}

/** Returns a mark for every step that acts, and for the first reaction of each kind before the next one. */
function marksOf({ steps, timeline }: RunResult): Mark[] {
  const acting = actingSteps(steps);
  const reactions = acting.flatMap(({ atMs }, i) => {
    const untilMs = acting[i + 1]?.atMs ?? Infinity;
    // A fault with `for` is healed at the instant at which the next step begins.
    const events = timeline.filter((each) => each.atMs > atMs && each.atMs <= untilMs);
    return marked.flatMap((name) => events.find(({ event }) => event === name) ?? []);
  });
  return [
    ...acting.map(({ atMs, text }) => ({ atMs, label: text, isStep: true })),
    ...reactions.map(({ atMs, event }) => ({ atMs, label: event, isStep: false })),
  ];
}

/** Draws a line for each mark, and its label in the first row that has room. Without room, the line has only a tooltip. */
function markParts(marks: readonly Mark[], x: (atMs: number) => number): string[] {
  const rows = Array.from({ length: labelRows }, (): { from: number; to: number }[] => []);
  return marks.map(({ atMs, label, isStep }) => {
    const shown = label.length > labelLengthMax ? `${label.slice(0, labelLengthMax - 1)}…` : label;
    const size = characterWidth * shown.length + 8;
    const isLate = x(atMs) + size > width;
    const span = isLate ? { from: x(atMs) - size, to: x(atMs) } : { from: x(atMs), to: x(atMs) + size };
    const row = rows.findIndex((taken) => taken.every(({ from, to }) => span.to <= from || span.from >= to));
    rows[row]?.push(span);
    const labelY = 14 + 13 * (row < 0 ? labelRows : row);
    return `<g><title>${escapeHtml(label)}</title>` +
      line(x(atMs), labelY - 9, x(atMs), height - bottom, isStep ? "mark fault" : "mark") +
      (row < 0 ? "" : text(x(atMs) + (isLate ? -4 : 4), labelY, shown, isLate ? "end" : "start")) + "</g>";
  });
}
