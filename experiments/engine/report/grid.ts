/** The grid of a report on the probes of a control plane: a row for each variant, and a column for each probe. */
import { timeText } from "../../report/text.ts";
import { type ProbeAvailability, type ProbeOutage, unexplainedMsOf } from "../analysis/availability.ts";
import { harmText, isHarmed } from "../analysis/harm.ts";
import type { ExperimentReport } from "../analysis/report.ts";
import type { RunResult } from "../analysis/run_result.ts";
import { openOnChecks } from "../analysis/touched_figures.ts";
import { resolutionOf } from "../clients/probe_paces.ts";
import { twoWritersClause } from "./grid_controller.ts";
import { type ByProbe, byProbe, controlPlaneProbes, type ProbeName, probeNamesIn } from "../clients/probes.ts";

export interface GridCell {
  /** The median of the runs' `downMs`, which is the higher one of an even number, and their least and greatest. */
  readonly downMs: number;
  readonly rangeMs: readonly [least: number, most: number];
  /** The share of the operations that failed during the outages of that run. */
  readonly share: number;
  readonly hasRecovered: boolean;
}

export interface GridRow {
  readonly variant: string;
  /** The variant, or for the second row of a case only the system. */
  readonly label: string;
  /** The run that stands for the row: one with a problem, or else the median one. */
  readonly run: RunResult | undefined;
  /** It is null if no run measured anything. */
  readonly cells: ByProbe<GridCell> | null;
  /** Whether it is about Kubernetes, beside the same case on Sauropod. */
  readonly isPeer: boolean;
  /** Whether it only adds the longest times to the row above, which has the checks. */
  readonly isWorst?: true;
  readonly checks: "ok" | "FAILED" | "harmed" | "unsure";
}

export function hasGrid({ runs }: Pick<ExperimentReport, "runs">): boolean {
  return runs.some((run) => run.availability !== undefined || run.case !== undefined);
}

export function columnsOf(runs: readonly RunResult[]): ProbeName[] {
  return probeNamesIn(runs.map(({ availability }) => availability));
}

export function gridOf(report: ExperimentReport): GridRow[] {
  const { runs, expectations, interrupted } = report;
  const hasSauropod = runs.some(({ setup }) => setup.system !== "kubernetes");
  return [...Map.groupBy(runs, ({ variant }) => variant)].flatMap(([variant, own]) => {
    const withFigures = own.filter(hasFigures);
    // The run that an interruption cut short must not stand for those that were completed.
    const completed = interrupted ? withFigures.filter(({ stoppedBy }) => stoppedBy === undefined) : [];
    const measured = completed.length > 0 ? completed : withFigures;
    const totalOf = ({ availability }: RunResult) =>
      Object.values(availability ?? {}).reduce((sum, { downMs }) => sum + downMs, 0);
    const sorted = measured.toSorted((a, b) => totalOf(a) - totalOf(b));
    const median = sorted[measured.length >> 1];
    const hasProblems = ({ problems }: RunResult) => problems.length > 0;
    const troubled = (completed.length > 0 ? completed : own).find(hasProblems);
    const harmed = own.find(({ bystanders }) => bystanders !== undefined && isHarmed(bystanders));
    const verdicts = expectations.filter((each) => each.variant === variant).map(({ verdict }) => verdict);
    const isFailed = own.some(hasProblems) || verdicts.includes("red");
    const isUnsure = own.some((run) => openOnChecks(run, report).length > 0) || verdicts.includes("inconclusive");
    const cellOf = (probe: ProbeName) => summaryOf(measured.flatMap(({ availability }) => availability?.[probe] ?? []));
    const failure = own[0]?.case;
    const isPeer = failure !== undefined && hasSauropod && own[0]?.setup.system === "kubernetes";
    const row: GridRow = {
      variant,
      label: isPeer ? peerLabel : failure === undefined ? variant || "this run" : `${failure.target} ${failure.fault}`,
      run: troubled ?? harmed ?? median,
      cells: measured.length === 0 ? null : byProbe(cellOf, columnsOf(measured)),
      isPeer,
      checks: isFailed ? "FAILED" : harmed !== undefined ? "harmed" : isUnsure ? "unsure" : "ok",
    };
    return [row, ...worstRow(row, sorted)];
  });
}

/** A run that was stopped before a fault, or during one, has not measured what that costs. */
function hasFigures({ availability, stoppedBy, endsBroken, timeline }: RunResult): boolean {
  if (availability === undefined) return false;
  return stoppedBy === undefined || !endsBroken && timeline.some(({ event }) => event === "fault");
}

/** Returns a second row if a median hides a run that was down for longer, by more than the resolution or at all. */
function worstRow(row: GridRow, runs: readonly RunResult[]): GridRow[] {
  const longestOf = (probe: ProbeName) =>
    runs.flatMap(({ availability }) => availability?.[probe] ?? []).sort((a, b) => b.downMs - a.downMs).slice(0, 1);
  const isHidden = columnsOf(runs).some((probe) => {
    const medianMs = row.cells?.[probe]?.downMs ?? 0;
    return longestOf(probe).some((each) => each.downMs > (medianMs === 0 ? 0 : medianMs + resolutionOf(each)));
  });
  if (!isHidden) return [];
  const label = `${row.isPeer ? "  " : ""}  the longest of ${runs.length}`;
  const run = runs.at(-1) === row.run ? undefined : runs.at(-1);
  return [{
    ...row,
    label,
    run,
    isWorst: true,
    cells: byProbe((probe) => summaryOf(longestOf(probe)), columnsOf(runs)),
  }];
}

const peerLabel = "  on Kubernetes";

function summaryOf(results: readonly ProbeAvailability[]): GridCell {
  const sorted = results.toSorted((a, b) => a.downMs - b.downMs);
  // A mean of two runs could be unlike either, since many cells have two distinct outcomes.
  const { downMs = 0, outages = [] } = sorted[sorted.length >> 1] ?? {};
  const sumOf = (weight: (outage: ProbeOutage) => number) =>
    outages.reduce((sum, each) => sum + weight(each) * (each.toMs - each.fromMs), 0);
  return {
    downMs,
    rangeMs: [sorted[0]?.downMs ?? 0, sorted.at(-1)?.downMs ?? 0],
    share: sumOf(({ share }) => share) / (sumOf(() => 1) || 1),
    hasRecovered: results.every(({ hasRecovered }) => hasRecovered),
  };
}

/** An outage in which fewer operations failed is a partial one. */
const totalShare = 0.95;

export function isPartial(share: number): boolean {
  return share < totalShare;
}

export function cellText({ downMs, share, hasRecovered }: GridCell): string {
  if (downMs === 0 && hasRecovered) return "0";
  return `${hasRecovered ? "" : ">"}${timeText(downMs)}${isPartial(share) ? ` ${Math.round(100 * share)}%` : ""}`;
}

/** Returns the sentences that say how to read the grid. */
export function gridLegend({ runs, repeat, interrupted }: ExperimentReport): string {
  const median = repeat === 1 ? "" : `, as the median of ${interrupted ? "the completed" : repeat} runs`;
  const resolutions = (probe: ProbeName) =>
    [
      ...new Set(
        runs.flatMap(({ availability }) => availability?.[probe] ? timeText(resolutionOf(availability[probe])) : []),
      ),
    ].join(" or ");
  // Probes with the same pace share a clause, and those of the first clause are not named.
  const shown = controlPlaneProbes.filter(({ name }) => resolutions(name) !== "");
  const clauses = [...Map.groupBy(shown, ({ pace }) => pace).values()].flatMap((own, i) =>
    own.slice(0, 1).map(({ name }) =>
      resolutions(name) + (i === 0 ? "" : ` for ${own.map(({ name }) => name).join(" and ")}`)
    )
  );
  return `A cell is the time for which a probe was down${median}. ` +
    "A percentage marks a partial outage, and is the share of operations that failed or were late. " +
    (runs.some(({ availability }) => availability) ? `The resolution is ${clauses.join(", and ")}.` : "");
}

/** The outages of one run that have the same reason. */
export interface ExplainedOutages {
  readonly variant: string;
  readonly seed: number;
  readonly probes: readonly ProbeName[];
  readonly longestMs: number;
  readonly reason: string;
}

export function reasonText({ reason }: ProbeOutage, hasEnded: boolean): string {
  return reason ?? (hasEnded ? "no event of the run explains its end" : "it had not ended when the run did");
}

/** Returns the outages of each row's run by their reasons, the longest first. */
export function explainedOutages(rows: readonly GridRow[]): ExplainedOutages[] {
  return rows.flatMap(({ variant, run }) => {
    const all = probeNamesIn([run?.availability]).flatMap((probe) => {
      const { outages = [], hasRecovered = true } = run?.availability?.[probe] ?? {};
      return outages.map((outage, i) => ({
        probe,
        lengthMs: outage.toMs - outage.fromMs,
        reason: reasonText(outage, hasRecovered || i < outages.length - 1),
      }));
    });
    return [...Map.groupBy(all, ({ reason }) => reason)].map(([reason, own]) => ({
      variant,
      seed: run?.seed ?? 0,
      probes: [...new Set(own.map(({ probe }) => probe))],
      longestMs: own.reduce((longest, { lengthMs }) => Math.max(longest, lengthMs), 0),
      reason,
    }));
  }).sort((a, b) => b.longestMs - a.longestMs);
}

/** Less time without a cause does not change what a grid says. */
const noiseMs = 1_000;

/** Returns a clause that warns of figures which the machine has inflated, or "". */
export function noiseText({ runs }: ExperimentReport): string {
  const live = runs.filter(({ setup }) => setup.system === "live");
  const noisy = live.filter(({ availability }) => unexplainedMsOf(availability) >= noiseMs);
  if (noisy.length === 0) return "";
  return `the figures of ${noisy.length} of ${live.length} runs include outages that no fault explains, as on a busy machine, but `;
}

/** Returns the answer of a report whose checks have passed: the costliest cell. */
export function costliestText(rows: readonly GridRow[], runs: readonly RunResult[] = []): string {
  const own = rows.filter(({ isPeer }) => !isPeer);
  const cases = own.filter(({ isWorst }) => !isWorst);
  const withQuorum = cases.filter(({ run }) => run?.lostQuorum !== true);
  const compared = withQuorum.length > 0 ? withQuorum : cases;
  const [worst] = compared.flatMap(({ label, variant }) =>
    own.filter((row) => row.variant === variant).flatMap(({ cells, isWorst }) =>
      Object.entries(cells ?? {}).map(([probe, cell]) => ({ label, probe, isWorst, ...cell }))
    )
  ).sort((a, b) => b.downMs - a.downMs);
  const harm = cases.flatMap(({ run }) => run?.bystanders && isHarmed(run.bystanders) ? [run.bystanders] : []);
  const checks = twoWritersClause(runs) +
    (harm[0] === undefined
      ? "no write was lost, and no bystander was seen to be harmed"
      : `no write was lost, but the loss of the quorum left ${harmText(harm[0])}`);
  const among = compared.length < cases.length ? " that leaves a quorum" : "";
  const where = own.length < rows.length ? " on Sauropod" : "";
  if (worst === undefined || worst.downMs === 0) return `no probe had an outage${where} in any case${among}; ${checks}`;
  const bound = !worst.hasRecovered ? "over " : worst.isWorst ? "up to " : "";
  const cost = `the probe ${worst.probe} was ${isPartial(worst.share) ? "partly " : ""}down for ${bound}${
    timeText(worst.downMs)
  }${where}`;
  return cases.length === 1
    ? `${cost}; ${checks}`
    : `the costliest case${among} is ${worst.label}, in which ${cost}; ${checks}`;
}
