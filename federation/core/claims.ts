/** Keeps the record of a workload's claims: in which members they are, and where its user has asked to delete some. */
import { equalJson } from "../../api/json_value.ts";
import { omitUndefined } from "../../base/objects.ts";
import type { Assignment, ClaimOrder, ClaimRecord, Placement, TargetCluster } from "../types.ts";
import { affinityIndexOfClaims, affinityTermsOf, isDivided, staticWeightOf } from "./choose.ts";
import {
  claimsWithin,
  oldestClaims,
  replicasIn,
  withClaimsFor,
  withoutClaimsBeyond,
  withUsedClaimsFirst,
} from "./claim_order.ts";
import { matchesAffinity } from "./select.ts";
import {
  assignedMembers,
  effectiveReplicas,
  evictionDecisionFor,
  failsBack,
  mayMove,
  type PlacementContext,
} from "./situation.ts";

/** The orders of a {@linkcode ClaimRecord}, brought up to date. */
export interface KnownClaims {
  readonly order: ClaimOrder;
  readonly failoverOrder?: ClaimOrder | undefined;
}

/** Returns the claims that a placement must respect, or undefined if there are none or their order is unknown. */
export function knownClaims(situation: PlacementContext): KnownClaims | undefined {
  const { claims, previous } = situation;
  if (claims === undefined) return undefined;
  // A failover that an earlier release began has no record of the claims to return to, so it ends as it did there.
  if (previous.claims?.order === undefined && previous.homeClusters !== undefined) return undefined;
  const order = updated(situation, previous.claims?.order ?? withClaimsFor([], previous.clusters ?? []));
  if (previous.claims?.failoverOrder === undefined) return { order };
  const failoverOrder = updated(situation, previous.claims.failoverOrder);
  // Without a failback, what was written during the failover is the current data, even if no replica runs on it now.
  if (!failsBack(situation)) return { order: failoverOrder };
  // No failback goes to a member that has left the placement, so its claims are outdated too.
  const isPlaced = (member: string) => isInPlacement(situation, member);
  return {
    order: [...claimsWithin(order, isPlaced), ...claimsWithin(order, (name) => !isPlaced(name))],
    failoverOrder,
  };
}

function updated(situation: PlacementContext, recorded: ClaimOrder): ClaimOrder {
  const { previous, members, settings: { placement = {} } } = situation;
  const remaining = withoutClaimsBeyond(recorded, finishedDeletions(situation));
  const order = withClaimsFor(remaining, inReadyMembers(situation, previous.clusters));
  if (!hasNewWeights(situation)) return order;
  // Scaling up must not undo the user's removal of a member's weight.
  const weighted = members.filter(({ cluster }) => staticWeightOf(placement, cluster) > 0);
  return weighted.length === 0 ? order : claimsWithin(order, (member) => weighted.some(({ name }) => name === member));
}

/**
 * Returns the members that have deleted the claims beyond their replicas. A member from which the workload may fail
 * over counts too, since it may have done so without reporting it, or may do so when it returns.
 */
function finishedDeletions(situation: PlacementContext): TargetCluster[] {
  return (situation.claims?.deleting ?? []).filter(({ name, replicas }) => {
    const member = situation.members.find((each) => each.name === name);
    if (member === undefined) return false;
    return member.healthyAt === replicas ||
      (mayMove(situation) && evictionDecisionFor(member, situation) !== undefined);
  });
}

/** Leaves out the members that are not Ready, which create no claims until they return. */
function inReadyMembers({ members }: PlacementContext, clusters: readonly TargetCluster[] = []): TargetCluster[] {
  return clusters.filter(({ name }) => members.find((member) => member.name === name)?.isReady !== false);
}

function isInPlacement({ members, settings: { placement = {} } }: PlacementContext, member: string): boolean {
  return members.some(({ name, cluster }) =>
    name === member && affinityTermsOf(placement).some((term) => matchesAffinity(term, cluster))
  );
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

/** @param isComplete whether `next` is the end of its move, and not a step of it or a refusal */
export function nextClaimRecord(
  situation: PlacementContext,
  known: KnownClaims | undefined,
  next: Assignment,
  isComplete: boolean,
): ClaimRecord | undefined {
  const { claims, previous } = situation;
  if (claims === undefined) return undefined;
  const scaledDown = assignedMembers(next).filter((member) => isScaledDownByUser(situation, next, member));
  return omitUndefined({
    ...(known && nextOrders(situation, known, next, isComplete)),
    scaledDown: scaledDown.length > 0 ? scaledDown : undefined,
    areOwned: claims.areOwned || previous.claims?.areOwned,
  });
}

function nextOrders(
  situation: PlacementContext,
  known: KnownClaims,
  next: Assignment,
  isComplete: boolean,
): KnownClaims {
  const { clusters = [], homeClusters } = next;
  const created = inReadyMembers(situation, clusters);
  const order = withClaimsFor(known.order, created);
  const failoverOrder = known.failoverOrder && withClaimsFor(known.failoverOrder, created);
  if (!isComplete) return { order, failoverOrder };
  if (homeClusters !== undefined) {
    return { order, failoverOrder: withUsedClaimsFirst(failoverOrder ?? order, clusters) };
  }
  return {
    order: withUsedClaimsFirst(order, clusters),
    failoverOrder: failoverOrder && withUsedClaimsFirst(failoverOrder, clusters),
  };
}

/** Returns whether the member has yet to stop replicas that the user gave up, and stops none for the hub's reasons. */
function isScaledDownByUser(situation: PlacementContext, next: Assignment, member: string): boolean {
  const { previous, members } = situation;
  const before = effectiveReplicas(previous, member);
  const after = effectiveReplicas(next, member);
  const { order = [], failoverOrder = [], scaledDown = [] } = previous.claims ?? {};
  const healthyAt = members.find(({ name }) => name === member)?.healthyAt;
  if (after >= before) return scaledDown.includes(member) && healthyAt !== after;
  // The member would delete the claims of all pods that it stops, also of those that an unfinished move has left there.
  const hasIdleClaims = [order, failoverOrder].some((each) => replicasIn(each.flat(), member) > before);
  if (hasIdleClaims && healthyAt !== before && !scaledDown.includes(member)) return false;
  return after >= replicasLeftByUser(situation, member);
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
    withClaimsFor(previous.claims?.failoverOrder ?? previous.claims?.order ?? [], clusters),
    (name) => replicasIn(clusters, name) > 0,
  );
  return Math.min(before, replicasIn(oldestClaims(running, replicas).flat(), member));
}
