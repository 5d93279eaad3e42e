/** Controllers create their pods at the same time, so an answer must not rest on one order of arrival. */
import { type Prng, prng } from "../../../base/prng.ts";
import { requestsOf } from "../amounts.ts";
import type { ClusterPod } from "../contents.ts";

export type Order = <T extends Pick<ClusterPod, "pod">>(pods: readonly T[]) => T[];

const orderCounts = { min: 2, max: 16 };
/** The orders of a question together place about this many pods, unless that leaves fewer than the least number. */
const placementsMax = 20_000;

export function shuffled<T>(items: readonly T[], random: Prng): T[] {
  return items.map((item) => ({ item, key: random.next() })).sort((a, b) => a.key - b.key).map(({ item }) => item);
}

/**
 * Returns the orders to try. The first is random. The next two begin with the smallest pods, which may leave the large
 * ones only fragments, and the others are random again. @param podCount the pods that one order may place
 */
export function ordersOf(seed: number, podCount: number): Order[] {
  const length = Math.min(orderCounts.max, Math.max(orderCounts.min, Math.floor(placementsMax / podCount)));
  return Array.from({ length }, (_, i): Order => (pods) => {
    const resource = i === 1 ? "cpu" : i === 2 ? "memory" : undefined;
    const mixed = shuffled(pods, prng(seed + i * 7_919));
    if (resource === undefined) return mixed;
    return mixed.sort((a, b) => (requestsOf(a.pod)[resource] ?? 0) - (requestsOf(b.pod)[resource] ?? 0));
  });
}

/** Returns the key that breaks a pod's ties, which is the same in a live run and a virtual one. */
export function tieBreakKey(seed: number, row: number): string {
  return `${seed}-${row}`;
}
