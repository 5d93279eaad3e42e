/** Keeps the record of a workload's claims: in which members they are, and where its user has asked to delete some. */
import { equalJson } from "../../api/json_value.ts";
import { omitUndefined } from "../../base/objects.ts";
import type { Assignment, ClaimOrder, ClaimRecord, Placement } from "../types.ts";
import { affinityIndexOfClaims, isDivided, staticWeightOf } from "./choose.ts";
import { claimsWithin, oldestClaims, replicasIn, withClaimsFor, withUsedClaimsFirst } from "./claim_order.ts";
import { assignedMembers, effectiveReplicas, type PlacementContext } from "./situation.ts";

/** Returns the claims that a placement must respect, or undefined if there are none or their order is unknown. */
export function knownClaims(situation: PlacementContext): ClaimOrder | undefined {
  const { claims, previous, members, settings: { placement = {} } } = situation;
  if (claims === undefined) return undefined;
  // A failover that an earlier release began has no record of the claims to return to, so it ends as it did there.
  if (previous.claims?.order === undefined && previous.homeClusters !== undefined) return undefined;
  const order = withClaimsFor(previous.claims?.order ?? [], previous.clusters ?? []);
  if (!hasNewWeights(situation)) return order;
  // Scaling up must not undo the user's removal of a member's weight.
  const weighted = members.filter(({ cluster }) => staticWeightOf(placement, cluster) > 0);
  return weighted.length === 0 ? order : claimsWithin(order, (member) => weighted.some(({ name }) => name === member));
}

export function hasNewWeights({ settings, previous }: PlacementContext): boolean {
  const weightsOf = (placement: Placement = {}) => placement.replicaScheduling?.weightPreference?.staticWeightList;
  const weights = weightsOf(settings.placement) ?? [];
  return weights.length > 0 && !equalJson(weights, weightsOf(previous.placement));
}

/** Returns whether the user has put another group of `clusterAffinities` before the one that has the claims. */
export function hasNewFirstGroup({ settings, previous, members }: PlacementContext, order: ClaimOrder): boolean {
  const indexIn = (placement: Placement = {}) => affinityIndexOfClaims(placement, order, members);
  const before = indexIn(previous.placement);
  return before >= 0 && indexIn(settings.placement) > before;
}

/** @param isLasting whether `next` is complete, and awaits no failback */
export function nextClaimRecord(
  situation: PlacementContext,
  next: Assignment,
  isLasting: boolean,
): ClaimRecord | undefined {
  const { claims, previous } = situation;
  if (claims === undefined) return undefined;
  const known = knownClaims(situation);
  const order = known && withClaimsFor(known, next.clusters ?? []);
  const scaledDown = assignedMembers(next).filter((member) => isScaledDownByUser(situation, next, member));
  return omitUndefined({
    order: order && isLasting ? withUsedClaimsFirst(order, next.clusters ?? []) : order,
    scaledDown: scaledDown.length > 0 ? scaledDown : undefined,
    areOwned: claims.areOwned || previous.claims?.areOwned,
  });
}

/** Returns whether the member has yet to stop replicas that the user gave up, and stops none for the hub's reasons. */
function isScaledDownByUser(situation: PlacementContext, next: Assignment, member: string): boolean {
  const { previous, members } = situation;
  const before = effectiveReplicas(previous, member);
  const after = effectiveReplicas(next, member);
  if (after < before) return after >= replicasLeftByUser(situation, member);
  const hasFinished = members.find(({ name }) => name === member)?.healthyAt === after;
  return previous.claims?.scaledDown?.includes(member) === true && !hasFinished;
}

/** Returns the replicas that the member would run if nothing but the template's count had changed. */
function replicasLeftByUser(situation: PlacementContext, member: string): number {
  const { previous, replicas = 0 } = situation;
  const { clusters = [], gracefulEvictionTasks = [], placement = {} } = previous;
  const before = effectiveReplicas(previous, member);
  if (replicas >= (previous.replicas ?? 0)) return before;
  if (!isDivided(placement, replicas) || gracefulEvictionTasks.some(({ fromCluster }) => fromCluster === member)) {
    return Math.min(before, replicas);
  }
  const running = claimsWithin(
    withClaimsFor(previous.claims?.order ?? [], clusters),
    (name) => replicasIn(clusters, name) > 0,
  );
  return Math.min(before, replicasIn(oldestClaims(running, replicas).flat(), member));
}
