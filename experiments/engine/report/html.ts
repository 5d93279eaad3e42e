import { simulationNotes, virtualNote } from "../analysis/notes.ts";
import { actingSteps } from "../analysis/outages.ts";
import type { ExperimentReport } from "../analysis/report.ts";
import type { RunResult, TrafficResult } from "../analysis/run_result.ts";
import { escapeHtml, htmlPage, htmlTable } from "../common/page.ts";
import { htmlPlot, type Mark } from "../common/plot.ts";
import type { EventName } from "../recording/rows.ts";
import { assumptionsHtml } from "./assumptions.ts";
import { clientOutputs, logsHtml, lostWritesTable } from "./clients.ts";
import { historySections } from "./history.ts";
import * as tables from "./tables.ts";

/** The reactions that a plot marks besides the steps, each at its first occurrence after a step. */
const marked: readonly EventName[] = [
  "NotReady",
  "evicted",
  "leader elected",
  "healed",
  "server changed",
  "two writers",
  "one writer",
];

const verdictClasses = { green: "good", red: "bad", inconclusive: "unsure", "no expectations": "" } as const;
const findingClasses = { ok: "good", FAILED: "bad", unsure: "unsure", caveat: "unsure" } as const;

export function experimentHtml(report: ExperimentReport): string {
  const paragraph = (words: string, kind = "") => `<p class="${kind}">${escapeHtml(words)}</p>`;
  const traffic = tables.trafficTable(report.variants);
  const lostWrites = lostWritesTable(report);
  const parts = [
    ...report.clock === "virtual"
      ? [paragraph([virtualNote, ...simulationNotes(report.runs.map(({ setup }) => setup))].join(" "))]
      : [],
    `<h1>${escapeHtml(report.file)}: <span class="${verdictClasses[report.verdict]}">${report.verdict}</span></h1>`,
    paragraph(tables.verdictReason(report)),
    ...tables.findingsOf(report).map(([label, words]) => paragraph(`${label}: ${words}`, findingClasses[label])),
    ...traffic.length > 1 ? [htmlTable(traffic), paragraph(tables.windowText(report))] : [],
    ...lostWrites === undefined ? [] : ["<h2>Acknowledged writes</h2>", htmlTable(lostWrites, "words")],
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
      ...run.traffic.filter(({ requests }) => requests > 0).flatMap((each) => trafficPlots(each, run)),
      ...run.traffic.some(({ failed }) => failed > 0) ? [htmlTable(tables.outageTable(run))] : [],
      htmlTable(tables.timelineTable(run.timeline), "words timeline"),
      ...clientOutputs(run).map(({ title, lines }) =>
        `<h2>${escapeHtml(title)}</h2><pre>${escapeHtml(lines.join("\n"))}</pre>`
      ),
      ...logsHtml(run),
    ]),
    ...assumptionsHtml(report.assumptions),
    "<h2>What was run</h2>",
    paragraph(tables.provenanceText(report)),
    `<pre>${escapeHtml(report.source)}</pre>`,
  ];
  return htmlPage(report.file, parts.join("\n"));
}

function trafficPlots(
  { name, buckets: { bucketMs, ok, failed, lost = [], servers = [] } }: TrafficResult,
  run: RunResult,
): string[] {
  const zeroMs = tables.zeroOf(run.timeline);
  const secondsAt = (atMs: number) => (atMs - zeroMs) / 1_000;
  const ratesOf = (counts: readonly number[]) => {
    // The last count is repeated, so that its bucket has a right edge.
    const closed = [...counts, ...counts.slice(-1)];
    return closed.map((count, i) => [secondsAt(i * bucketMs), count * 1_000 / bucketMs] as const);
  };
  const hasLost = lost.some((count) => count > 0);
  const marks = marksOf(run, secondsAt);
  const requests = htmlPlot({
    title: `${name}: requests a second, with the failed ones in red${hasLost ? ", and the lost writes in amber" : ""}`,
    x: { label: "time", unit: "s" },
    y: { label: "requests", unit: "/s" },
    series: [
      { name: "all requests", area: "good", points: ratesOf(ok.map((count, i) => count + (failed[i] ?? 0))) },
      ...hasLost
        ? [
          {
            name: "lost or failed",
            area: "amber",
            points: ratesOf(lost.map((count, i) => count + (failed[i] ?? 0))),
          } as const,
        ]
        : [],
      { name: "failed", area: "bad", points: ratesOf(failed) },
    ],
    marks,
  });
  if (servers.length === 0) return [requests];
  const writes = htmlPlot({
    title: `${name}: writes a second, by the server that acknowledged them`,
    x: { label: "time", unit: "s" },
    y: { label: "writes", unit: "/s" },
    series: servers.map(({ name, ok, lost }) => ({
      name: lost > 0 ? `${name} (${lost} lost)` : name,
      points: ratesOf(ok),
    })),
    marks,
  });
  return [requests, writes];
}

/** Returns a mark for every step that acts, and for the first reaction of each kind before the next one. */
function marksOf({ steps, timeline }: RunResult, secondsAt: (atMs: number) => number): Mark[] {
  const acting = actingSteps(steps);
  const reactions = acting.flatMap(({ atMs }, i) => {
    const untilMs = acting[i + 1]?.atMs ?? Infinity;
    // A fault with `for` is healed at the instant at which the next step begins.
    const events = timeline.filter((each) => each.atMs > atMs && each.atMs <= untilMs);
    return marked.flatMap((name) => events.find(({ event }) => event === name) ?? []);
  });
  return [
    ...acting.map(({ atMs, text }) => ({ x: secondsAt(atMs), label: text, isStep: true })),
    ...reactions.map(({ atMs, event }) => ({ x: secondsAt(atMs), label: event, isStep: false })),
  ];
}
