/** Helpers that divide replicas among members. All number arrays have one entry per member, in the same order. */

export function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, each) => total + each, 0);
}

/**
 * Webster's method, as Karmada's: each replica goes to the member with the highest weight / (2 * replicas + 1). A tie goes to
 * the member with fewer replicas, then to the earlier one. If `total` is at most the sum of whole weights, no member gets more
 * than its weight. Weights that are all 0 count as equal.
 */
export function apportion(total: number, weights: readonly number[]): number[] {
  const all = sum(weights);
  if (all === 0 && weights.length > 0) return apportion(total, weights.map(() => 1));
  // Start from a lower bound on each share, so that the loop's length does not depend on `total`.
  const shares = weights.map((weight) => ({
    weight,
    replicas: Math.max(0, Math.floor(total * weight / all) - weights.length),
  }));
  for (
    let remaining = total - sum(shares.map(({ replicas }) => replicas));
    remaining > 0 && shares.length > 0;
    remaining--
  ) {
    shares.reduce((best, each) => {
      const lead = each.weight * (2 * best.replicas + 1) - best.weight * (2 * each.replicas + 1);
      return lead > 0 || (lead === 0 && each.replicas < best.replicas) ? each : best;
    }).replicas++;
  }
  return shares.map(({ replicas }) => replicas);
}

/** Scales `current` to the sum of `goal` by only adding or only removing replicas, so that none moves. */
export function scaleWithoutMoving(current: readonly number[], goal: readonly number[]): number[] {
  const change = sum(goal) - sum(current);
  const sign = Math.sign(change);
  const steps = apportion(Math.abs(change), current.map((each, i) => Math.max(0, sign * ((goal[i] ?? 0) - each))));
  return current.map((each, i) => each + sign * (steps[i] ?? 0));
}

/**
 * Grows `current` to `total` in proportion to `room`. Returns null if the replicas do not fit.
 * @param aggregates fills as few members as possible, in order
 */
export function fillByCapacity(
  total: number,
  current: readonly number[],
  room: readonly number[],
  aggregates: boolean,
): number[] | null {
  const missing = total - sum(current);
  if (missing <= 0) return apportion(total, current);
  if (sum(room) < missing) return null;
  const used = aggregates ? room.map((each, i) => sum(room.slice(0, i)) < missing ? each : 0) : room;
  return apportion(missing, used).map((added, i) => added + (current[i] ?? 0));
}
