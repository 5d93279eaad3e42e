/** Handles nodes that are limited to a share of the machine's CPU and memory. */
import { formatQuantity, quantityFromInteger } from "../../api/quantity.ts";
import type { Observations } from "./eviction/thresholds.ts";
import type { MachineUsage } from "./machine_usage.ts";
import type { UsageStats } from "./usage_types.ts";

/** An absent field stands for all that the machine has. */
export interface NodeSize {
  readonly cpuMillis?: number | undefined;
  readonly memoryBytes?: number | undefined;
}

export function hasSizeLimit({ cpuMillis, memoryBytes }: NodeSize = {}): boolean {
  return (cpuMillis ?? memoryBytes) !== undefined;
}

/** Returns the size as quantities of a Node's capacity. */
export function quantitiesOf({ cpuMillis, memoryBytes }: NodeSize = {}): Record<string, string> {
  return {
    ...cpuMillis !== undefined && { cpu: cpuMillis % 1_000 === 0 ? `${cpuMillis / 1_000}` : `${cpuMillis}m` },
    ...memoryBytes !== undefined && { memory: formatQuantity(quantityFromInteger(memoryBytes, "BinarySI")) },
  };
}

/** Replaces the machine's usage by that of the node's cgroup, for each resource of which the node has a share. */
export function sizedNodeUsage(
  machine: MachineUsage,
  { cpuMillis, memoryBytes }: NodeSize,
  used: UsageStats,
): MachineUsage {
  const { cpuMicros, memory } = used;
  return {
    ...machine,
    ...cpuMillis !== undefined && cpuMicros !== undefined && { cpuMicros, cores: cpuMillis / 1_000 },
    ...memoryBytes !== undefined && memory !== undefined && {
      totalBytes: memoryBytes,
      freeBytes: Math.max(0, memoryBytes - memory.usageBytes),
      availableBytes: Math.max(0, memoryBytes - memory.workingSetBytes),
    },
  };
}

/** Computes the `memory.available` signal from the node's memory limit, capped at what the machine has available. */
export function sizedNodeSignals(
  machine: Observations,
  { memoryBytes }: NodeSize,
  { memory }: UsageStats,
): Observations {
  if (memoryBytes === undefined || memory === undefined) return machine;
  const left = Math.max(0, memoryBytes - memory.workingSetBytes);
  const available = Math.min(left, machine.get("memory.available")?.available ?? Infinity);
  return new Map(machine).set("memory.available", { available, capacity: memoryBytes });
}
