import type { NodeInfo, PodInfo } from "../core/node_info.ts";
import { maxNodeScore, type Score } from "../core/plugin.ts";
import { leastRequested } from "./node_resources_fit.ts";

export const strategyTypes = ["LeastAllocated", "MostAllocated", "RequestedToCapacityRatio"] as const;

/** A configured scoring strategy for NodeResourcesFit: spreading, bin packing, or a custom curve. */
export interface ScoringStrategy {
  readonly type: typeof strategyTypes[number];
  /** If empty, cpu and memory are weighted equally. */
  readonly resources: readonly { readonly name: string; readonly weight: number }[];
  /** The points of the piecewise linear curve, by increasing utilization percentage. Scores range from 0 to 10. */
  readonly shape: readonly { readonly utilization: number; readonly score: number }[];
}

export function scoreForStrategy({ type, resources, shape }: ScoringStrategy): Score {
  const weightedResources = resources.length > 0
    ? resources
    : [{ name: "cpu", weight: 1 }, { name: "memory", weight: 1 }];
  const byCurve = type === "RequestedToCapacityRatio";
  function raw(pod: PodInfo, node: NodeInfo): number {
    let [sum, weights] = [0, 0];
    for (const { name, weight } of weightedResources) {
      const [requested, capacity] = amounts(name, pod, node);
      if (capacity === 0) continue;
      const utilization = leastRequested(capacity - Math.min(requested, capacity), capacity);
      const score = byCurve
        ? interpolate(shape, utilization)
        : type === "MostAllocated"
        ? utilization
        : leastRequested(requested, capacity);
      if (byCurve && score === 0) continue;
      sum += score * weight;
      weights += weight;
    }
    return weights === 0 ? 0 : byCurve ? Math.round(sum / weights) : Math.floor(sum / weights);
  }
  return { weight: 1, raw, normalize: "none" };
}

/** Returns a resource's requested amount, with the pod, and capacity. Unrequested extended resources give zeros. */
function amounts(
  name: string,
  { request }: PodInfo,
  { allocatable, used, nonZero }: NodeInfo,
): [requested: number, capacity: number] {
  if (name === "cpu") return [nonZero.cpu + request.nonZeroCpu, allocatable.cpu];
  if (name === "memory") return [nonZero.memory + request.nonZeroMemory, allocatable.memory];
  if (name === "ephemeral-storage") return [used.ephemeral + request.ephemeral, allocatable.ephemeral];
  const requestedAmount = request.extended.find(([each]) => each === name)?.[1] ?? 0;
  return requestedAmount === 0
    ? [0, 0]
    : [(used.extended.get(name) ?? 0) + requestedAmount, allocatable.extended.get(name) ?? 0];
}

function interpolate(shape: ScoringStrategy["shape"], utilization: number): number {
  const scale = maxNodeScore / 10;
  const from = shape.findLast((corner) => corner.utilization < utilization);
  const to = shape.find((corner) => corner.utilization >= utilization);
  if (from === undefined || to === undefined) return scale * ((from ?? to)?.score ?? 0);
  const rise = scale * (to.score - from.score) * (utilization - from.utilization);
  return scale * from.score + Math.trunc(rise / (to.utilization - from.utilization));
}
