import type { CgroupStats } from "../../../containers/mod.ts";
import { fromUtf8 } from "../../../base/bytes.ts";
import type { Disk } from "../../../platform/mod.ts";
import type { InterfaceStats, UsageStats } from "../host_types.ts";

/** Converts a cgroup's counters, and leaves out those that its kernel lacks. */
export function usageOf(stats: CgroupStats): UsageStats {
  const { cpuNanoseconds, memoryUsageBytes, memoryWorkingSetBytes, memoryRssBytes, pids } = stats;
  return {
    ...(cpuNanoseconds === null ? {} : { cpuMicros: Math.round(cpuNanoseconds / 1000) }),
    ...(memoryUsageBytes === null ? {} : {
      memory: {
        usageBytes: memoryUsageBytes,
        workingSetBytes: memoryWorkingSetBytes ?? memoryUsageBytes,
        rssBytes: memoryRssBytes ?? 0,
        pageFaults: stats.pageFaults ?? 0,
        majorPageFaults: stats.majorPageFaults ?? 0,
      },
    }),
    ...(pids === null ? {} : { processes: pids }),
    ...(stats.memoryCacheBytes === null ? {} : { cacheBytes: stats.memoryCacheBytes }),
    ...(stats.memorySwapBytes === null ? {} : { swapBytes: stats.memorySwapBytes }),
    ...(stats.cpuPeriods === null || stats.cpuPeriods === 0 ? {} : {
      throttling: {
        periods: stats.cpuPeriods,
        throttledPeriods: stats.cpuThrottledPeriods ?? 0,
        throttledMicros: Math.round((stats.cpuThrottledNanoseconds ?? 0) / 1000),
      },
    }),
    ...(stats.disks.length === 0 ? {} : { disks: stats.disks }),
  };
}

/** Reads the interfaces of a process's network namespace, without the loopback. */
export async function readInterfaces(disk: Disk, pid: number): Promise<InterfaceStats[]> {
  return parseNetDev(fromUtf8(await disk.readFile(`/proc/${pid}/net/dev`)));
}

/** Parses /proc/net/dev. After two header lines, each has eight receive and then eight transmit counters. */
export function parseNetDev(text: string): InterfaceStats[] {
  return text.trimEnd().split("\n").slice(2).flatMap((line) => {
    const [name = "", counts = ""] = line.split(":");
    const numbers = counts.trim().split(/\s+/).map(Number);
    if (name.trim() === "lo") return [];
    return [{
      name: name.trim(),
      receivedBytes: numbers[0] ?? 0,
      receiveErrors: numbers[2] ?? 0,
      sentBytes: numbers[8] ?? 0,
      sendErrors: numbers[10] ?? 0,
      receivedPackets: numbers[1] ?? 0,
      receiveDrops: numbers[3] ?? 0,
      sentPackets: numbers[9] ?? 0,
      sendDrops: numbers[11] ?? 0,
    }];
  });
}
