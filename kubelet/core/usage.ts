import type { Pod } from "../../api/gen/types.ts";
import { allContainers } from "../../api/pods.ts";
import type { MachineUsage } from "./machine_usage.ts";
import type { ObservedContainer } from "./types.ts";
import type { ContainerStats, RuntimeStats, SandboxStats, UsageStats } from "./usage_types.ts";

/** A snapshot of the host's and the containers' resource usage. */
export interface UsageSample {
  readonly machine: MachineUsage;
  readonly runtime: RuntimeStats;
}

export interface ContainerUsageEntry {
  readonly name: string;
  readonly container: ObservedContainer;
  readonly stats: ContainerStats;
}

export interface PodUsageEntry {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly startedAtMs: number;
  readonly stats: SandboxStats;
  readonly containers: readonly ContainerUsageEntry[];
  /** The pod's use of the node's disk; absent if it was not measured. */
  readonly storage?: UsedStorage;
}

export interface UsedStorage {
  readonly bytes: number;
  readonly files: number;
  /** The size of each of the pod's own volumes, by name. */
  readonly volumes: ReadonlyMap<string, number>;
}

export interface PodOnNode {
  readonly pod: Readonly<Pod>;
  readonly sandbox: { readonly id: string; readonly createdAtMs: number };
  readonly containers: readonly ObservedContainer[];
}

/** Joins the runtime's statistics with the pods that they belong to. */
export function podUsageEntries(pods: readonly PodOnNode[], { sandboxes, containers }: RuntimeStats): PodUsageEntry[] {
  const sandboxStatsById = new Map(sandboxes.map((each) => [each.id, each]));
  const containerStatsById = new Map(containers.map((each) => [each.id, each]));
  return pods.flatMap(({ pod, sandbox, containers: all }) => {
    const { namespace = "", name = "", uid = "" } = pod.metadata ?? {};
    const stats = sandboxStatsById.get(sandbox.id);
    if (stats === undefined) return [];
    const used = allContainers(pod.spec).flatMap((spec) => {
      const container = all.find((each) => each.name === spec.name && each.state === "running");
      const found = container === undefined ? undefined : containerStatsById.get(container.id);
      return container === undefined || found === undefined ? [] : [{ name: spec.name, container, stats: found }];
    });
    return [{ namespace, name, uid, startedAtMs: sandbox.createdAtMs, stats, containers: used }];
  });
}

/** Returns the average CPU usage between two samples in nanocores, or undefined if it is unknown. */
export function nanoCores(now: UsageStats, before: UsageStats | undefined, passedMs: number): number | undefined {
  if (now.cpuMicros === undefined || before?.cpuMicros === undefined || passedMs <= 0) return undefined;
  const used = now.cpuMicros - before.cpuMicros;
  return used < 0 ? undefined : Math.round(used * 1_000_000 / passedMs);
}
