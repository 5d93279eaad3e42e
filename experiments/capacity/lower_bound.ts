import type { LowerBound, ResourceAmounts } from "../model/answer_types.ts";

/**
 * Returns how many nodes some requests need by arithmetic alone, as if a pod could be split and run anywhere.
 * @param kept the room of the nodes that stay in any case
 * @param others the room of the nodes to choose from
 */
export function lowerBoundOf(
  requested: ResourceAmounts,
  kept: readonly ResourceAmounts[],
  others: readonly ResourceAmounts[],
): LowerBound {
  let bound: LowerBound = { nodes: kept.length, resource: null };
  for (const [resource, amount] of Object.entries(requested)) {
    let missing = kept.reduce((left, room) => left - (room[resource] ?? 0), amount);
    let nodes = kept.length;
    for (const room of others.map((each) => each[resource] ?? 0).sort((a, b) => b - a)) {
      if (missing <= 0 || room === 0) break;
      missing -= room;
      nodes++;
    }
    if (nodes > bound.nodes) bound = { nodes, resource };
  }
  return bound;
}
