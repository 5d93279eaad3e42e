/** The sentences and tables that every form of the survey's report shares. */
import { modelNote, virtualNote } from "../../engine/analysis/notes.ts";
import { placeOf, standardInput } from "../../engine/input/portable.ts";
import { counted, setupText, type Table, timeText } from "../../engine/report/tables.ts";
import { causeNamed } from "../causes/mod.ts";
import type { Effect, Impact, Outage } from "../findings.ts";
import type { Finding, Patch, SurveyReport } from "../survey.ts";

export interface FindingGroup {
  /** Such as `error: single replica`. */
  readonly title: string;
  readonly meaning: string;
  readonly findings: readonly Finding[];
}

/** Groups the findings that are not accepted by severity and cause, in their order. */
export function groupsOf({ findings }: SurveyReport): FindingGroup[] {
  const open = findings.filter(({ accepted }) => accepted === null);
  return [...Map.groupBy(open, ({ severity, cause }) => `${severity}: ${cause}`)].map(([title, own]) => (
    { title, meaning: causeNamed(own[0]?.cause ?? "")?.meaning ?? "", findings: own }
  ));
}

export function inputText({ files, cluster }: SurveyReport): string {
  const nameOf = (path: string) => path === standardInput.path ? standardInput.name : path;
  return [files.map(nameOf).join(", "), nameOf(cluster ?? "")].filter((each) => each !== "").join(" on ");
}

export function headOf(report: SurveyReport): string[] {
  const { losses, runs, seed, setup } = report;
  return [
    virtualNote,
    `${inputText(report)}: ${losses} losses with seed ${seed}, in ${counted(runs, "run")}`,
    ...setup === null ? [] : [setupText(setup)],
  ];
}

export function sourceText({ file, line }: Finding): string {
  return placeOf({ file, ...line !== null && { line } });
}

export function outageTable(outages: readonly Outage[]): Table {
  return [
    ["loss", "traffic", "gap", "outage", "failed", "cause"],
    ...outages.map(({ loss, traffic, gapMs, outageMs, failed, hasRecovered, causes }) => {
      const time = (ms: number) => (hasRecovered ? "" : "over ") + timeText(ms);
      return [loss, traffic, gapMs < 1_000 ? "-" : time(gapMs), time(outageMs), `${failed}`, causes.join(", ") || "-"];
    }),
  ];
}

export function impactTable(impacts: readonly Impact[]): Table {
  return [
    ["loss", "namespace", "workload", "ready before", "lowest", "at the end", "without a pod"],
    ...impacts.map(({ loss, namespace, workload, before, lowest, after, downMs }) => [
      loss,
      namespace,
      workload.replace(`/${namespace}/`, "/"),
      `${before}`,
      `${lowest}`,
      `${after}`,
      lowest > 0 ? "-" : (after === 0 ? "over " : "") + timeText(downMs),
    ]),
  ];
}

function podsText({ before, lowest, after, downMs }: Impact): string {
  if (lowest >= before) return "all pods stayed ready";
  const end = lowest > 0 && after < before ? `, and ${after} at the end` : "";
  return `${lowest} of ${before} pods ready${
    lowest === 0 ? ` for ${after === 0 ? "over " : ""}${timeText(downMs)}` : end
  }`;
}

/** Returns the figure that a cause changes: the failed requests if the Service kept its pods, and else the ready pods. */
function effectText({ damage }: Finding, { impact, outage }: Effect): string {
  if (outage !== null && damage === "failed requests") {
    return outage.failed === 0
      ? "no request failed"
      : `${counted(outage.failed, "request")} failed within ${timeText(outage.outageMs)}`;
  }
  if (impact === null) return "";
  const gap = impact.lowest === 0 && outage !== null && outage.gapMs >= 1_000;
  return podsText(impact) + (gap ? `, and no request succeeded for ${timeText(outage.gapMs)}` : "");
}

export function seenText(finding: Finding): string {
  const { losses } = finding;
  const more = losses.length > 1 ? ` and ${losses.length - 1} more` : "";
  const effect = effectText(finding, finding);
  return `Seen in the ${losses[0]}${more}${effect && `: ${effect}`}.`;
}

export function patchText(finding: Finding, out: string | null): string {
  const { patch, isPatchRejected, damage } = finding;
  if (patch === null) return isPatchRejected ? "The survey tried its usual patch, which was not enough here." : "";
  const others = damage === "failed requests" && patch.after.outage?.failed ? ", for other reasons" : "";
  const effect = effectText(finding, patch.after) + others;
  const isPreference = patch.text.includes("ScheduleAnyway") && finding.losses[0]?.endsWith("worst placement");
  const limit = isPreference
    ? " The patch is a preference, which does not hold while the other nodes are full or cordoned."
    : "";
  const named = out === null ? "the patch below" : filesText(patch, out);
  return `With ${named}, the finding is gone${effect && `: ${effect}`}.${limit}`;
}

function filesText({ files }: Patch, out: string): string {
  return files.map(({ name, isNewObject }) => `the ${isNewObject ? "new object" : "patch"} ${out}/${name}`).join(
    " and ",
  );
}

/** Returns the remedy of a finding that gets only one line. */
export function shortRemedyText({ patch, remedy }: Finding, out: string | null): string {
  if (patch === null) return `It has no patch. ${remedy}`;
  return out === null ? "It has a patch too." : `It is gone with ${filesText(patch, out)}.`;
}

export function repeatText({ experiment: { name, isVirtual } }: Finding, out: string): string {
  const command = `deno task cluster chaos run ${out}/${name}`;
  return isVirtual ? `To repeat it: ${command} --virtual` : `To repeat it live: ${command}`;
}

/** Returns all that a report says about one finding, after its name. */
export function findingLines(finding: Finding, out: string | null): string[] {
  return [
    `${finding.explanation} ${finding.remedy}`,
    seenText(finding),
    patchText(finding, out),
    out === null ? "" : repeatText(finding, out),
  ]
    .filter((line) => line !== "");
}

export function acceptedLines({ findings }: SurveyReport): string[] {
  return findings.filter(({ accepted }) => accepted !== null)
    .map(({ object, cause, accepted }) => `${object}: ${cause}${accepted ? ` (${accepted})` : ""}`);
}

export function coveredText({ coverage: { workloads, services } }: SurveyReport): string {
  const kinds = [...new Set(workloads.flatMap(({ losses }) => losses))];
  return `The survey followed the ready pods of ${counted(workloads.length, "workload")} and requests to ` +
    `${counted(services.length, "Service")}${
      kinds.length > 0 ? `, through these kinds of losses: ${kinds.join(", ")}` : ""
    }.`;
}

export function notesOf({ excuses, notes }: SurveyReport): string[] {
  return [...excuses, ...notes, modelNote];
}

export function conclusionOf(report: SurveyReport): string {
  const caveat =
    " Drains were tried without PodDisruptionBudgets, because the input has none and may have left them out.";
  return verdictOf(report) + (report.drainedWithoutBudgets ? caveat : "");
}

function verdictOf({ findings, interrupted, isComplete, failOn }: SurveyReport): string {
  const count = (severity: string) =>
    findings.filter((each) => each.accepted === null && each.severity === severity).length;
  const accepted = findings.filter((each) => each.accepted !== null).length;
  const found = findings.length === 0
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
  return `${found}${failOn === "warning" && count("warning") > 0 ? ", which --fail-on warning counts" : ""}.`;
}
