import type { NodeInfo, PodInfo } from "../core/node_info.ts";
import { maxNodeScore, type Score, type ScoredResource } from "../core/plugin.ts";
import { extendedRequest } from "../core/requests.ts";
import { leastRequested, nodeResourcesFit } from "./node_resources_fit.ts";

export const strategyTypes = ["LeastAllocated", "MostAllocated", "RequestedToCapacityRatio"] as const;

/** A configured scoring strategy for NodeResourcesFit: spreading, bin packing, or a custom curve. */
export interface ScoringStrategy {
  readonly type: typeof strategyTypes[number];
  /** If empty, cpu and memory are weighted equally. */
  readonly resources: readonly { readonly name: string; readonly weight: number }[];
  /** The points of the piecewise linear curve, by increasing utilization percentage. Scores range from 0 to 10. */
  readonly shape: readonly { readonly utilization: number; readonly score: number }[];
}

/** The kernel sums weights in a few bits (`maxStrategyWeight` of asm/). It takes 26 resources of the highest weight. */
const maxCompiledWeight = 2621;

export function scoreForStrategy({ type, resources: listed, shape }: ScoringStrategy): Score {
  const named = listed.length > 0 ? listed : [{ name: "cpu", weight: 1 }, { name: "memory", weight: 1 }];
  const isDefault = type === "LeastAllocated" && named.map(({ name }) => name).sort().join() === "cpu,memory" &&
    named.every(({ weight }) => weight > 0 && weight === named[0]?.weight);
  if (isDefault) return nodeResourcesFit.score;
  const resources = named.map(({ name, weight }) => scoredResource(name, weight));
  const byCurve = type === "RequestedToCapacityRatio";
  const percentage = type === "LeastAllocated" ? "free" : "used";
  // As upstream does, a curve leaves out a resource that scores 0.
  const scores = Array.from({ length: 101 }, (_, percent) => byCurve ? interpolate(shape, percent) || null : percent);
  function raw(pod: PodInfo, node: NodeInfo): number {
    let sum = 0, weights = 0;
    for (const { weight, allocatable, used, wanted } of resources) {
      const capacity = allocatable(node);
      const request = wanted(pod);
      if (capacity === 0 || request < 0) continue;
      const requested = Math.min(used(node) + request, capacity);
      const score = scores[leastRequested(percentage === "free" ? requested : capacity - requested, capacity)] ?? null;
      if (score === null) continue;
      sum += score * weight;
      weights += weight;
    }
    return weights === 0 ? 0 : byCurve ? Math.round(sum / weights) : Math.floor(sum / weights);
  }
  const fitsKernel = named.every(({ weight }) => Number.isInteger(weight) && weight > 0) &&
    named.reduce((sum, { weight }) => sum + weight, 0) <= maxCompiledWeight;
  const strategy = { resources, percentage, scores, isRounded: byCurve } as const;
  return { weight: 1, raw, normalize: "none", ...fitsKernel && { compiles: "fit", strategy } };
}

/** Cpu and memory count with their defaults for scoring. An extended resource counts only for pods that request it. */
function scoredResource(name: string, weight: number): ScoredResource {
  switch (name) {
    case "cpu":
      return {
        weight,
        allocatable: (node) => node.allocatable.cpu,
        used: (node) => node.nonZero.cpu,
        wanted: (pod) => pod.request.nonZeroCpu,
      };
    case "memory":
      return {
        weight,
        allocatable: (node) => node.allocatable.memory,
        used: (node) => node.nonZero.memory,
        wanted: (pod) => pod.request.nonZeroMemory,
      };
    case "ephemeral-storage":
      return {
        weight,
        allocatable: (node) => node.allocatable.ephemeral,
        used: (node) => node.used.ephemeral,
        wanted: (pod) => pod.request.ephemeral,
      };
    default:
      return {
        weight,
        allocatable: (node) => node.allocatable.extended.get(name) ?? 0,
        used: (node) => node.used.extended.get(name) ?? 0,
        wanted: (pod) => extendedRequest(pod.request, name) || -1,
      };
  }
}

function interpolate(shape: ScoringStrategy["shape"], utilization: number): number {
  const scale = maxNodeScore / 10;
  const from = shape.findLast((corner) => corner.utilization < utilization);
  const to = shape.find((corner) => corner.utilization >= utilization);
  if (from === undefined || to === undefined) return scale * ((from ?? to)?.score ?? 0);
  const rise = scale * (to.score - from.score) * (utilization - from.utilization);
  return scale * from.score + Math.trunc(rise / (to.utilization - from.utilization));
}
