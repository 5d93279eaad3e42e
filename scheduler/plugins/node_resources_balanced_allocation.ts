import { maxNodeScore, type Plugin } from "../core/plugin.ts";

/**
 * Scores how equal cpu and memory utilization are: 100 if equal or if the node lacks one, 50 if one is full and the
 * other empty. The arithmetic follows upstream's order, so that rounding matches.
 */
export function balanceScore(
  used: { readonly cpu: number; readonly memory: number },
  allocatable: { readonly cpu: number; readonly memory: number },
): number {
  if (allocatable.cpu === 0 || allocatable.memory === 0) return maxNodeScore;
  const cpu = Math.min(used.cpu / allocatable.cpu, 1);
  const memory = Math.min(used.memory / allocatable.memory, 1);
  const deviation = Math.abs((cpu - memory) / 2);
  return Math.trunc((1 - deviation) * maxNodeScore);
}

/** Scores 75 if the pod leaves a node's balance unchanged, up to 100 if it improves it (kubernetes#135573, v1.36). */
export const nodeResourcesBalancedAllocation = {
  name: "NodeResourcesBalancedAllocation",
  score: {
    weight: 1,
    raw(pod, { allocatable, used }) {
      const after = { cpu: used.cpu + pod.request.cpu, memory: used.memory + pod.request.memory };
      const half = maxNodeScore / 2;
      return half + Math.trunc((half + balanceScore(after, allocatable) - balanceScore(used, allocatable)) / 2);
    },
    normalize: "none",
    applies: (pod) => pod.request.cpu !== 0 || pod.request.memory !== 0,
    compiles: "balance",
  },
} satisfies Plugin;

/** Scores the balance of a node with the pod on it, as earlier versions do. */
export const absoluteBalance = {
  name: nodeResourcesBalancedAllocation.name,
  score: {
    weight: 1,
    raw: (pod, { allocatable, used }) =>
      balanceScore({ cpu: used.cpu + pod.request.cpu, memory: used.memory + pod.request.memory }, allocatable),
    normalize: "none",
    applies: nodeResourcesBalancedAllocation.score.applies,
    compiles: "balance",
    isAbsolute: true,
  },
} satisfies Plugin;
