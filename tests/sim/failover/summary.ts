import type { FailoverReport } from "./run.ts";

export interface FailoverSummary {
  /** For each judge that has run, what it judged; and then the faults. */
  readonly lines: readonly string[];
  /** The checks that had nothing to judge in any seed, and so have not passed. */
  readonly unjudged: readonly string[];
}

export function summarize(reports: readonly Pick<FailoverReport, "judge" | "judged" | "faults">[]): FailoverSummary {
  const lines: string[] = [];
  const unjudged: string[] = [];
  for (const [judge, own] of Map.groupBy(reports, (report) => report.judge)) {
    const totals = sum(own.map(({ judged }) => judged));
    const idle = own.filter(({ judged }) => Object.values(judged).every((count) => count === 0)).length;
    lines.push(`${judge}: ${own.length} seeds, ${idle} with nothing to judge: ${describe(totals)}`);
    for (const [kind, count] of totals) if (count === 0) unjudged.push(`${judge}: no ${kind} were judged`);
  }
  if (reports.length === 0) unjudged.push("no seed was judged to its end");
  return { lines: [...lines, `faults: ${describe(sum(reports.map(({ faults }) => faults)))}`], unjudged };
}

function sum(counts: readonly Readonly<Record<string, number>>[]): Map<string, number> {
  const totals = new Map<string, number>();
  for (const [kind, count] of counts.flatMap(Object.entries)) totals.set(kind, (totals.get(kind) ?? 0) + count);
  return totals;
}

function describe(totals: ReadonlyMap<string, number>): string {
  return [...totals].map(([kind, count]) => `${count} ${kind}`).join(", ");
}
