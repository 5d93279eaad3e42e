import type { Deployment } from "../../api/gen/types.ts";
import { scaledValue } from "../../api/int_or_string.ts";

export interface ReplicaCounts {
  readonly name: string;
  /** The position in creation order, oldest first. */
  readonly age: number;
  /** The ReplicaSet's `spec.replicas`, including the pending change. */
  replicas: number;
  /**
   * `status.replicas`, which exceeds `replicas` until a scale-down completes. Infinity if the latest spec has not been
   * observed, because pods may still be created for an earlier size.
   */
  readonly present: number;
  readonly available: number;
  /** The Deployment's replicas + maxSurge when this ReplicaSet was last scaled, or 0 if not recorded. */
  readonly maxReplicasBefore: number;
}

export interface RolloutLimits {
  readonly surge: number;
  readonly unavailable: number;
}

/** Resolves maxSurge (rounded up) and maxUnavailable (rounded down). If both were 0, no rollout could start. */
export function rolloutLimitsOf(deployment: Readonly<Deployment>): RolloutLimits {
  const { strategy, replicas = 1 } = deployment.spec ?? {};
  if (strategy?.type === "Recreate") return { surge: 0, unavailable: 0 };
  const rolling = strategy?.rollingUpdate;
  const surge = scaledValue(rolling?.maxSurge ?? "25%", replicas, "up") ?? 0;
  let unavailable = scaledValue(rolling?.maxUnavailable ?? "25%", replicas, "down") ?? 0;
  if (surge === 0 && unavailable === 0) unavailable = 1;
  return { surge, unavailable: Math.min(unavailable, replicas) };
}

/** Unlike upstream, this counts pods awaiting deletion against maxSurge. `all` includes the new ReplicaSet. */
export function newReplicaSetSize(
  newShare: ReplicaCounts,
  all: readonly ReplicaCounts[],
  desired: number,
  { surge }: RolloutLimits,
): number {
  if (newShare.replicas >= desired) return desired;
  const surgeLeft = desired + surge - all.reduce((sum, share) => sum + Math.max(share.replicas, share.present), 0);
  if (surgeLeft <= 0) return newShare.replicas;
  return newShare.replicas + Math.min(surgeLeft, desired - newShare.replicas);
}

/**
 * Shrinks `olds` in place, unavailable pods first, so that `desired - unavailable` pods stay available. Returns whether
 * any ReplicaSet shrank.
 */
export function scaleDownOldSets(
  newShare: ReplicaCounts,
  olds: readonly ReplicaCounts[],
  desired: number,
  { unavailable }: RolloutLimits,
): boolean {
  if (totalReplicas(olds) === 0) return false;
  const minAvailable = desired - unavailable;
  const newUnavailable = Math.max(0, newShare.replicas - newShare.available);
  const all = [...olds, newShare];
  let maxScaledDown = totalReplicas(all) - minAvailable - newUnavailable;
  if (maxScaledDown <= 0) return false;
  const ordered = [...olds].sort((a, b) => a.age - b.age);
  let scaledDownCount = 0;
  for (const old of ordered) {
    const unavailableRemoved = Math.min(maxScaledDown, Math.max(0, old.replicas - old.available));
    old.replicas -= unavailableRemoved;
    maxScaledDown -= unavailableRemoved;
    scaledDownCount += unavailableRemoved;
  }
  // Do not count available pods above `replicas`, because they are about to be deleted.
  let spare = all.reduce((sum, share) => sum + Math.min(share.replicas, share.available), 0) - minAvailable;
  for (const old of ordered) {
    const scaleDownCount = Math.max(0, Math.min(old.replicas, spare));
    old.replicas -= scaleDownCount;
    spare -= scaleDownCount;
    scaledDownCount += scaleDownCount;
  }
  return scaledDownCount > 0;
}

/**
 * Distributes a change in the Deployment's size over its active ReplicaSets in proportion to their sizes, so that
 * scaling during a rollout keeps their ratio. The largest gets the remainder. Mutates `shares`.
 */
export function scaleProportionally(
  shares: readonly ReplicaCounts[],
  desired: number,
  { surge }: RolloutLimits,
  replicasBefore: number,
): void {
  const allowed = desired > 0 ? desired + surge : 0;
  const toAdd = allowed - totalReplicas(shares);
  const newerFirst = toAdd > 0 ? -1 : 1;
  const ordered = [...shares].sort((a, b) => b.replicas - a.replicas || newerFirst * (a.age - b.age));
  let added = 0;
  for (const share of ordered) {
    if (toAdd === 0 || share.replicas === 0) continue;
    const part = proportionOf(share, desired, surge, replicasBefore);
    const remaining = toAdd - added;
    const change = toAdd > 0 ? Math.min(part, remaining) : Math.max(part, remaining);
    share.replicas += change;
    added += change;
  }
  const [largest] = ordered;
  if (largest !== undefined) largest.replicas += toAdd - added;
  for (const share of ordered) share.replicas = Math.max(0, share.replicas);
}

/** Returns the change in replicas, possibly negative, that keeps this ReplicaSet's proportion of the Deployment. */
function proportionOf(share: ReplicaCounts, desired: number, surge: number, replicasBefore: number): number {
  if (desired === 0) return -share.replicas;
  const before = share.maxReplicasBefore > 0 ? share.maxReplicasBefore : replicasBefore;
  if (before <= 0) return 0;
  return Math.round(share.replicas * (desired + surge) / before) - share.replicas;
}

export function totalReplicas(shares: readonly ReplicaCounts[]): number {
  return shares.reduce((sum, share) => sum + share.replicas, 0);
}
