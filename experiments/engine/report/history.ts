/** The sections of a report on traffic to the API or the store: failover times, checks, and counterexamples. */
import { type Percentiles, percentiles, supportedOnly } from "../../report/statistics.ts";
import { type Table, timeText } from "../../report/text.ts";
import type { FaultTimeline } from "../analysis/failover.ts";
import type { ExperimentReport } from "../analysis/report.ts";
import type { RunResult, TrafficResult } from "../analysis/run_result.ts";
import type { WindowChecks } from "../checkers/window_checks.ts";
import { runTitle } from "./tables.ts";

/** A section has a table, or else a drawing whose spaces must be kept. */
export type Section = { readonly title: string } & ({ readonly table: Table } | { readonly drawing: string });

export function historySections({ runs }: Pick<ExperimentReport, "runs">): Section[] {
  const measured = runs.flatMap((run) => run.traffic.map((traffic) => ({ run, traffic })));
  const groups = Map.groupBy(measured, ({ run, traffic }) => [traffic.name, run.variant].filter(Boolean).join(", "));
  return [
    ...[...groups].flatMap(([name, own]) => failoverSections(name, own.map(({ traffic }) => traffic))),
    ...measured.flatMap(({ run, traffic }) => checkSections(run, traffic)),
    ...runs.flatMap((run) => counterexampleSections(run, run.registers?.counterexample)),
  ];
}

/** @param results one traffic's result in each run of a variant */
function failoverSections(name: string, results: readonly TrafficResult[]): Section[] {
  const failovers = results.flatMap(({ failover }) => failover ?? []);
  const faults = failovers.flatMap((each) => each.faults);
  const [first] = failovers;
  if (first === undefined || faults.length === 0) return [];
  const gapOf = (fault: FaultTimeline) => first.isProbed ? fault.firstProbeMs : fault.firstAckMs;
  const figures: (readonly [string, Percentiles])[] = [
    [`fault to the next ${first.isProbed ? "finished probe" : "acknowledged write"}`, percentiles(faults.map(gapOf))],
    ["longest wait for an acknowledged write", percentiles(faults.map((each) => each.unavailableMs))],
    ["fault to a new leader", percentiles(faults.map((each) => each.newLeaderMs))],
    ["fault until all watches have resumed", percentiles(faults.map((each) => each.watchesResumedMs))],
  ];
  // The percentiles of several runs cannot be combined, so only a single run has these rows.
  const phases = { before: "before the first fault", during: "in the second after a fault", after: "at other times" };
  for (const phase of failovers.length === 1 ? ["before", "during", "after"] as const : []) {
    for (const [what, latency] of Object.entries(first.latencyMs[phase])) {
      figures.push([`latency of ${what} ${phases[phase]}`, latency]);
    }
  }
  const rows = figures.filter(([, { count }]) => count > 0).map(([what, all]) => {
    const { p90, p99 } = supportedOnly(all);
    return [what, ...[all.p50, p90, p99, all.max].map((ms) => ms === null ? "-" : timeText(ms)), `${all.count}`];
  });
  const sorted = faults.toSorted((a, b) => (gapOf(a) ?? Infinity) - (gapOf(b) ?? Infinity));
  const median = sorted[(sorted.length - 1) >> 1];
  return [
    { title: `Failover of ${name}`, table: [["figure", "p50", "p90", "p99", "max", "samples"], ...rows] },
    ...median?.notes.length ? [{ title: `The median failover, of ${median.target}`, table: faultTable(median) }] : [],
  ];
}

function faultTable(fault: FaultTimeline): Table {
  const events: (readonly [string, number | null])[] = [
    ["the last write before the pause is acknowledged", fault.lastAckMs],
    ...fault.notes.map(({ member, what, atMs }) => [`${member} ${what}`, atMs] as const),
    ["the first operation that fails or is late is due", fault.firstTroubleMs],
    [`${fault.newLeader} is seen to lead`, fault.newLeaderMs],
    ["the first write is acknowledged", fault.firstAckMs],
    ["all watches have resumed", fault.watchesResumedMs],
    ["the first probe has finished", fault.firstProbeMs],
  ];
  const rows = events.flatMap(([what, atMs]) => atMs === null ? [] : [{ what, atMs }]).sort((a, b) => a.atMs - b.atMs);
  return [["after the fault", "event"], ...rows.map(({ what, atMs }) => [timeText(atMs), what])];
}

function counterexampleSections(run: RunResult, drawing: string | null = null): Section[] {
  const title = `The shortest part of the history of ${runTitle(run)} that no order explains, whatever came before it`;
  return drawing === null ? [] : [{ title, drawing }];
}

function checkSections(run: RunResult, { name, history, windows }: TrafficResult): Section[] {
  return [
    ...windows === undefined
      ? []
      : [{ title: `Checks of ${name} in ${runTitle(run)}`, table: windowTable(windows, run) }],
    ...counterexampleSections(run, (history ?? windows)?.linearizable.counterexample),
  ];
}

function windowTable(checks: WindowChecks, { nemesis }: RunResult): Table {
  const { operations, linearizable, watches, latencyMs } = checks;
  const counts = (all: object) => Object.entries(all).map(([name, count]) => `${name} ${count}`).join(", ");
  return [
    ["what", "result"],
    ...nemesis === undefined ? [] : [["faults", counts(nemesis) || "none"]],
    [
      "operations",
      `${checks.sent} sent: ${operations.acknowledgedWrites} writes acknowledged, ${operations.refused} refused, ` +
      `${operations.reads} reads, ${operations.unknown} of unknown outcome, ${operations.untried} never carried out, ` +
      `${checks.shed} shed`,
    ],
    ["latency", `p50 ${timeText(latencyMs.p50)}, p99 ${timeText(latencyMs.p99)}, max ${timeText(latencyMs.max)}`],
    ["longest pause", `${timeText(checks.longestPauseMs)} between two acknowledged writes`],
    [
      "history",
      `${linearizable.verdict}: ${linearizable.operations} operations in ${linearizable.windows} windows, of which ` +
      `${linearizable.undecidedWindows} are undecided`,
    ],
    ["lost writes", `${checks.lostAcknowledgedWrites}`],
    [
      "watches",
      `${watches.watchers} watches, ${watches.events} events, ${watches.resumes} resumed, ${watches.relists} listed ` +
      `anew, ${watches.comparedRevisions} revisions compared`,
    ],
    ["watch violations", counts(watches.violations)],
    ...watches.words.map((words) => ["violation", words]),
  ];
}

/** Returns one line on what the checks in windows have found so far. */
export function checksText({ operations, linearizable, lostAcknowledgedWrites, watches }: WindowChecks): string {
  const violations = Object.values(watches.violations).reduce((a, b) => a + b, 0);
  return `${operations.acknowledgedWrites} writes and ${operations.reads} reads answered, ${operations.unknown} unknown; ` +
    `${linearizable.windows} windows ${linearizable.verdict}, lost ${lostAcknowledgedWrites}, watch violations ` +
    `${violations} in ${watches.comparedRevisions} revisions`;
}
