import type { Node } from "../../api/gen/types.ts";
import { allocatableOf, type NodeInfo, type PodInfo, type Resources } from "../core/node_info.ts";
import { maxNodeScore, type Plugin } from "../core/plugin.ts";
import { insufficientResources, shortageBits, shortageReasons } from "./shortages.ts";

const noResources: Resources = { cpu: 0, memory: 0, ephemeral: 0, extended: new Map() };

function fitsEmptyNode(pod: PodInfo, node: Readonly<Node>): boolean {
  return insufficientResources(pod, allocatableOf(node), noResources, 0).length === 0;
}

/** Returns whether a node update increased a resource that the pod requests. */
function allocatableIncreased(pod: PodInfo, old: Readonly<Node>, node: Readonly<Node>): boolean {
  const before = allocatableOf(old);
  const after = allocatableOf(node);
  const { request } = pod;
  if (after.pods > before.pods) return true;
  return (request.cpu > 0 && after.cpu > before.cpu) ||
    (request.memory > 0 && after.memory > before.memory) ||
    (request.ephemeral > 0 && after.ephemeral > before.ephemeral) ||
    request.extended.some(([name, amount]) =>
      amount > 0 && (after.extended.get(name) ?? 0) > (before.extended.get(name) ?? 0)
    );
}

function requestDecreased(pod: PodInfo, old: PodInfo, changed: PodInfo): boolean {
  const { request } = pod;
  const less = (name: "cpu" | "memory" | "ephemeral") => request[name] > 0 && old.request[name] > changed.request[name];
  return less("cpu") || less("memory") || less("ephemeral");
}

/** (capacity - requested) * 100 / capacity in integers, exactly. */
export function leastRequested(requested: number, capacity: number): number {
  if (requested > capacity) return 0;
  const scaled = (capacity - requested) * maxNodeScore;
  if (capacity * maxNodeScore <= Number.MAX_SAFE_INTEGER) return Math.floor(scaled / capacity);
  return Number((BigInt(capacity) - BigInt(requested)) * BigInt(maxNodeScore) / BigInt(capacity));
}

/** Computes the LeastAllocated score: the mean free percentage of cpu and memory after adding the pod. */
function leastAllocated(pod: PodInfo, { allocatable, nonZero }: NodeInfo): number {
  let sum = 0;
  let weights = 0;
  if (allocatable.cpu !== 0) {
    sum += leastRequested(nonZero.cpu + pod.request.nonZeroCpu, allocatable.cpu);
    weights++;
  }
  if (allocatable.memory !== 0) {
    sum += leastRequested(nonZero.memory + pod.request.nonZeroMemory, allocatable.memory);
    weights++;
  }
  return weights === 0 ? 0 : Math.floor(sum / weights);
}

/**
 * Rejects nodes without enough allocatable resources or pod slots, and prefers emptier nodes. Scoring assumes 100m and
 * 200 MiB for containers without requests, and ignores resources that the node lacks.
 */
export const nodeResourcesFit = {
  name: "NodeResourcesFit",
  filter: {
    reject: (pod, node) => insufficientResources(pod, node.allocatable, node.used, node.pods.size),
    /** Preemption cannot help if the pod would not fit even on the empty node. */
    preemptible(pod, { allocatable }) {
      const { request } = pod;
      return request.cpu <= allocatable.cpu && request.memory <= allocatable.memory &&
        request.ephemeral <= allocatable.ephemeral &&
        request.extended.every(([name, amount]) => amount <= (allocatable.extended.get(name) ?? 0));
    },
    compiles: { bits: shortageBits, words: shortageReasons },
  },
  score: { weight: 1, raw: leastAllocated, normalize: "none", compiles: "fit" },
  hint(pod, event) {
    switch (event.kind) {
      case "NodeAdd":
        return fitsEmptyNode(pod, event.node);
      case "NodeUpdate":
        return fitsEmptyNode(pod, event.node) && allocatableIncreased(pod, event.old, event.node);
      case "AssignedPodDelete":
        return true;
      case "AssignedPodUpdate":
        return requestDecreased(pod, event.old, event.pod);
      case "PodUpdate":
        return requestDecreased(event.pod, event.old, event.pod);
      default:
        return false;
    }
  },
} satisfies Plugin;
