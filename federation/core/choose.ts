/** Chooses the members for a placement and divides the replicas. The caller handles health and taints. */
import type { ClaimOrder, Cluster, ClusterAffinity, Placement, SpreadConstraint, TargetCluster } from "../types.ts";
import { claimsWithin, membersWithClaims, oldestClaims, replicasIn } from "./claim_order.ts";
import { apportion, fillByCapacity, scaleWithoutMoving, sum } from "./divide.ts";
import { clusterFieldValues, matchesAffinity } from "./select.ts";

export interface Candidate {
  readonly name: string;
  readonly cluster: Readonly<Cluster>;
  readonly current: number;
  /** The number of additional replicas that fit. Used only for dynamic weights and Aggregated division. */
  readonly room: number;
  /** Members with a higher rank are chosen first. */
  readonly rank: number;
  /** Why the member is ineligible, phrased to follow its name: "is not Ready". */
  readonly objection?: string | undefined;
}

export interface PlacementRequest {
  readonly placement: Placement;
  /** Undefined for an object without replicas. */
  readonly replicas: number | undefined;
  /** The index of the first group of `clusterAffinities` to try. Earlier groups are tried last. */
  readonly firstTerm: number;
  /** `fresh` ignores the current assignment. `steady` never moves a replica between members. */
  readonly mode: "fresh" | "usual" | "steady";
  /** Breaks ties, so that single-replica workloads do not all go to the first member. */
  readonly salt: number;
  /** Lets a failover ignore `minGroups`, which is better than leaving replicas on an unreachable member. */
  readonly ignoresMinimums?: boolean;
  /** Why the object cannot be divided among several members, if it cannot. */
  readonly indivisible?: string | undefined;
  /** The claims to run on, if they are in eligible members. Their group of `clusterAffinities` overrides `firstTerm`. */
  readonly claims?: ClaimOrder | undefined;
  /** Tries no group but that of the claims. */
  readonly staysWithClaims?: boolean;
}

export interface PlacementFailure {
  readonly reason: "NoClusterFit" | "Unschedulable" | "NotDivisible";
  readonly message: string;
}

export type ClusterChoice = { readonly clusters: TargetCluster[] } | { readonly refusal: PlacementFailure };

export function affinityTermsOf(placement: Placement): readonly (ClusterAffinity & { affinityName?: string })[] {
  return placement.clusterAffinities?.length ? placement.clusterAffinities : [placement.clusterAffinity ?? {}];
}

export function asksForDivision({ replicaScheduling }: Placement): boolean {
  return replicaScheduling !== undefined && replicaScheduling.replicaSchedulingType !== "Duplicated";
}

export function isDivided(placement: Placement, replicas: number | undefined): boolean {
  return replicas !== undefined && asksForDivision(placement);
}

export function isDividedByCapacity({ replicaScheduling }: Placement): boolean {
  return replicaScheduling?.replicaDivisionPreference === "Aggregated" ||
    replicaScheduling?.weightPreference?.dynamicWeight !== undefined;
}

/** @param members sorted by name */
export function chooseClusters(request: PlacementRequest, members: readonly Candidate[]): ClusterChoice {
  if (members.length === 0) return { refusal: { reason: "NoClusterFit", message: "The federation has no members" } };
  const terms = affinityTermsOf(request.placement);
  const available = members.filter(({ objection }) => objection === undefined);
  const claimsTerm = affinityIndexOfClaims(request.placement, request.claims ?? [], available);
  const first = claimsTerm < 0 ? request.firstTerm : claimsTerm;
  const inOrder = [...terms.slice(first), ...terms.slice(0, first)];
  const refusals: PlacementFailure[] = [];
  for (const term of claimsTerm >= 0 && request.staysWithClaims ? inOrder.slice(0, 1) : inOrder) {
    const choice = chooseWithin(term, request, members);
    if ("clusters" in choice) return choice;
    const { reason, message } = choice.refusal;
    refusals.push({ reason, message: term.affinityName === undefined ? message : `${term.affinityName}: ${message}` });
  }
  return {
    refusal: {
      reason: refusals[0]?.reason ?? "NoClusterFit",
      message: refusals.map(({ message }) => message).join(". "),
    },
  };
}

/** Returns the index of the first affinity term that covers the most of the oldest claims, or -1 if none covers any. */
export function affinityIndexOfClaims(
  placement: Placement,
  claims: ClaimOrder,
  members: readonly Pick<Candidate, "name" | "cluster">[],
): number {
  const terms = affinityTermsOf(placement);
  let best: typeof terms | undefined;
  for (const name of membersWithClaims(claims)) {
    const cluster = members.find((member) => member.name === name)?.cluster;
    const covering = (best ?? terms).filter((term) => cluster !== undefined && matchesAffinity(term, cluster));
    if (covering.length > 0) best = covering;
  }
  return terms.findIndex((term) => term === best?.[0]);
}

function chooseWithin(term: ClusterAffinity, request: PlacementRequest, members: readonly Candidate[]): ClusterChoice {
  const { placement, replicas } = request;
  const rejectionReason = (member: Candidate) =>
    matchesAffinity(term, member.cluster) ? member.objection : "does not match the cluster affinity";
  const refuse = (reason: PlacementFailure["reason"], what: string): ClusterChoice => {
    const absent = (term.clusterNames ?? []).filter((name) => !members.some((member) => member.name === name));
    const details = [
      ...members.flatMap((member) =>
        rejectionReason(member) === undefined ? [] : `${member.name} ${rejectionReason(member)}`
      ),
      ...absent.map((name) => `${name} is not a member`),
    ];
    return { refusal: { reason, message: details.length === 0 ? what : `${what} (${details.join("; ")})` } };
  };
  const divides = isDivided(placement, replicas);
  const capacity = (member: Candidate) => divides && isDividedByCapacity(placement) ? member.room + member.current : 0;
  const eligible = members.filter((member) => rejectionReason(member) === undefined)
    .sort((a, b) => b.rank - a.rank || capacity(b) - capacity(a));
  if (eligible.length === 0) return refuse("NoClusterFit", "No member fits");

  const constraints = placement.spreadConstraints ?? [];
  const chosen = spread(eligible, constraints);
  const unmet = constraints.find((each) => groupCount(chosen, each) < (request.ignoresMinimums ? 1 : minimumOf(each)));
  if (unmet !== undefined) {
    const wanted = `${minimumOf(unmet)} groups by ${unmet.spreadByField ?? "cluster"}`;
    return refuse(
      "NoClusterFit",
      `The spread constraints ask for ${wanted}, and ${groupCount(chosen, unmet)} can be had`,
    );
  }

  const shares = replicas === undefined || !divides ? undefined : divide(replicas, request, onClaims(request, chosen));
  if (shares === null) {
    return refuse("Unschedulable", `The members have room for ${sum(chosen.map(capacity))} of ${replicas} replicas`);
  }
  const clusters = chosen.flatMap(({ name }, i): TargetCluster[] => {
    if (replicas === undefined) return [{ name }];
    const share = shares?.[i] ?? replicas;
    return share > 0 || replicas === 0 ? [{ name, replicas: share }] : [];
  });
  if (clusters.length > 1 && request.indivisible !== undefined && asksForDivision(placement)) {
    const advice = "Choose one member, for example with the spread constraint maxGroups: 1";
    return { refusal: { reason: "NotDivisible", message: `${request.indivisible}. ${advice}` } };
  }
  return { clusters: clusters.sort((a, b) => a.name < b.name ? -1 : 1) };
}

function minimumOf({ minGroups }: SpreadConstraint): number {
  return minGroups || 1;
}

function groupCount(members: readonly Candidate[], { spreadByField = "cluster" }: SpreadConstraint): number {
  return new Set(members.flatMap(({ cluster }) => clusterFieldValues(cluster, spreadByField))).size;
}

/** Picks members in order: first to meet each zone, region or provider minimum, then up to the maximums. */
function spread(eligible: readonly Candidate[], constraints: readonly SpreadConstraint[]): Candidate[] {
  if (constraints.length === 0) return [...eligible];
  const chosen: Candidate[] = [];
  const fits = (member: Candidate) =>
    !chosen.includes(member) &&
    constraints.every((each) =>
      groupCount([member], each) > 0 && groupCount([...chosen, member], each) <= (each.maxGroups || Infinity)
    );
  for (const constraint of constraints.filter(({ spreadByField = "cluster" }) => spreadByField !== "cluster")) {
    for (const member of eligible) {
      const groups = groupCount(chosen, constraint);
      if (groups >= minimumOf(constraint)) break;
      if (fits(member) && groupCount([...chosen, member], constraint) > groups) chosen.push(member);
    }
  }
  for (const member of eligible) if (fits(member)) chosen.push(member);
  return eligible.filter((member) => chosen.includes(member));
}

export function staticWeightOf({ replicaScheduling }: Placement, cluster: Readonly<Cluster>): number {
  const rules = replicaScheduling?.weightPreference?.staticWeightList ?? [];
  return Math.max(0, ...rules.map(({ targetCluster, weight }) => matchesAffinity(targetCluster, cluster) ? weight : 0));
}

/** Returns the members as if the replicas ran on the oldest claims, so that only further replicas are divided. */
function onClaims({ claims, replicas = 0 }: PlacementRequest, members: readonly Candidate[]): readonly Candidate[] {
  if (claims === undefined) return members;
  const usable = claimsWithin(claims, (member) => members.some(({ name }) => name === member));
  const used = oldestClaims(usable, replicas).flat();
  return members.map((member) => {
    const current = replicasIn(used, member.name);
    return { ...member, current, room: Math.max(0, member.room + member.current - current) };
  });
}

/** Returns each member's share of `total`, or null if the members lack the capacity. */
function divide(
  total: number,
  { placement, mode, salt }: PlacementRequest,
  members: readonly Candidate[],
): number[] | null {
  const current = members.map((member) => member.current);
  const { replicaDivisionPreference } = placement.replicaScheduling ?? {};
  if (isDividedByCapacity(placement)) {
    const aggregates = replicaDivisionPreference === "Aggregated";
    return mode === "fresh"
      ? fillByCapacity(total, members.map(() => 0), members.map((member) => member.room + member.current), aggregates)
      : fillByCapacity(total, current, members.map((member) => member.room), aggregates);
  }
  const weightOf = ({ cluster }: Candidate) => staticWeightOf(placement, cluster);
  const rotationIndex = (member: Candidate) => (members.indexOf(member) + salt) % members.length;
  const tieOrder = members.toSorted((a, b) =>
    b.rank - a.rank || (mode === "fresh" ? 0 : b.current - a.current) || rotationIndex(a) - rotationIndex(b)
  );
  const apportioned = apportion(total, tieOrder.map(weightOf));
  const shares = members.map((member) => apportioned[tieOrder.indexOf(member)] ?? 0);
  return mode === "steady" ? scaleWithoutMoving(current, shares) : shares;
}
