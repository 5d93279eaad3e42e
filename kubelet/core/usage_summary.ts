import { formatTime } from "../../api/time.ts";
import type { MachineUsage } from "./machine_usage.ts";
import { nanoCores, type PodUsageEntry, type UsageSample } from "./usage.ts";
import type { InterfaceStats, UsageStats } from "./usage_types.ts";

export interface DiskUsage {
  readonly totalBytes: number;
  readonly freeBytes: number;
  readonly totalFiles: number;
  readonly freeFiles: number;
}

/**
 * Returns the body of `GET /stats/summary`. @see k8s.io/kubelet/pkg/apis/stats/v1alpha1
 * @param before an earlier sample for computing CPU rates, or null if there is none yet
 */
export function usageSummary(
  nodeName: string,
  pods: readonly PodUsageEntry[],
  disk: DiskUsage,
  now: UsageSample,
  before: UsageSample | null,
): unknown {
  const time = formatTime(now.runtime.takenAtMs);
  const elapsedMs = now.runtime.takenAtMs - (before?.runtime.takenAtMs ?? 0);
  const earlier = new Map<string, UsageStats>();
  for (const each of [...before?.runtime.sandboxes ?? [], ...before?.runtime.containers ?? []]) {
    earlier.set(each.id, each);
  }

  function cpuAndMemory(stats: UsageStats, old: UsageStats | undefined) {
    const { cpuMicros, memory } = stats;
    const rate = nanoCores(stats, old, elapsedMs);
    return {
      ...(cpuMicros === undefined ? {} : {
        cpu: {
          time,
          ...(rate === undefined ? {} : { usageNanoCores: rate }),
          usageCoreNanoSeconds: cpuMicros * 1000,
        },
      }),
      ...(memory === undefined ? {} : { memory: { time, ...memory } }),
    };
  }

  const fileSystem = {
    time,
    availableBytes: disk.freeBytes,
    capacityBytes: disk.totalBytes,
    inodesFree: disk.freeFiles,
    inodes: disk.totalFiles,
  };
  const used = { usedBytes: disk.totalBytes - disk.freeBytes, inodesUsed: disk.totalFiles - disk.freeFiles };
  return {
    node: {
      nodeName,
      startTime: formatTime(now.machine.bootedAtMs),
      ...cpuAndMemory(machineStats(now.machine), before === null ? undefined : machineStats(before.machine)),
      network: network(time, now.machine.interfaces),
      fs: { ...fileSystem, ...used },
      runtime: { imageFs: { ...fileSystem, ...used } },
    },
    pods: pods.map(({ namespace, name, uid, startedAtMs, stats, containers, storage }) => ({
      podRef: { name, namespace, uid },
      startTime: formatTime(startedAtMs),
      containers: containers.map(({ name, container, stats }) => ({
        name,
        startTime: formatTime(container.startedAtMs),
        ...cpuAndMemory(stats, earlier.get(stats.id)),
        ...(stats.writableBytes === undefined ? {} : {
          rootfs: { ...fileSystem, usedBytes: stats.writableBytes, inodesUsed: stats.writableInodes ?? 0 },
        }),
        ...(stats.logBytes === undefined ? {} : { logs: { ...fileSystem, usedBytes: stats.logBytes } }),
      })),
      ...cpuAndMemory(stats, earlier.get(stats.id)),
      ...(stats.interfaces === undefined ? {} : { network: network(time, stats.interfaces) }),
      ...(storage === undefined ? {} : {
        volume: [...storage.volumes].map(([name, usedBytes]) => ({ ...fileSystem, name, usedBytes })),
        "ephemeral-storage": { ...fileSystem, usedBytes: storage.bytes, inodesUsed: storage.files },
      }),
      ...(stats.processes === undefined ? {} : { process_stats: { process_count: stats.processes } }),
    })),
  };
}

/** Converts the host's usage to the format used for containers. */
export function machineStats(machine: MachineUsage): UsageStats {
  const { cpuMicros, totalBytes, freeBytes, availableBytes } = machine;
  const workingSetBytes = totalBytes - availableBytes;
  const usageBytes = totalBytes - freeBytes;
  return {
    cpuMicros,
    memory: { usageBytes, workingSetBytes, rssBytes: workingSetBytes, pageFaults: 0, majorPageFaults: 0 },
  };
}

function network(time: string, interfaces: readonly InterfaceStats[]) {
  const all = interfaces.map((each) => ({
    name: each.name,
    rxBytes: each.receivedBytes,
    rxErrors: each.receiveErrors,
    txBytes: each.sentBytes,
    txErrors: each.sendErrors,
  }));
  return { time, ...all[0], interfaces: all };
}
