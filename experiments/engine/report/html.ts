import { assumptionsHtml } from "../../report/assumptions.ts";
import { escapeHtml, htmlPage, htmlTable } from "../../report/page.ts";
import { htmlPlot, type Mark } from "../../report/plot.ts";
import { simulationNotes, virtualNote } from "../analysis/notes.ts";
import { actingSteps } from "../analysis/outages.ts";
import type { ExperimentReport } from "../analysis/report.ts";
import type { RunResult, TrafficResult } from "../analysis/run_result.ts";
import type { EventName } from "../recording/rows.ts";
import { answerOf } from "./answer.ts";
import { clientOutputs, logsHtml, lostWritesTable } from "./clients.ts";
import { failoverPlot } from "./failover_plot.ts";
import { gridOf, hasGrid } from "./grid.ts";
import { anchorOf, gridHtml, probeOutageTable } from "./grid_html.ts";
import { historySections } from "./history.ts";
import * as tables from "./tables.ts";

/** The reactions that a plot marks besides the steps, each at its first occurrence after a step. */
const marked: readonly EventName[] = [
  "NotReady",
  "evicted",
  "leader elected",
  "disconnected",
  "healed",
  "server changed",
  "two writers",
  "one writer",
];

const verdictClasses = { green: "good", red: "bad", inconclusive: "unsure", "no expectations": "" } as const;
const findingClasses = { ok: "good", FAILED: "bad", unsure: "unsure", caveat: "unsure" } as const;

/** The page opens with the verdict, the answer and one picture: the grid of several cases, or else the worst run's plot. */
export function experimentHtml(report: ExperimentReport): string {
  const grid = hasGrid(report) ? gridOf(report) : [];
  const isScenario = report.runs.some((run) => run.case !== undefined);
  const runs = grid.length > 0 ? grid.flatMap(({ run }) => run ?? []) : tables.worstRuns(report);
  const plots = new Map(runs.map((run) => [run, plotsOf(run)]));
  const [worst] = grid.filter(({ isWorst }) => !isWorst).length > 1
    ? []
    : tables.worstFirst(runs).filter((run) => plots.get(run)?.length);
  const opening = worst === undefined ? [] : plots.get(worst)?.splice(0, 1) ?? [];
  const parts = [
    `<h1>${escapeHtml(report.file)}: <span class="${verdictClasses[report.verdict]}">${report.verdict}</span></h1>`,
    paragraph(answerOf(report)),
    ...worst === undefined ? [] : [`<div id="${anchorOf(worst)}">`, ...opening, "</div>"],
    ...worst !== undefined && report.runs.length > 1
      ? [`<small>The plot is of ${escapeHtml(tables.runTitle(worst))}.</small>`]
      : [],
    ...grid.length > 0 ? [gridHtml(grid, report)] : [],
    paragraph(tables.verdictReason(report)),
    ...tables.findingsOf(report).map(([label, words]) => paragraph(`${label}: ${words}`, findingClasses[label])),
    ...report.clock === "virtual"
      ? [paragraph([virtualNote, ...simulationNotes(report.runs.map(({ setup }) => setup))].join(" "))]
      : [],
    ...isScenario ? [] : figuresHtml(report),
    ...historySections(report).filter((each) => grid.length === 0 || "drawing" in each).flatMap((each) => [
      `<h2>${escapeHtml(each.title)}</h2>`,
      "table" in each ? htmlTable(each.table, "words") : `<pre>${escapeHtml(each.drawing)}</pre>`,
    ]),
    ...tables.otherNotes(report).map((note) => paragraph(note)),
    ...runs.flatMap((run) =>
      runHtml(run, plots.get(run) ?? [], { isWorst: report.repeat > 1 && grid.length === 0, hasAnchor: run !== worst })
    ),
    ...assumptionsHtml(report.assumptions),
    "<h2>What was run</h2>",
    paragraph(tables.provenanceText(report)),
    `<pre>${escapeHtml(report.source)}</pre>`,
  ];
  return htmlPage(report.file, parts.join("\n"));
}

function paragraph(words: string, kind = ""): string {
  return `<p class="${kind}">${escapeHtml(words)}</p>`;
}

function figuresHtml(report: ExperimentReport): string[] {
  const traffic = tables.trafficTable(report.variants);
  const lostWrites = lostWritesTable(report);
  return [
    ...traffic.length > 1 ? [htmlTable(traffic), paragraph(tables.windowText(report))] : [],
    ...lostWrites === undefined ? [] : ["<h2>Acknowledged writes</h2>", htmlTable(lostWrites, "words")],
    ...report.comparisons.length > 0
      ? ["<h2>Differences</h2>", htmlTable(tables.comparisonTable(report.comparisons))]
      : [],
  ];
}

function runHtml(
  run: RunResult,
  plots: readonly string[],
  { isWorst, hasAnchor }: { readonly isWorst: boolean; readonly hasAnchor: boolean },
): string[] {
  const outages = run.availability === undefined ? tables.outageTable(run) : probeOutageTable(run);
  return [
    `<h2${hasAnchor ? ` id="${anchorOf(run)}"` : ""}>Timeline of ${escapeHtml(tables.runTitle(run))}${
      isWorst ? ", the worst" : ""
    }</h2>`,
    ...plots,
    `<p><small>${escapeHtml(tables.setupText(run.setup))}</small></p>`,
    ...outages.length > 1 ? [htmlTable(outages, run.availability === undefined ? "numbers" : "words outages")] : [],
    htmlTable(tables.timelineTable(run.timeline), "words timeline"),
    ...clientOutputs(run).map(({ title, lines }) =>
      `<h2>${escapeHtml(title)}</h2><pre>${escapeHtml(lines.join("\n"))}</pre>`
    ),
    ...logsHtml(run),
  ];
}

/** All traffic to the API and the store shares one plot. The plots of other traffic follow it, the worst first. */
function plotsOf(run: RunResult): string[] {
  const zeroMs = tables.zeroOf(run.timeline);
  const secondsAt = (atMs: number) => (atMs - zeroMs) / 1_000;
  const marks = marksOf(run, secondsAt);
  const measured = run.traffic.filter(({ requests }) => requests > 0);
  return [
    ...measured.some(({ dots }) => dots) ? [failoverPlot(run, marks, secondsAt)] : [],
    ...measured.filter(({ dots }) => !dots).sort((a, b) => b.outageSumMs - a.outageSumMs)
      .flatMap((each) => trafficPlots(each, marks, secondsAt)),
  ];
}

function trafficPlots(
  { name, buckets: { bucketMs, ok, failed, lost = [], servers = [] } }: TrafficResult,
  marks: readonly Mark[],
  secondsAt: (atMs: number) => number,
): string[] {
  const ratesOf = (counts: readonly number[]) => {
    // The last count is repeated, so that its bucket has a right edge.
    const closed = [...counts, ...counts.slice(-1)];
    return closed.map((count, i) => [secondsAt(i * bucketMs), count * 1_000 / bucketMs] as const);
  };
  const hasLost = lost.some((count) => count > 0);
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
