import type { Pod } from "../../api/gen/types.ts";
import type { PodUsage } from "../core/eviction/rank.ts";
import { hasStorageLimits } from "../core/eviction/storage_limits.ts";
import { type PodOnNode, podUsageEntries } from "../core/usage.ts";
import type { ContainerRuntime } from "../runtime/types.ts";
import type { Volumes } from "../volumes/types.ts";
import type { EvictionDeps } from "./eviction_manager.ts";
import { measureStorage } from "./pod_storage.ts";

export interface PodMeters {
  readonly runtime: ContainerRuntime;
  readonly volumes: Volumes;
  readonly pods: () => readonly PodOnNode[];
}

/** Measures pod usage on demand, so that nothing is measured while the node has enough free resources. */
export function podMeters(meters: PodMeters): Pick<EvictionDeps, "storageOf" | "usageOf"> {
  return {
    storageOf: async (pod) => hasStorageLimits(pod) ? await measureStorage(pod, meters) : null,
    usageOf: (resource) => resource === "memory" || resource === "pids" ? countedUsage(meters) : diskUsage(meters),
  };
}

/** Returns a lookup of memory and PID usage, or null for plain processes, which can escape the accounting. */
async function countedUsage({ runtime, pods }: PodMeters): Promise<((pod: Readonly<Pod>) => PodUsage | null) | null> {
  const stats = runtime.name === "process" ? undefined : await runtime.stats?.();
  if (stats === undefined) return null;
  const byUid = new Map<string, PodUsage>();
  for (const { uid, stats: { memory, processes }, containers } of podUsageEntries(pods(), stats)) {
    const ofContainers = containers.map(({ name, stats: { memory } }) => (
      { name, ...(memory === undefined ? {} : { memoryBytes: memory.workingSetBytes }) }
    ));
    byUid.set(uid, {
      ...(memory === undefined ? {} : { memoryBytes: memory.workingSetBytes }),
      ...(processes === undefined ? {} : { processes }),
      containers: ofContainers,
    });
  }
  return (pod) => byUid.get(pod.metadata?.uid ?? "") ?? null;
}

async function diskUsage(meters: PodMeters): Promise<(pod: Readonly<Pod>) => PodUsage | null> {
  const byUid = new Map<string, PodUsage>();
  for (const { pod } of meters.pods()) {
    const { volumes, containers, files } = await measureStorage(pod, meters);
    const all = [...volumes.values(), ...containers.map(({ bytes }) => bytes)];
    byUid.set(pod.metadata?.uid ?? "", {
      diskBytes: all.reduce((sum, each) => sum + each, 0),
      diskFiles: files,
      containers: containers.map(({ name, bytes }) => ({ name, diskBytes: bytes })),
    });
  }
  return (pod) => byUid.get(pod.metadata?.uid ?? "") ?? null;
}
