import { htmlPage, htmlTable } from "../common/page.ts";
import { escapeHtml } from "../common/plot.ts";
import { type Percentiles, supportedOnly } from "../common/statistics.ts";
import type { Recording, Report } from "./analysis.ts";
import { type Comparison, comparisonRows } from "./comparison.ts";
import { distributionPlot, historyPlot, latencyPlot, percentilePlot, timelinePlot } from "./report_plots.ts";
import { failoverGapLabel, failoverGapMs, formatMs, medianRun } from "./report_text.ts";

/** Renders a report as one self-contained HTML page without scripts, in light and dark themes. */
export function reportHtml(report: Report, recording: Recording, comparison: Comparison | null): string {
  const { linearizable, load } = report;
  const headline = `${escapeHtml(report.scenario)} on ${escapeHtml(report.subject)}, ${report.kills} times`;
  const colour = report.green ? "good" : "bad";
  const failing = linearizable.failing;
  const errors = Object.entries(report.errors).map(([error, count]) => `${error} ×${count}`).join(", ") || "none";
  const gaps = Object.entries(supportedOnly(report.gapMs)).filter(([name, ms]) => name !== "count" && ms !== null);
  return htmlPage(
    `${report.scenario}: ${report.conclusion}`,
    `<h1>${headline}: <span class="${colour}">${conclusionMark[report.conclusion]} ${report.conclusion}</span></h1>
<p>${escapeHtml(failoverGapLabel(report))}: ${
      gaps.map(([name, ms]) => `${name} <b>${formatMs(ms)} ms</b>`).join(", ")
    }. ${load.operations} operations at ${load.operationsPerSecond}/s, timers ${
      escapeHtml(report.timers)
    }, ${report.cores} cores, seed ${report.seed}.</p>
${verdictList(report)}
${
      failing === null
        ? ""
        : `<h2>The shortest part that no order explains, whatever came before it</h2><figure>${historyPlot(failing)}
<figcaption>Key ${
          escapeHtml(failing[0]?.key ?? "")
        }. A bar is an operation from its call to its answer; dashed: never answered,
so it may have happened at any later time, or never.</figcaption></figure><pre>${
          escapeHtml(linearizable.counterexample ?? "")
        }</pre>`
    }
${medianRunSection(report, recording)}
<h2>${escapeHtml(failoverGapLabel(report))}: share of the ${report.kills} runs that were back after so many ms</h2>
${distributionPlot(report.runs.flatMap((each) => failoverGapMs(each) ?? []))}
${comparison === null ? "" : comparisonTable(comparison)}
<h2>Latency of acknowledged writes, by percentile</h2>
${percentilePlot(recording)}
<h2>In numbers, ms</h2>
${latencyTable(report)}
<p><small>Each operation is timed from the moment it was due, so that a stalled server or generator cannot hide its own
delay (coordinated omission). Unknown outcomes: ${report.unknownOutcomes}. Shed: ${load.shed}. Errors: ${
      escapeHtml(errors)
    }.</small></p>`,
  );
}

const conclusionMark = { green: "✔", red: "✖", undecided: "?" } as const;

function verdictList(report: Report): string {
  const { linearizable, watches } = report;
  const verdicts: [string, boolean][] = [
    [
      `${linearizable.verdict}: ${linearizable.operations} operations, checked in ${linearizable.checkMs} ms` +
      (linearizable.verdict === "undecided" ? "; the checker gave up, nothing is proven either way" : ""),
      linearizable.verdict === "linearizable",
    ],
    [
      `${report.lostAcknowledgedWrites} of ${report.acknowledgedWrites} acknowledged writes lost`,
      report.lostAcknowledgedWrites === 0,
    ],
    [
      `${watches.watchers} watchers, ${watches.events} events: ${watches.gaps} gaps, ${watches.duplicates} duplicates, ${watches.disorders} out of order`,
      watches.gaps + watches.duplicates + watches.disorders === 0,
    ],
  ];
  const items = verdicts.map(([words, good]) =>
    `<li class="${good ? "good" : "bad"}">${good ? "✔" : "✖"} ${escapeHtml(words)}</li>`
  );
  return `<ul>${items.join("")}</ul>`;
}

function medianRunSection(report: Report, recording: Recording): string {
  const run = medianRun(report);
  const fault = recording.faults[report.runs.findIndex((each) => each === run)];
  if (run === undefined || fault === undefined) return "";
  return `<h2>The median run: ${escapeHtml(run.target)} was hit</h2>
<figure>${
    latencyPlot(recording, fault.at, run)
  }<figcaption>Latency of each operation by when it was due, ms after the fault:
writes green, reads blue, refused grey, without an answer red.</figcaption></figure>
<h2>Its timeline</h2><figure>${
    timelinePlot(run)
  }<figcaption>What the members did is from their own logs.</figcaption></figure>`;
}

function latencyTable(report: Report): string {
  function row(name: string, all: Percentiles): string[] {
    const { count, p50, p90, p99, max } = supportedOnly(all);
    return [name, ...[p50, p90, p99, max].map(formatMs), String(count)];
  }
  const rows = (["before", "during", "after"] as const).flatMap((phase) => {
    const { writes, reads, probes } = report.latencyMs[phase];
    return [
      row(`write, ${phase}`, writes),
      row(`read, ${phase}`, reads),
      ...(probes.count > 0 ? [row(`probe, ${phase}`, probes)] : []),
    ];
  });
  const more = [
    row(failoverGapLabel(report), report.gapMs),
    row("longest pause between two acks", report.unavailableMs),
    row("fault → new leader seen", report.newLeaderMs),
    row("fault → all watches resumed", report.watchesResumedMs),
  ];
  return htmlTable([["", "p50", "p90", "p99", "max", "samples"], ...more, ...rows]);
}

function comparisonTable(comparison: Comparison): string {
  const head = ["", ...comparison.reports.map((each) => each.subject)];
  const rows = comparisonRows(comparison).map(({ what, cells }) => [what, ...cells]);
  return `<h2>The same experiment on each</h2>${htmlTable([head, ...rows])}`;
}
