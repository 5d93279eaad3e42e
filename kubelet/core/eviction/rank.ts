import type { Pod } from "../../../api/gen/types.ts";
import { podRequests } from "../../../api/pods.ts";
import { integerValue } from "../../../api/quantity.ts";
import type { StarvedResource } from "./thresholds.ts";

/** A pod's resource usage. A field is absent if it was not measured. */
export interface PodUsage {
  /** The working set. */
  readonly memoryBytes?: number;
  readonly processes?: number;
  /** The disk usage of the containers' writable layers and logs, and of the pod's local volumes. */
  readonly diskBytes?: number;
  readonly diskFiles?: number;
  readonly containers: readonly ContainerUsage[];
}

export interface ContainerUsage {
  readonly name: string;
  readonly memoryBytes?: number;
  readonly diskBytes?: number;
}

export interface Candidate {
  readonly pod: Readonly<Pod>;
  /** Null if the usage is unknown. Such pods are evicted first. */
  readonly usage: PodUsage | null;
}

/** Sorts pods into eviction order: those above their request first, then lowest priority, then largest excess. */
export function rankForEviction<T extends Candidate>(candidates: readonly T[], resource: StarvedResource): T[] {
  const ranked = candidates.map((candidate) => ({ candidate, ...rankOf(candidate, resource) }));
  const byExcess = resource === "pids"
    ? () => 0
    : (a: EvictionRank, b: EvictionRank) => Number(b.exceeds) - Number(a.exceeds);
  ranked.sort((a, b) =>
    byExcess(a, b) || a.priority - b.priority || (b.excess > a.excess ? 1 : b.excess < a.excess ? -1 : 0)
  );
  return ranked.map(({ candidate }) => candidate);
}

interface EvictionRank {
  readonly exceeds: boolean;
  readonly priority: number;
  readonly excess: number;
}

function rankOf({ pod, usage }: Candidate, resource: StarvedResource): EvictionRank {
  const used = usage === null ? undefined : usedOf(usage, resource);
  const excess = used === undefined ? Infinity : used - requestOf(pod, resource);
  return { exceeds: excess > 0, priority: pod.spec?.priority ?? 0, excess };
}

function usedOf(usage: PodUsage, resource: StarvedResource): number | undefined {
  switch (resource) {
    case "memory":
      return usage.memoryBytes;
    case "pids":
      return usage.processes;
    case "ephemeral-storage":
      return usage.diskBytes;
    case "inodes":
      return usage.diskFiles;
  }
}

/** Returns a pod's request for a resource. It is 0 for inodes and PIDs, which cannot be requested. */
function requestOf(pod: Readonly<Pod>, resource: StarvedResource): number {
  const request = podRequests(pod).get(resource);
  return request === undefined ? 0 : integerValue(request);
}
