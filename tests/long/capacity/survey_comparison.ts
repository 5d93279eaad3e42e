/** Compares a survey's report with what Kubernetes did. */
import type { NodeRow } from "../../../experiments/survey/node_table.ts";
import type { Finding, SurveyReport } from "../../../experiments/survey/survey.ts";
import type { Outcome, WorkloadOutcome } from "./real_disruption.ts";

/** The fields of report.json that are compared. */
export type Report = Pick<SurveyReport, "green" | "doubts" | "findings" | "nodes" | "coverage" | "triedLosses">;

export const differenceKinds = [
  "passes although damaged",
  "error that Kubernetes does not show",
  "damage without its finding",
  "wrong entry in nodes",
  "workload not judged",
  "inconsistent report",
  "no report",
  "tie",
] as const;

export interface Difference {
  readonly kind: typeof differenceKinds[number];
  readonly detail: string;
}

/** The least that the survey must say of a workload, and whether an error is right too. */
interface Expectation {
  readonly needs: "error" | "finding" | "nothing";
  readonly allowsError: boolean;
}

function isFailedJob({ messages }: WorkloadOutcome): boolean {
  return messages.some((each) => each.includes("backoff limit"));
}

function isDown({ controller, before, lowest, after }: WorkloadOutcome): boolean {
  return before > 0 && (controller === "Job" ? after : lowest) === 0;
}

function expectationOf(workload: WorkloadOutcome): Expectation {
  const says = (pattern: RegExp) => workload.messages.some((each) => pattern.test(each));
  if (isFailedJob(workload)) return { needs: "finding", allowsError: true };
  if (isDown(workload) && !workload.keptEndpoint) return { needs: "error", allowsError: true };
  if (workload.after >= workload.before) return { needs: "nothing", allowsError: false };
  // If some nodes lack room and a rule excludes the others, either may be called the cause.
  const lacksRoom = says(/Insufficient/);
  if (says(/PersistentVolume's node affinity/)) return { needs: "nothing", allowsError: lacksRoom };
  if (says(/topology spread|anti-affinity|exceeded quota/)) return { needs: "finding", allowsError: lacksRoom };
  return { needs: lacksRoom ? "error" : "finding", allowsError: true };
}

/** Returns the least that a survey must report. */
export function needsOf({ blockedBy, workloads }: Outcome): Expectation["needs"] {
  const all = workloads.map((each) => expectationOf(each).needs);
  return blockedBy.length > 0 || all.includes("error") ? "error" : all.includes("finding") ? "finding" : "nothing";
}

export function differencesOf(report: Report, outcome: Outcome): Difference[] {
  const differences: Difference[] = [];
  const add = (kind: Difference["kind"], detail: string) => differences.push({ kind, detail });
  const worst = new Set(report.triedLosses.filter((each) => each.isWorstPlacement).map(({ name }) => name));
  const present = report.findings.filter(({ losses }) => !worst.has(losses[0] ?? ""));
  const errors = present.filter(isError);
  const isFailing = report.findings.some(isError) || report.doubts.length > 0;
  if (report.green === isFailing) add("inconsistent report", `green is ${report.green}`);
  if (report.findings.filter(isError).length > errors.length) {
    add("inconsistent report", "a worst placement is an error");
  }
  const missed = !report.findings.some(isError) ? "passes although damaged" : "damage without its finding";
  if (outcome.blockedBy.length > 0 && !errors.some((each) => isAboutRefusal(each, outcome))) {
    add(missed, `the drain is blocked by ${outcome.blockedBy}`);
  }
  for (const workload of outcome.workloads) {
    const { name, before, lowest, after, messages } = workload;
    const { needs } = expectationOf(workload);
    if (needs !== "nothing" && !(needs === "error" ? errors : present).some((each) => each.workload === name)) {
      add(
        missed,
        `no ${needs} on ${name}, with ${before}, ${lowest} and then ${after} ready pods. ${messages[0] ?? ""}`,
      );
    }
    if (before > 0 && !report.coverage.judged.includes(name) && lowest < before) {
      add("workload not judged", name);
    }
  }
  for (const { dependsOnOrder, cause, damage, object } of errors.filter((each) => !isShown(each, outcome))) {
    add(dependsOnOrder ? "tie" : "error that Kubernetes does not show", `${object}: ${cause}, damage ${damage}`);
  }
  return [...differences, ...nodeDifferences(report.nodes ?? [], present, outcome)];
}

function isError({ severity }: Finding): boolean {
  return severity === "error";
}

function isAboutRefusal({ object, workload }: Finding, { blockedBy, workloads }: Outcome): boolean {
  return blockedBy.includes(object) || workloads.some((each) => each.name === workload && each.isEvictionRefused);
}

/** Whether Kubernetes shows the damage that an error claims, or any damage to its workload if it claims another kind. */
function isShown(finding: Finding, outcome: Outcome): boolean {
  const workload = outcome.workloads.find(({ name }) => name === finding.workload);
  if (workload === undefined || finding.damage === "not evicted") return isAboutRefusal(finding, outcome);
  const { controller, pods, before, lowest, after, fellBelowBudget, isEvictionRefused } = workload;
  const mayHaveQuorum = controller !== "ReplicaSet" && pods >= 3;
  const hasTooFew = fellBelowBudget || mayHaveQuorum && lowest < before && 2 * lowest <= pods;
  const isHarmed = expectationOf(workload).allowsError || isEvictionRefused;
  switch (finding.damage) {
    case "down":
      return isDown(workload);
    case "short":
      return after < before && isHarmed;
    case "too few":
      return hasTooFew;
    default:
      return isHarmed || hasTooFew;
  }
}

function nodeDifferences(nodes: readonly NodeRow[], findings: readonly Finding[], outcome: Outcome): Difference[] {
  const kind = "wrong entry in nodes";
  const entry = nodes.find(({ name }) => name === outcome.node);
  if (entry === undefined) return [{ kind, detail: "the node has none" }];
  const isDrain = outcome.loss === "drain";
  // A failed Job is only a warning, so it may or may not count as down.
  const counts = (name: string) => !outcome.workloads.some((each) => each.name === name && isFailedJob(each));
  const real = isDrain ? outcome.blockedBy : outcome.workloads.filter(isDown).map(({ name }) => name).filter(counts);
  const ours = isDrain ? entry.blockedBy : entry.takesDown.filter(counts);
  const detail = `${JSON.stringify(entry)}, but Kubernetes has ${JSON.stringify(real)}`;
  if (isDrain && entry.canDrain !== (ours.length === 0) || real.some((name) => !ours.includes(name))) {
    return [{ kind, detail }];
  }
  const extra = ours.filter((name) => !real.includes(name));
  const isTie = (name: string) =>
    findings.some((each) => each.dependsOnOrder && (isDrain ? each.damage === "not evicted" : each.workload === name));
  return extra.length === 0 ? [] : [{ kind: extra.every(isTie) ? "tie" : kind, detail }];
}
