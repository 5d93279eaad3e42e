/** The sentences that every form of the survey's report shares. */
import { shownWord } from "../../../base/shell.ts";
import { modelNote, virtualNote } from "../../engine/analysis/notes.ts";
import { setupText } from "../../engine/report/tables.ts";
import { placeOf, standardInput } from "../../input/portable.ts";
import { acceptanceHint, doubtText, isOpen } from "../../report/doubts.ts";
import { counted, timeText } from "../../report/text.ts";
import { causeNamed } from "../causes/mod.ts";
import type { Effect } from "../findings.ts";
import { type Finding, isFailing, type Patch, type SurveyReport } from "../survey.ts";
import type { Severity } from "../weakness.ts";
import type { ReportedImpact } from "./rows.ts";

export interface FindingGroup {
  /** Such as `error: single replica`. */
  readonly title: string;
  readonly meaning: string;
  readonly findings: readonly Finding[];
}

/** Groups the findings of one severity that are not accepted by cause, in their order. */
export function groupsOf({ findings }: SurveyReport, severity: Severity): FindingGroup[] {
  const open = findings.filter((each) => each.accepted === null && each.severity === severity);
  return [...Map.groupBy(open, ({ cause }) => `${severity}: ${cause}`)].map(([title, own]) => (
    { title, meaning: causeNamed(own[0]?.cause ?? "")?.meaning ?? "", findings: own }
  ));
}

export function inputText({ files, cluster }: SurveyReport): string {
  const nameOf = (path: string) => path === standardInput.path ? standardInput.name : path;
  return [files.map(nameOf).join(", "), nameOf(cluster ?? "")].filter((each) => each !== "").join(" on ");
}

/** Says what was surveyed. The setup's control planes are a simulation's, which says nothing about a user's cluster. */
export function headOf(report: SurveyReport): string {
  const { losses, setup, nodes, cluster } = report;
  const tried = `${inputText(report)}: ${losses} ${losses === 1 ? "loss" : "losses"}`;
  if (nodes === undefined) return setup === null || cluster !== null ? tried : `${tried} on ${setupText(setup)}`;
  const zones = new Set(nodes.flatMap(({ zone }) => zone || [])).size;
  return `${tried} on ${counted(nodes.length, "node")}${zones > 0 ? ` in ${counted(zones, "zone")}` : ""}`;
}

/** Returns the first items, and a last one that counts the others. */
export function firstOf(items: readonly string[], max: number): string[] {
  return [...items.slice(0, max), ...items.length > max ? [moreText(items.length - max)] : []];
}

export function moreText(count: number): string {
  return `and ${count} more, which -o json and report.json list`;
}

export function estimateMark({ isEstimate }: { readonly isEstimate?: true }): string {
  return isEstimate ? "~" : "";
}

export function sourceText({ file, line }: Finding): string {
  return placeOf({ file, ...line !== null && { line } });
}

/** The time of such an outage would only say when its run ended. */
function isEndless({ after, obstacle }: ReportedImpact): boolean {
  return after === 0 && obstacle !== "";
}

/** Returns the time without a ready pod, or "" if no run has timed it. */
export function downText(impact: ReportedImpact): string {
  if (isEndless(impact)) return "no pod returns";
  const { after, downMs } = impact;
  return downMs === 0 ? "" : (after === 0 ? "over " : "") + estimateMark(impact) + timeText(downMs);
}

/** Returns the outcome for a machine that is terminated and whose Node is deleted, or "" if it is unknown. */
export function terminatedText(impact: ReportedImpact): string {
  if (impact.ifTerminated === undefined) return "";
  const { after, downMs } = impact.ifTerminated;
  if (downMs === null) return "no pod returns";
  return impact.lowest === 0 && downMs > 0 ? estimateMark(impact) + timeText(downMs) : `${after} at the end`;
}

function podsText(impact: ReportedImpact): string {
  const { before, lowest, after } = impact;
  if (lowest >= before) return "all pods stayed ready";
  const time = lowest === 0 ? downText(impact) : "";
  const end = isEndless(impact)
    ? ", and no pod returns"
    : time !== ""
    ? ` for ${time}`
    : after < before
    ? `, and ${after} at the end`
    : "";
  const terminated = isEndless(impact) && impact.ifTerminated?.after === 0 ? "" : terminatedText(impact);
  return `${lowest} of ${before} pods ready${end}` +
    (terminated && ` if the machine hangs (${terminated} if it is terminated and its Node deleted)`);
}

/** Says how long a finding leaves its workload without a pod, or returns "" if that is not its damage or was not timed. */
export function downTimeText({ damage, impact }: Finding): string {
  if (damage !== "down" || impact === null || impact.lowest > 0) return "";
  const condition = impact.ifTerminated === undefined ? "" : " if its machine hangs";
  if (isEndless(impact)) return `It would stay down${condition}.`;
  return impact.downMs === 0 ? "" : `It would be down for ${downText(impact)}${condition}.`;
}

/** Returns the figure that a cause changes: the failed requests if the Service kept its pods, and else the ready pods. */
function effectText({ damage }: Finding, { impact, outage }: Effect): string {
  const mark = estimateMark(outage ?? {});
  if (outage !== null && damage === "failed requests") {
    return outage.failed === 0
      ? "no request failed"
      : `${mark}${counted(outage.failed, "request")} failed within ${mark}${timeText(outage.outageMs)}`;
  }
  if (impact === null) return "";
  if (impact.lowest > 0 || isEndless(impact) || outage === null || outage.gapMs < 1_000) return podsText(impact);
  const bound = outage.hasRecovered ? "" : "over ";
  return `${podsText(impact)}, and no request succeeded for ${bound}${mark}${timeText(outage.gapMs)}`;
}

/** The ready pods say nothing about these kinds of damage. */
const damageTexts: ReadonlyMap<Finding["damage"], string> = new Map([
  ["not evicted", "the drain is blocked"],
  ["stuck", "it did not finish"],
  ["killed", "a container was killed before it had shut down"],
  ["endpoints lost", "a Service lost all its endpoints"],
]);

export function seenText(finding: Finding): string {
  const { losses } = finding;
  const more = losses.length > 1 ? ` and ${losses.length - 1} more` : "";
  const effect = damageTexts.get(finding.damage) ?? effectText(finding, finding);
  return `Seen in the ${losses[0]}${more}${effect && `: ${effect}`}.`;
}

function stillFailsRequests({ damage, patch }: Finding): boolean {
  return damage === "failed requests" && Boolean(patch?.after.outage?.failed);
}

export function patchText(finding: Finding, out: string): string {
  const { patch, isPatchRejected, whyPatchUnsafe } = finding;
  if (whyPatchUnsafe !== undefined) return `The usual patch is not offered, because ${whyPatchUnsafe}.`;
  if (patch === null) return isPatchRejected ? "The survey tried its usual patch, which was not enough here." : "";
  const effect = effectText(finding, patch.after);
  const outcome = stillFailsRequests(finding)
    ? `this cause is gone, but others remain: ${effect}`
    : `the finding is gone${effect && `: ${effect}`}`;
  const limit = patch.isPreference
    ? " The patch is a preference, which does not hold while the other nodes are full or cordoned."
    : "";
  return `With ${filesText(patch, out)}, ${outcome}.${limit}${nextErrorsText(patch)}`;
}

function nextErrorsText({ nextErrors }: Patch): string {
  const errors = nextErrors.map(({ object, cause }) => `the error "${cause}" for ${object}`);
  return errors.length === 0 ? "" : ` A full survey then reports ${errors.join(" and ")}.`;
}

function filesText({ files }: Patch, out: string): string {
  return files.map(({ name, isNewObject }) => `the ${isNewObject ? "new object" : "patch"} ${out}/${name}`).join(
    " and ",
  );
}

export function repeatCommand({ experiment: { name, isVirtual } }: Finding, out: string): string {
  const path = `${out.startsWith("-") ? "./" : ""}${out}/${name}`;
  return `deno task cluster chaos run ${shownWord(path)}${isVirtual ? " --virtual" : ""}`;
}

export function repeatText(finding: Finding, out: string): string {
  const { isVirtual, whyNotShown } = finding.experiment;
  if (whyNotShown !== undefined) return `Its experiment cannot show this finding, because ${whyNotShown}.`;
  return `To repeat it${isVirtual ? "" : " live"}: ${repeatCommand(finding, out)}`;
}

/** Returns all that a report says about one finding, after its name. */
export function findingLines(finding: Finding, out: string): string[] {
  return [
    `${finding.explanation} ${finding.remedy}`,
    seenText(finding),
    patchText(finding, out),
    repeatText(finding, out),
  ]
    .filter((line) => line !== "");
}

export function acceptedLines({ findings }: SurveyReport): string[] {
  return findings.filter(({ accepted }) => accepted !== null)
    .map(({ object, cause, accepted }) => `${object}: ${cause}${accepted ? ` (${accepted})` : ""}`);
}

function coveredText({ coverage: { workloads, services } }: SurveyReport): string {
  const kinds = [...new Set(workloads.flatMap(({ losses }) => losses))];
  return `The survey followed the ready pods of ${counted(workloads.length, "workload")} and requests to ` +
    `${counted(services.length, "Service")}${
      kinds.length > 0 ? `, through these kinds of losses: ${kinds.join(", ")}` : ""
    }.`;
}

export interface SurveyCaveat {
  readonly title: string;
  readonly items: readonly string[];
}

/** Returns the lists that follow the findings. */
export function caveatsOf(report: SurveyReport): SurveyCaveat[] {
  const { coverage, excuses } = report;
  return [
    { title: "Doubts", items: report.doubts.map(doubtText) },
    { title: "Accepted", items: acceptedLines(report) },
    { title: "Not judged", items: coverage.unjudged },
    { title: "Not covered", items: coverage.notCovered },
    { title: "Seen, and not counted as findings", items: excuses },
    { title: "Method", items: methodOf(report) },
  ].filter(({ items }) => items.length > 0);
}

function methodOf(report: SurveyReport): string[] {
  const { runs, seed, setup, notes, outages, impacts } = report;
  const hasEstimates = [...outages, ...impacts].some(({ isEstimate }) => isEstimate);
  return [
    coveredText(report),
    `The scheduler's placement answers drains and the losses of nodes and zones. Times and other losses come from ${
      counted(runs, "run")
    } with seed ${seed}${setup === null ? "" : ` and timers ${setup.timerProfile}`}. ${virtualNote}`,
    ...hasEstimates
      ? ["A figure with ~ is an estimate, from a small copy of the workload or from a case that behaves alike."]
      : [],
    modelNote,
    ...notes,
  ];
}

/** Returns a text such as "20 of 36 workloads judged." */
export function scopeOf({ coverage: { judged, unjudged }, only, drains }: SurveyReport): string {
  const limit = only.length > 0 ? `, limited by --only ${only.join(",")}` : "";
  const drainsText = drains ? ` ${drains.unjudged} of ${counted(drains.tried, "drain")} not judged.` : "";
  return `${judged.length} of ${counted(judged.length + unjudged.length, "workload")} judged${limit}.${drainsText}`;
}

/** Returns the first reason why the survey is incomplete. The list of what is not covered has them all. */
export function incompleteLines({ whyIncomplete = [] }: SurveyReport): string[] {
  return whyIncomplete.slice(0, 1).map((reason) => `Incomplete: ${reason}`);
}

/** Whether only doubts keep the survey from passing. */
export function isInconclusive({ green, isComplete, findings, failOn }: SurveyReport): boolean {
  return !green && isComplete && !findings.some((each) => isFailing(each, failOn));
}

export function outcomeOf(report: SurveyReport): string {
  return report.green
    ? "Passed"
    : report.interrupted
    ? "Interrupted"
    : isInconclusive(report)
    ? "Inconclusive"
    : "Failed";
}

/** Returns the first open doubt of each code, and how to accept them, if nothing else fails the survey. */
export function doubtLines(report: SurveyReport): string[] {
  const open = isInconclusive(report) ? report.doubts.filter(isOpen) : [];
  const lines = [...Map.groupBy(open, ({ code }) => code).values()].flatMap(([first, ...others]) =>
    first === undefined ? [] : doubtText(first) + (others.length > 0 ? ` The same code has ${others.length} more.` : "")
  );
  return lines.length === 0 ? [] : [...lines.slice(0, -1), `${lines.at(-1)} ${acceptanceHint(open)}`];
}

/** Returns the last line of the log, which scripts read. */
export function conclusionOf(report: SurveyReport): string {
  return verdictOf(report) + budgetsCaveatOf(report);
}

export function budgetsCaveatOf({ drainedWithoutBudgets }: SurveyReport): string {
  return drainedWithoutBudgets
    ? " Drains were tried without PodDisruptionBudgets, because the input has none and may have left them out."
    : "";
}

export function verdictOf(report: SurveyReport): string {
  const { findings, coverage, interrupted, isComplete, failOn, doubts } = report;
  const count = (severity: string) =>
    findings.filter((each) => each.accepted === null && each.severity === severity).length;
  const accepted = findings.filter((each) => each.accepted !== null).length;
  const found = findings.length === 0 && coverage.unjudged.length === 0 && !interrupted
    ? "No weakness found"
    : `${counted(count("error"), "error")}, ${counted(count("warning"), "warning")}${
      accepted > 0 ? `, ${accepted} accepted` : ""
    }`;
  if (interrupted) return `${found} before the survey was interrupted.`;
  if (!isComplete) {
    return `${
      findings.length === 0 ? "No verdict" : found
    }: the survey is incomplete, for a reason that it lists as not covered.`;
  }
  if (isInconclusive(report)) return `${found}, and ${counted(doubts.filter(isOpen).length, "open doubt")}.`;
  return `${found}${failOn === "warning" && count("warning") > 0 ? ", which --fail-on warning counts" : ""}.`;
}
