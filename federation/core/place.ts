/** Decides where a template runs: first placement, scaling, failover and failback. Valid placements are kept. */
import type { NewCondition } from "../../api/conditions.ts";
import { equalJson } from "../../api/json_value.ts";
import { omitUndefined } from "../../base/objects.ts";
import { maxWaitMs, movePollMs } from "../limits.ts";
import type { Assignment, BindingSpec, ClaimOrder, TargetCluster } from "../types.ts";
import {
  affinityTermsOf,
  type Candidate,
  chooseClusters,
  type ClusterChoice,
  isDivided,
  type PlacementFailure,
  type PlacementRequest,
} from "./choose.ts";
import { membersWithClaims, replicasIn } from "./claim_order.ts";
import { hasNewFirstGroup, hasNewWeights, type KnownClaims, knownClaims, nextClaimRecord } from "./claims.ts";
import { sum } from "./divide.ts";
import { deadlineOf, isPurging, type MoveReason, nextAssignment } from "./moves.ts";
import { matchesAffinity } from "./select.ts";
import {
  evictionDecisionFor,
  failbackWaitMs,
  failsBack,
  healthRejection,
  mayMove,
  type MemberView,
  permanentRejection,
  type PlacementContext,
} from "./situation.ts";

export interface PlacementDecision {
  /** The assignment, with the placement and replica count it is for. After a refusal, those two are the old ones. */
  readonly assignment: Assignment & Pick<BindingSpec, "placement" | "replicas" | "rescheduleTriggeredAt">;
  readonly refusal?: PlacementFailure;
  /** Why replicas are not being moved despite a problem, or are waiting to fail back. */
  readonly waiting?: Pick<NewCondition, "reason" | "message">;
  /** Set when this decision starts a failover or a failback. */
  readonly move?: { readonly reason: "Failover" | "Failback"; readonly message: string };
  /** The delay after which to decide again, since a timeout may change the result. */
  readonly requeueMs?: number;
}

export function decidePlacement(situation: PlacementContext): PlacementDecision {
  const { previous, settings: { placement = {} }, replicas, members } = situation;
  const known = knownClaims(situation);
  if (isPurging(situation)) {
    return { assignment: keep(situation, withClaims(situation, known, pickAssignment(previous), false)) };
  }

  const current = (previous.clusters ?? []).filter(({ name }) => members.some((member) => member.name === name));
  const holds = (member: MemberView) => current.some(({ name }) => name === member.name);
  const verdicts = members.filter(holds).flatMap((member) => {
    const verdict = evictionDecisionFor(member, situation);
    return verdict === undefined ? [] : [{ name: member.name, ...verdict }];
  });
  const evictions = verdicts.filter((verdict) => "evicts" in verdict);
  const divides = isDivided(placement, replicas);
  const claims = known?.order;
  const claimHolders = membersWithClaims(claims ?? []);
  const hasClaims = (member: MemberView) => claimHolders.includes(member.name);
  const forClaims = claims && requestForClaims(situation, claims);
  // A replica waits for the member that has its claim, whatever that member's health and taints.
  const isAwaited = (member: MemberView) => divides && forClaims?.staysWithClaims === true && hasClaims(member);
  // A member that is down gets no replica merely because it has the workload, scaled to zero and without claims.
  const isDownAndEmpty = (member: MemberView) =>
    claims !== undefined && replicas !== 0 && holds(member) && !member.isReady && !hasClaims(member) &&
    replicasIn(current, member.name) === 0;
  const rejectionReason = (member: MemberView) =>
    isDownAndEmpty(member)
      ? healthRejection(member, situation)
      : holds(member) || isAwaited(member)
      ? undefined
      : permanentRejection(member, situation) ?? healthRejection(member, situation);

  const isEdited = !equalJson(previous.placement ?? {}, placement) || previous.rescheduleTriggeredAt !== undefined;
  const home = failsBack(situation) && (!isEdited || forClaims?.claims) ? previous.homeClusters ?? [] : [];
  const awaited = members.filter((member) => home.includes(member.name) && !holds(member));
  const returning = awaited.filter((member) => rejectionReason(member) === undefined);
  const isFresh = isEdited || returning.length > 0;
  const isEvicted = (member: MemberView) => evictions.some(({ name }) => name === member.name);
  const isAway = (member: MemberView) => isEvicted(member) || rejectionReason(member) !== undefined;
  // Until a member with claims returns, a workload that has failed over is scaled on the claims that it used last.
  const staysFailedOver = !returning.some(hasClaims) && members.some((member) => hasClaims(member) && isAway(member));
  const failoverOrder = staysFailedOver ? known?.failoverOrder : undefined;
  const term = currentAffinityIndex(situation, current);
  const request: PlacementRequest = {
    placement,
    replicas,
    salt: situation.salt,
    indivisible: situation.indivisible,
    firstTerm: isFresh ? 0 : Math.max(0, term),
    mode: isFresh ? "fresh" : mayMove(situation) ? "usual" : "steady",
    ...forClaims,
    ...(forClaims?.claims && failoverOrder && { claims: failoverOrder }),
  };
  const ranksHolders = previous.rescheduleTriggeredAt === undefined;
  const rankOf = (member: MemberView, order: ClaimOrder = []) =>
    ranksHolders && hasClaims(member)
      ? 4 + membersWithClaims(order).toReversed().indexOf(member.name)
      : 2 * Number(home.includes(member.name)) + Number(ranksHolders && holds(member));
  const candidates = (
    objection: (member: MemberView) => string | undefined,
    order = failoverOrder ?? claims,
  ): Candidate[] =>
    members.map((member) => ({
      ...member,
      current: current.find(({ name }) => name === member.name)?.replicas ?? 0,
      rank: rankOf(member, order),
      objection: objection(member),
    }));

  const evictionChoice = evictions.length === 0 ? undefined : chooseClusters(
    { ...request, ignoresMinimums: divides },
    candidates((member) => isEvicted(member) ? "is being evacuated" : rejectionReason(member)),
  );
  // With Duplicated scheduling, evict a member only if a new member can replace it.
  const hasEvictionTarget = evictionChoice !== undefined && "clusters" in evictionChoice &&
    (divides || evictionChoice.clusters.some(({ name }) => !current.some((each) => each.name === name)));
  const keepsPlacement = divides && !isFresh && term >= 0 && current.length > 0 &&
    (situation.indivisible === undefined || current.length === 1) &&
    sum(current.map((each) => each.replicas ?? 0)) === replicas && previous.replicas === replicas;
  // While a failover lasts, the workload can still be scaled on the members that are left.
  const baseRequest = {
    ...request,
    ignoresMinimums: (divides && awaited.length > returning.length) || members.some(isDownAndEmpty),
  };
  const choice: ClusterChoice = hasEvictionTarget
    ? evictionChoice
    : keepsPlacement
    ? { clusters: current }
    : chooseClusters(baseRequest, candidates(rejectionReason));
  const clusters = "clusters" in choice ? choice.clusters : current;

  const reasonOf = (member: string): MoveReason =>
    evictions.find(({ name }) => name === member)?.evicts ?? (returning.length > 0 ? "Failback" : "Rescheduled");
  const moved = nextAssignment(situation, clusters, reasonOf);
  const isComplete = "clusters" in choice && moved.clusters === clusters;
  const isUnavailable = (member: MemberView) => !clusters.some(({ name }) => name === member.name) && isAway(member);
  const homeClusters = !failsBack(situation)
    ? []
    : !isComplete || (keepsPlacement && !hasEvictionTarget)
    ? home
    : homeOf(
      { ...request, ...forClaims },
      candidates((member) =>
        holds(member) || hasClaims(member) || home.includes(member.name)
          ? undefined
          : permanentRejection(member, situation), claims),
      // A workload with claims fails back only to them, and never onto empty ones.
      members.filter((member) =>
        isUnavailable(member) && (claims === undefined || hasClaims(member))
      )
        .map(({ name }) => name),
    );
  const next = withClaims(
    situation,
    isComplete && known ? { ...known, failoverOrder } : known,
    { ...moved, ...(homeClusters.length > 0 && { homeClusters }) },
    isComplete,
  );

  const blockedEviction = hasEvictionTarget ? undefined : evictions[0];
  const staying = verdicts.find((verdict) => "stays" in verdict);
  const absent = members.filter((member) => homeClusters.includes(member.name) && isUnavailable(member));
  const waiting = blockedEviction !== undefined
    ? { reason: "NoPlaceToGo", message: `${blockedEviction.message}, but no other member can take its replicas` }
    : staying !== undefined
    ? { reason: staying.stays, message: staying.message }
    : absent[0] &&
      {
        reason: "AwaitingFailback",
        message: `${absent[0].name} ${rejectionReason(absent[0]) ?? "is being evacuated"}`,
      };
  const waitMs = Math.min(
    ...verdicts.map((verdict) => "stays" in verdict ? verdict.waitMs : Infinity),
    ...absent.filter(({ isReady }) => isReady).map((member) => failbackWaitMs(member, situation.settings)).filter((
      ms,
    ) => ms > 0),
    ...(next.gracefulEvictionTasks ?? []).map((task) => deadlineOf(task) - situation.now).filter((ms) => ms > 0),
  );
  return omitUndefined({
    assignment: isComplete ? omitUndefined({ ...next, placement, replicas }) : keep(situation, next),
    refusal: "refusal" in choice ? choice.refusal : undefined,
    waiting,
    move: isComplete ? moveOf(hasEvictionTarget ? evictions : [], returning, clusters) : undefined,
    requeueMs: waitMs < Infinity ? Math.min(Math.max(movePollMs, waitMs), maxWaitMs) : undefined,
  });
}

/** Returns how a workload's claims bind its placement. Only a failover or the user's request takes it from them. */
function requestForClaims(
  situation: PlacementContext,
  claims: ClaimOrder,
): Partial<Pick<PlacementRequest, "claims" | "mode" | "staysWithClaims">> {
  const { previous, members } = situation;
  if (previous.rescheduleTriggeredAt !== undefined || hasNewFirstGroup(situation, claims)) return {};
  if (hasNewWeights(situation)) return { claims, mode: "fresh" };
  const holders = members.filter(({ name }) => membersWithClaims(claims).includes(name));
  const isFailingOver = mayMove(situation) &&
    (previous.homeClusters !== undefined || previous.gracefulEvictionTasks !== undefined ||
      holders.some((member) => "evicts" in (evictionDecisionFor(member, situation) ?? {})));
  return { claims, mode: "steady", staysWithClaims: !isFailingOver };
}

function withClaims(
  situation: PlacementContext,
  known: KnownClaims | undefined,
  next: Assignment,
  isComplete: boolean,
): Assignment {
  return omitUndefined({ ...next, claims: nextClaimRecord(situation, known, next, isComplete) });
}

/** Returns the index of the first affinity term that matches all members with replicas, or -1 if none does. */
export function currentAffinityIndex(
  { settings, members }: {
    settings: PlacementContext["settings"];
    members: readonly Pick<MemberView, "name" | "cluster">[];
  },
  current: readonly TargetCluster[],
): number {
  const holders = members.filter((member) => current.some(({ name }) => name === member.name));
  return affinityTermsOf(settings.placement ?? {}).findIndex((term) =>
    holders.every(({ cluster }) => matchesAffinity(term, cluster))
  );
}

/** Returns the members that would be chosen if all were healthy, or [] if none of those is `unavailable`. */
function homeOf(request: PlacementRequest, allHealthy: readonly Candidate[], unavailable: readonly string[]): string[] {
  if (unavailable.length === 0) return [];
  const mode = request.claims === undefined ? "fresh" : "steady";
  const ideal = chooseClusters({ ...request, firstTerm: 0, mode }, allHealthy);
  const names = ("clusters" in ideal ? ideal.clusters : allHealthy.filter(({ rank }) => rank > 0)).map(({ name }) =>
    name
  );
  return names.some((name) => unavailable.includes(name)) ? names : [];
}

function moveOf(
  evictions: readonly { readonly message: string }[],
  returning: readonly MemberView[],
  clusters: readonly TargetCluster[],
): PlacementDecision["move"] {
  const now = `now on ${describeClusters(clusters)}`;
  if (evictions.length > 0) {
    return {
      reason: "Failover",
      message: `${evictions.map(({ message }) => message).join("; ")}: ${now}`,
    };
  }
  const back = returning.filter((member) => clusters.some(({ name }) => name === member.name));
  return back.length === 0
    ? undefined
    : { reason: "Failback", message: `${back.map(({ name }) => name).join(", ")} is back: ${now}` };
}

export function describeClusters(clusters: readonly TargetCluster[]): string {
  return clusters.map(({ name, replicas }) => replicas === undefined ? name : `${name} (${replicas})`).join(", ");
}

export function pickAssignment(
  { clusters, gracefulEvictionTasks, retainedClusters, homeClusters }: Assignment,
): Assignment {
  return omitUndefined({ clusters, gracefulEvictionTasks, retainedClusters, homeClusters });
}

/** Tags an unfinished assignment with the previous placement and replicas, so that the next decision retries. */
function keep({ previous }: PlacementContext, assignment: Assignment): PlacementDecision["assignment"] {
  const { placement, replicas, rescheduleTriggeredAt } = previous;
  return omitUndefined({ ...assignment, placement, replicas, rescheduleTriggeredAt });
}
