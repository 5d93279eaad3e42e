import { virtualNote } from "../analysis/notes.ts";
import type { ExperimentReport } from "../analysis/report.ts";
import type { RunResult, TrafficResult } from "../analysis/run_result.ts";
import { htmlPage, htmlTable } from "../common/page.ts";
import { bottom, escapeHtml, left, line, right, roundTicks, svg, text, width } from "../common/plot.ts";
import type { EventName } from "../recording/rows.ts";
import * as tables from "./tables.ts";

const height = 240;
const top = 62;
/** The events that a plot marks, each at its first occurrence. */
const marked: readonly EventName[] = ["fault", "step", "NotReady", "evicted", "leader elected", "healed"];

export function experimentHtml(report: ExperimentReport): string {
  const paragraph = (words: string, kind = "") => `<p class="${kind}">${escapeHtml(words)}</p>`;
  const traffic = tables.trafficTable(report.variants);
  const parts = [
    ...report.clock === "virtual" ? [paragraph(virtualNote)] : [],
    `<h1>${escapeHtml(report.file)}: <span class="${report.green ? "good" : "bad"}">${
      report.green ? "green" : "red"
    }</span></h1>`,
    ...tables.findingsOf(report).map(([ok, words]) =>
      paragraph(`${ok ? "ok" : "FAILED"}: ${words}`, ok ? "good" : "bad")
    ),
    ...traffic.length > 1 ? [htmlTable(traffic)] : [],
    ...report.comparisons.length > 0
      ? ["<h2>Differences</h2>", htmlTable(tables.comparisonTable(report.comparisons))]
      : [],
    ...report.notes.map((note) => paragraph(note)),
    ...tables.worstRuns(report).flatMap((run) => [
      `<h2>Timeline of ${escapeHtml(tables.runTitle(run))}${report.repeat > 1 ? ", the worst" : ""}</h2>`,
      `<p><small>${escapeHtml(tables.setupText(run.setup))}</small></p>`,
      ...run.traffic.filter(({ requests }) => requests > 0).map((each) => requestPlot(each, run)),
      htmlTable(tables.timelineTable(run.timeline), "words"),
    ]),
    "<h2>What was run</h2>",
    paragraph(tables.provenanceText(report)),
    `<pre>${escapeHtml(report.source)}</pre>`,
  ];
  return htmlPage(report.file, parts.join("\n"));
}

function requestPlot(
  { name, buckets: { bucketMs, ok, failed } }: TrafficResult,
  { timeline, durationMs }: RunResult,
): string {
  const zeroMs = timeline.find(({ event }) => event === "fault" || event === "step")?.atMs ?? 0;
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
  const marks = marked.flatMap((name) => timeline.find(({ event }) => event === name) ?? []).toSorted((a, b) =>
    a.atMs - b.atMs
  );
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
    ...marks.flatMap(({ atMs, event }, i) => {
      const [labelY, isLate] = [14 + 13 * (i % 4), x(atMs) > width - 120];
      return [
        line(x(atMs), labelY - 9, x(atMs), height - bottom, event === "fault" ? "mark fault" : "mark"),
        text(x(atMs) + (isLate ? -4 : 4), labelY, event, isLate ? "end" : "start"),
      ];
    }),
  ]);
  return `<figure>${plot}<figcaption>${
    escapeHtml(name)
  }: requests a second, with the failed ones in red at the bottom</figcaption></figure>`;
}
