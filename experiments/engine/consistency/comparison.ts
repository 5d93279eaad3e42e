import { alignColumns } from "../../../base/text_table.ts";
import type { Percentiles } from "../common/statistics.ts";
import type { Report } from "./analysis.ts";
import { failoverGapLabel, formatMs } from "./report_text.ts";

/** The JSON of one experiment on several subjects. */
export interface Comparison {
  readonly reports: readonly Report[];
  readonly green: boolean;
}

/** Combines reports. The result is green if the first report, Sauropod's, is green. */
export function compareReports(reports: readonly Report[]): Comparison {
  return { reports, green: reports[0]?.green ?? false };
}

export interface ComparisonRow {
  readonly what: string;
  readonly cells: readonly string[];
}

export function comparisonRows({ reports }: Comparison): ComparisonRow[] {
  const row = (what: string, cell: (report: Report) => string): ComparisonRow => ({ what, cells: reports.map(cell) });
  const spread = (what: string, of: (report: Report) => Percentiles) =>
    row(`${what}, p50 / p99 / max ms`, (report) => {
      const { p50, p99, max } = of(report);
      return `${formatMs(p50)} / ${formatMs(p99)} / ${formatMs(max)}`;
    });
  const first = reports[0];
  return [
    row("timers", (report) => report.timers),
    spread(
      first === undefined ? "fault -> next acknowledged write" : failoverGapLabel(first),
      (report) => report.gapMs,
    ),
    spread("longest pause between two acks", (report) => report.unavailableMs),
    spread("fault -> new leader seen", (report) => report.newLeaderMs),
    spread("fault -> all watches resumed", (report) => report.watchesResumedMs),
    ...(["before", "during", "after"] as const).flatMap((phase) => [
      spread(`write, ${phase}`, (report) => report.latencyMs[phase].writes),
      spread(`read, ${phase}`, (report) => report.latencyMs[phase].reads),
    ]),
    row("acknowledged writes / unknown", (report) => `${report.acknowledgedWrites} / ${report.unknownOutcomes}`),
    row("lost acknowledged writes", (report) => `${report.lostAcknowledgedWrites}`),
    row(
      "watch gaps + duplicates + disorder",
      ({ watches }) => `${watches.gaps + watches.duplicates + watches.disorders}`,
    ),
    row("history", (report) => report.linearizable.verdict),
  ];
}

export function comparisonText(comparison: Comparison): string {
  const rows = [{ what: "", cells: comparison.reports.map((report) => report.subject) }, ...comparisonRows(comparison)];
  return ["", ...alignColumns(rows.map(({ what, cells }) => [what, ...cells]))].join("\n");
}
