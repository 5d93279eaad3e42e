/**
 * Places a divided Job. A member's `completions` are immutable, so they are divided once and recorded in the binding.
 * Afterwards only the parallelism is divided anew, among the members that have not finished.
 */
import { getPath, type Json, numberOrZero } from "../../api/json_value.ts";
import { omitUndefined } from "../../base/objects.ts";
import type { JobShare, TargetCluster, Template } from "../types.ts";
import { affinityTermsOf, asksForDivision, chooseClusters } from "./choose.ts";
import { indexedJobReason } from "./counts.ts";
import { apportion, scaleWithoutMoving, sum } from "./divide.ts";
import { isConditionTrue } from "./health.ts";
import { isFinished } from "./job_status.ts";
import { decidePlacement, type PlacementDecision } from "./place.ts";
import { matchesAffinity } from "./select.ts";
import { assignedMembers, healthRejection, permanentRejection, type PlacementContext } from "./situation.ts";

export interface JobContext extends PlacementContext {
  readonly template: Readonly<Template>;
  /** The Job in each member's Work. */
  readonly manifests: ReadonlyMap<string, Readonly<Template>>;
  /** The last known status of the Job in each member, including members that have just left. */
  readonly statuses: ReadonlyMap<string, Json | undefined>;
}

export function decideJobPlacement(job: JobContext): PlacementDecision {
  const { previous, settings: { placement = {} }, template } = job;
  const completions = completionsOf(template);
  const divides = asksForDivision(placement);
  const wasDivided = asksForDivision(previous.placement ?? {});
  if (completions === undefined || !(divides || wasDivided)) return decidePlacement(job);

  const shares = wasDivided ? heldShares(job, completions) : wholeCopies(job, completions);
  const isWhole = shares.length === 0 || (shares.length === 1 && shares[0]?.completions === completions);
  const hasEnded = isDecided(template);
  if (!divides && isWhole && !hasEnded) return decidePlacement(job);
  if (!wasDivided && !isWhole) {
    const decision = decidePlacement({ ...job, settings: { ...job.settings, placement: previous.placement ?? {} } });
    return refuse(decision, "The Job already runs all its completions in several members, and cannot be divided");
  }
  if (shares.length === 0 && !hasEnded) return firstPlacement(job, completions);

  const { next, problem } = followMembers(job, shares, hasEnded);
  const decision = decisionFor(job, next, previous.clusters ?? [], hasEnded);
  if (hasEnded) return decision;
  if (!divides) return refuse(decision, "The Job's completions are already divided, and cannot be duplicated");
  return refuse(decision, isIndexed(template) && shares.length > 1 ? indexedJobReason : problem);
}

export function completionsOf(job: Readonly<Template> | undefined): number | undefined {
  const completions = getPath(job, "spec", "completions");
  return typeof completions === "number" ? completions : undefined;
}

function isDecided({ status }: Readonly<Template>): boolean {
  return isFinished(status) || isConditionTrue(status, "FailureTarget");
}

function isIndexed(job: Readonly<Template>): boolean {
  return getPath(job, "spec", "completionMode") === "Indexed";
}

function refuse(decision: PlacementDecision, message: string | undefined): PlacementDecision {
  return message === undefined ? decision : { ...decision, refusal: { reason: "NotDivisible", message } };
}

function wholeCopies({ previous }: JobContext, completions: number): JobShare[] {
  return assignedMembers(previous).map((name) => ({ name, completions }));
}

/** Returns the recorded shares, or those of the Works if the binding was deleted or is older than the record. */
function heldShares({ previous, manifests, template }: JobContext, completions: number): readonly JobShare[] {
  const shares = previous.jobShares ?? [...manifests.keys()].sort()
    .map((name) => ({ name, completions: completionsOf(manifests.get(name)) ?? 0 }));
  // An elastic Indexed Job changes its completions.
  if (isIndexed(template) && shares.length === 1 && !isDecided(template)) {
    return shares.map((share) => ({ ...share, completions }));
  }
  const missing = completions - sum(shares.map((share) => share.completions));
  // The completions that no Work accounts for belonged to a member that has left, whose name is not known.
  return shares.length > 0 && missing > 0 && !isDecided(template)
    ? [...shares, { name: "", completions: missing }]
    : shares;
}

function firstPlacement(job: JobContext, completions: number): PlacementDecision {
  const decision = decidePlacement({ ...job, previous: {} });
  const { clusters = [] } = decision.assignment;
  if (clusters.length === 0) return decision;
  const counts = apportion(completions, clusters.map(({ replicas = 0 }) => replicas));
  const shares = clusters.map(({ name }, i) => ({ name, completions: counts[i] ?? 0 }));
  return decisionFor(job, shares.filter((share) => share.completions > 0 || completions === 0), clusters, false);
}

/** Returns whether nothing remains of the share but the record of its successes. */
function isClosed({ completions, succeeded }: JobShare): boolean {
  return succeeded === completions;
}

/** Hands the rest of each share whose member has left the federation or the policy to a member that has none. */
function followMembers(
  job: JobContext,
  shares: readonly JobShare[],
  hasEnded: boolean,
): { next: JobShare[]; problem: string | undefined } {
  const terms = affinityTermsOf(job.settings.placement ?? {});
  const next: JobShare[] = [];
  let problem: string | undefined;
  for (const share of shares) {
    const { name, completions } = share;
    const member = job.members.find((each) => each.name === name);
    if (isClosed(share) || (member && terms.some((term) => matchesAffinity(term, member.cluster)))) {
      next.push(isClosed(share) ? share : { name, completions });
      continue;
    }
    const last = (count: "succeeded" | "failed") => share[count] ?? numberOrZero(job.statuses.get(name)?.[count]);
    const succeeded = Math.min(completions, last("succeeded"));
    const failed = last("failed");
    const rest = hasEnded ? 0 : completions - succeeded;
    const successor = rest === 0 || isIndexed(job.template) ? undefined : freeMember(job, [...shares, ...next]);
    if (rest === 0 || successor !== undefined) {
      next.push({ name, completions: succeeded, succeeded, failed });
      if (successor !== undefined) next.push({ name: successor, completions: rest });
      continue;
    }
    next.push(member === undefined ? { name, completions, succeeded, failed } : { name, completions });
    const where = member === undefined ? `${name || "a member"}, which has left` : `${name}, which the policy excludes`;
    const why = isIndexed(job.template)
      ? "an Indexed Job would repeat its indexes"
      : "only a member that has no share of the Job can take them";
    problem ??= `${rest} completions remain with ${where}: ${why}`;
  }
  return { next, problem };
}

function freeMember(job: JobContext, taken: readonly JobShare[]): string | undefined {
  const { settings: { placement = {} }, members, salt } = job;
  const candidates = members.filter(({ name }) => !taken.some((share) => share.name === name)).map((member) => (
    { ...member, current: 0, rank: 0, objection: permanentRejection(member, job) ?? healthRejection(member, job) }
  ));
  const request = { placement, replicas: 1, salt, firstTerm: 0, mode: "fresh", ignoresMinimums: true } as const;
  const choice = chooseClusters(request, candidates);
  return "clusters" in choice ? choice.clusters[0]?.name : undefined;
}

function decisionFor(
  { settings, previous, members, statuses, replicas = 0 }: JobContext,
  jobShares: JobShare[],
  before: readonly TargetCluster[],
  hasEnded: boolean,
): PlacementDecision {
  const held = jobShares.filter((share) => !isClosed(share) && members.some(({ name }) => name === share.name));
  const running = hasEnded ? [] : held.filter(({ name }) => !isFinished(statuses.get(name)));
  const current = ({ name }: JobShare) => before.find((each) => each.name === name)?.replicas ?? 0;
  const goal = apportion(replicas, running.map(({ completions }) => completions));
  const parallelism = scaleWithoutMoving(running.map(current), goal);
  const clusters = held.map((share) => (
    { name: share.name, replicas: running.length === 0 ? current(share) : parallelism[running.indexOf(share)] ?? 0 }
  )).sort((a, b) => a.name < b.name ? -1 : 1);
  const placement = asksForDivision(settings.placement ?? {}) ? settings.placement : previous.placement;
  return { assignment: omitUndefined({ clusters, jobShares, placement, replicas }) };
}
