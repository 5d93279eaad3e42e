/** People read the words that they typed for a scheduler, while programs get its released name. */
import type { BenchReport } from "./types.ts";

export function labelOf({ schedulers }: Pick<BenchReport, "schedulers">, name: string): string {
  return schedulers.find((each) => each.name === name)?.label ?? name;
}

/** Returns a copy of the report for display, in which each scheduler is called by its label. */
export function withLabels(report: BenchReport): BenchReport {
  function labelled<T extends { readonly scheduler: string }>(row: T): T {
    return { ...row, scheduler: labelOf(report, row.scheduler) };
  }
  return {
    ...report,
    runs: report.runs.map(labelled),
    sustained: report.sustained.map(labelled),
    summaries: report.summaries.map(labelled),
    comparisons: report.comparisons.map((each) => ({ ...labelled(each), baseline: labelOf(report, each.baseline) })),
  };
}
