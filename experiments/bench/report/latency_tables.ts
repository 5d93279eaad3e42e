/** The tables of a report on latency. */
import type { Table } from "../../report/text.ts";
import { longestPartOf, meanPodsPerSecond, type Point } from "./latency_answer.ts";
import { decideSteps, pathParts } from "./latency_types.ts";
import { bottleneckWords, rateNumber } from "./overload_text.ts";
import { durationText, valueText } from "./tables.ts";
import type { BenchSummary } from "./types.ts";

/** Returns the rows of the path's means, with the steps of `decide` below it, or none if no scheduler has a path. */
function pathRows(summaries: readonly BenchSummary[]): Table {
  const row = (name: string, of: (summary: BenchSummary) => number | undefined) => [
    name,
    ...summaries.map((each) => valueText(of(each), "ms")),
  ];
  const steps = decideSteps.filter((step) => summaries.some(({ decideMs }) => decideMs?.[step]))
    .map((step) => row(`    ${step}`, ({ decideMs }) => decideMs?.[step]));
  return summaries.every(({ pathMs }) => pathMs === null) ? [] : pathParts.flatMap((part) => [
    row(`  ${part}`, ({ pathMs }) => pathMs?.[part].mean),
    ...part === "decide" ? steps : [],
  ]);
}

/** Returns the path with its percentiles, or null if no scheduler has one. */
export function pathTable(summaries: readonly BenchSummary[]): Table | null {
  const means = pathRows(summaries);
  const tails = pathParts.map((part) => [
    `${part}, p50 and p99`,
    ...summaries.map(({ pathMs }) => pathMs ? [pathMs[part].p50, pathMs[part].p99].map(durationText).join(", ") : "-"),
  ]);
  return means.length === 0 ? null : [["mean", ...summaries.map(({ scheduler }) => scheduler)], ...means, ...tails];
}

/** The page also has the figures of nodes and resources. */
const shownFigures = /^pods\b|CPU a pod$|^(admission|pod creation|binding), mean$/;

/** Returns a row for each figure of latency, and a column for each scheduler. */
export function latencyTable(summaries: readonly BenchSummary[]): Table {
  const row = (name: string, text: (summary: BenchSummary) => string) => [name, ...summaries.map(text)];
  const figures = (summaries[0]?.figures ?? []).flatMap(({ name, unit }, i) =>
    shownFigures.test(name) ? [row(name, ({ figures }) => valueText(figures[i]?.value, unit))] : []
  );
  const waits = (["p50", "p99", "max", "mean"] as const)
    .map((at) => row(`created to bound, ${at}`, ({ waitMs }) => valueText(waitMs[at], "ms")));
  return [row("", ({ scheduler }) => scheduler), ...waits, ...pathRows(summaries), ...figures];
}

function outcomeOf({ hasFailed, runs, summary }: Point, sloMs: number | undefined): string {
  if (hasFailed) return "failed";
  const bottlenecks = new Set(runs.flatMap(({ overload }) => overload ? bottleneckWords[overload.bottleneck] : []));
  if (bottlenecks.size > 0) return `fell behind: ${[...bottlenecks].join(", ")}`;
  return sloMs !== undefined && (summary?.latencyMs?.p99 ?? 0) > sloMs ? `p99 over ${durationText(sloMs)}` : "kept up";
}

/** Returns a row for each point of a curve. */
export function pointTable(points: readonly Point[], sloMs: number | undefined): Table {
  const rows = points.map((point) => {
    const { scheduler, nodes, rate, summary } = point;
    const bound = meanPodsPerSecond(point);
    return [
      scheduler,
      `${nodes}`,
      rate === null ? "-" : rateNumber(rate),
      Number.isNaN(bound) ? "-" : rateNumber(bound),
      ...(["p50", "p99"] as const).map((at) => valueText(summary?.latencyMs?.[at], "ms")),
      summary?.pathMs ? longestPartOf(summary.pathMs) : "-",
      rate === null && !point.hasFailed ? "-" : outcomeOf(point, sloMs),
    ];
  });
  return [["scheduler", "nodes", "offered/s", "bound/s", "p50", "p99", "longest part", "result"], ...rows];
}
