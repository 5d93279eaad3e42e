/** Orders a workload's claims by age, so that it runs on the oldest ones, as a StatefulSet does in one cluster. */
import type { ClaimOrder, TargetCluster } from "../types.ts";
import { apportion, sum } from "./divide.ts";

/** Returns a member's replicas in a list that may name it several times, or not at all. */
export function replicasIn(clusters: readonly TargetCluster[], member: string): number {
  return sum(clusters.map(({ name, replicas = 0 }) => name === member ? replicas : 0));
}

/** Returns the members that have claims, beginning with the one that has the oldest. */
export function membersWithClaims(order: ClaimOrder): string[] {
  return [...new Set(order.flat().map(({ name }) => name))];
}

export function claimsWithin(order: ClaimOrder, isIncluded: (member: string) => boolean): ClaimOrder {
  return withoutEmpty(order.map((group) => group.filter(({ name }) => isIncluded(name))));
}

/** Returns the `count` oldest claims. A group that is needed only in part is divided in proportion. */
export function oldestClaims(order: ClaimOrder, count: number): ClaimOrder {
  let missing = count;
  return withoutEmpty(order.map((group) => {
    const sizes = group.map(({ replicas = 0 }) => replicas);
    const taken = apportion(Math.min(missing, sum(sizes)), sizes);
    missing -= sum(taken);
    return group.map(({ name }, i) => ({ name, replicas: taken[i] ?? 0 }));
  }));
}

/** Appends the claims that the members create to run `clusters`. */
export function withClaimsFor(order: ClaimOrder, clusters: readonly TargetCluster[]): ClaimOrder {
  const known = order.flat();
  const added = clusters.map(({ name, replicas = 0 }) => ({ name, replicas: replicas - replicasIn(known, name) }));
  return withoutEmpty([...order, added]);
}

/** Puts the claims that `clusters` use before the idle ones. After a lasting move, they have the current data. */
export function withUsedClaimsFirst(order: ClaimOrder, clusters: readonly TargetCluster[]): ClaimOrder {
  const oldest = oldestClaims(order, sum(clusters.map(({ replicas = 0 }) => replicas))).flat();
  if (clusters.every(({ name, replicas = 0 }) => replicasIn(oldest, name) === replicas)) return order;
  const used = firstInEachMember(order, (member) => replicasIn(clusters, member));
  const idle = order.map((group, i) =>
    group.map(({ name, replicas = 0 }) => ({ name, replicas: replicas - replicasIn(used[i] ?? [], name) }))
  );
  return withoutEmpty([...used, ...idle]);
}

/** Leaves each of `clusters` no more claims than it has replicas. Other members keep all of theirs. */
export function withoutClaimsBeyond(order: ClaimOrder, clusters: readonly TargetCluster[]): ClaimOrder {
  const limitOf = (member: string) => clusters.find(({ name }) => name === member)?.replicas ?? Infinity;
  return withoutEmpty(firstInEachMember(order, limitOf));
}

/** Returns each member's first claims, in groups that match those of `order` and may be empty. */
function firstInEachMember(order: ClaimOrder, countOf: (member: string) => number): ClaimOrder {
  const remaining = new Map(membersWithClaims(order).map((name) => [name, countOf(name)]));
  return order.map((group) =>
    group.map(({ name, replicas = 0 }) => {
      const taken = Math.min(replicas, remaining.get(name) ?? 0);
      remaining.set(name, (remaining.get(name) ?? 0) - taken);
      return { name, replicas: taken };
    })
  );
}

function withoutEmpty(order: ClaimOrder): ClaimOrder {
  return order.map((group) => group.filter(({ replicas = 0 }) => replicas > 0)).filter(({ length }) => length > 0);
}
