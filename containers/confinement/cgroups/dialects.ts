import { cpuPeriodMicros, cpuQuotaMicros, cpuShares, cpuWeight, hugePageFileSize } from "./conversions.ts";
import type { Controller } from "./hierarchies.ts";
import type { CgroupResources, CgroupStats, DiskIoStats } from "./types.ts";

export interface CgroupFileWrite {
  readonly controller: Controller;
  readonly file: string;
  readonly value: string;
  /** `missing` allows the file to be absent, and `refused` also allows the kernel to reject the value. */
  readonly tolerate?: "missing" | "refused";
}

export interface CgroupDialect {
  /**
   * Returns the writes that apply `resources` (OCI `linux.resources`), in order.
   * @param isNew whether the cgroup was just created, so that absent limits need not be reset
   * @param pageSizes the host's huge page sizes, such as `2Mi`
   */
  settings(resources: CgroupResources, isNew: boolean, pageSizes: readonly string[]): CgroupFileWrite[];
  readonly memoryUsage: string;
  readonly memoryEvents: string;
  /** Reads the statistics. @param read returns a file's text, or null if it does not exist */
  stats(read: (controller: Controller, file: string) => Promise<string | null>): Promise<CgroupStats>;
}

function hugePages(resources: CgroupResources, pageSizes: readonly string[], limitFile: string): CgroupFileWrite[] {
  if (resources.hugePages === undefined) return [];
  const limitsByPageSize = { ...Object.fromEntries(pageSizes.map((size) => [size, 0])), ...resources.hugePages };
  return Object.entries(limitsByPageSize).flatMap(([size, bytes]) => {
    const name = hugePageFileSize(size);
    return name === null ? [] : [{ controller: "hugetlb", file: `hugetlb.${name}.${limitFile}`, value: String(bytes) }];
  });
}

function sharesOf({ cpuRequestMillis, cpuLimitMillis }: CgroupResources): number {
  return cpuShares(cpuRequestMillis ?? cpuLimitMillis ?? 0);
}

export const cgroupV1Dialect: CgroupDialect = {
  settings(resources, isNew, pageSizes) {
    const { cpuLimitMillis, memoryLimitBytes, pidsLimit } = resources;
    const settings: CgroupFileWrite[] = [{ controller: "cpu", file: "cpu.shares", value: String(sharesOf(resources)) }];
    if (cpuLimitMillis !== undefined || !isNew) {
      const quota = cpuLimitMillis === undefined ? "-1" : String(cpuQuotaMicros(cpuLimitMillis));
      settings.push({ controller: "cpu", file: "cpu.cfs_quota_us", value: quota });
    }
    if (memoryLimitBytes !== undefined || !isNew) {
      const value = String(memoryLimitBytes ?? -1);
      const memswSetting = { controller: "memory", file: "memory.memsw.limit_in_bytes", value } as const;
      // The memory+swap limit may never be below the memory limit, so it is written first when growing and last when
      // shrinking.
      if (!isNew) settings.push({ ...memswSetting, tolerate: "refused" });
      settings.push({ controller: "memory", file: "memory.limit_in_bytes", value });
      settings.push({ ...memswSetting, tolerate: "missing" });
    }
    if (memoryLimitBytes === undefined) {
      settings.push({ controller: "memory", file: "memory.swappiness", value: "0", tolerate: "refused" });
    }
    if (pidsLimit !== undefined || !isNew) {
      settings.push({ controller: "pids", file: "pids.max", value: String(pidsLimit ?? "max") });
    }
    return [...settings, ...hugePages(resources, pageSizes, "limit_in_bytes")];
  },
  memoryUsage: "memory.usage_in_bytes",
  memoryEvents: "memory.oom_control",
  async stats(read) {
    const [time, cpu, usage, memory, pids] = await Promise.all([
      read("cpuacct", "cpuacct.usage"),
      read("cpu", "cpu.stat"),
      read("memory", "memory.usage_in_bytes"),
      read("memory", "memory.stat"),
      read("pids", "pids.current"),
    ]);
    return {
      cpuNanoseconds: numberIn(time),
      cpuPeriods: flatKeyedValue(cpu, "nr_periods"),
      cpuThrottledPeriods: flatKeyedValue(cpu, "nr_throttled"),
      cpuThrottledNanoseconds: flatKeyedValue(cpu, "throttled_time"),
      memoryUsageBytes: numberIn(usage),
      memoryWorkingSetBytes: workingSet(numberIn(usage), flatKeyedValue(memory, "total_inactive_file")),
      memoryRssBytes: flatKeyedValue(memory, "total_rss"),
      memoryCacheBytes: flatKeyedValue(memory, "total_cache"),
      memorySwapBytes: flatKeyedValue(memory, "total_swap"),
      pageFaults: flatKeyedValue(memory, "total_pgfault"),
      majorPageFaults: flatKeyedValue(memory, "total_pgmajfault"),
      pids: numberIn(pids),
      disks: [],
    };
  },
};

export const cgroupV2Dialect: CgroupDialect = {
  settings(resources, isNew, pageSizes) {
    const { cpuLimitMillis, memoryLimitBytes, memoryRequestBytes, pidsLimit, memoryProtection } = resources;
    const weight = String(cpuWeight(sharesOf(resources)));
    const settings: CgroupFileWrite[] = [{ controller: "cpu", file: "cpu.weight", value: weight }];
    if (cpuLimitMillis !== undefined || !isNew) {
      const quota = cpuLimitMillis === undefined ? "max" : cpuQuotaMicros(cpuLimitMillis);
      settings.push({ controller: "cpu", file: "cpu.max", value: `${quota} ${cpuPeriodMicros}` });
    }
    if (memoryLimitBytes !== undefined || !isNew) {
      settings.push({ controller: "memory", file: "memory.max", value: String(memoryLimitBytes ?? "max") });
    }
    if (memoryProtection !== undefined) {
      const file = memoryProtection === "hard" ? "memory.min" : "memory.low";
      settings.push({ controller: "memory", file, value: String(memoryRequestBytes ?? 0) });
    }
    if (isNew) settings.push({ controller: "memory", file: "memory.swap.max", value: "0", tolerate: "missing" });
    if (resources.oomKillsAll === true) {
      settings.push({ controller: "memory", file: "memory.oom.group", value: "1", tolerate: "missing" });
    }
    if (pidsLimit !== undefined || !isNew) {
      settings.push({ controller: "pids", file: "pids.max", value: String(pidsLimit ?? "max") });
    }
    return [...settings, ...hugePages(resources, pageSizes, "max")];
  },
  memoryUsage: "memory.current",
  memoryEvents: "memory.events",
  async stats(read) {
    const [cpu, usage, memory, pids, swap, io] = await Promise.all([
      read("cpuacct", "cpu.stat"),
      read("memory", "memory.current"),
      read("memory", "memory.stat"),
      read("pids", "pids.current"),
      read("memory", "memory.swap.current"),
      read("io", "io.stat"),
    ]);
    return {
      cpuNanoseconds: microsToNanos(flatKeyedValue(cpu, "usage_usec")),
      cpuPeriods: flatKeyedValue(cpu, "nr_periods"),
      cpuThrottledPeriods: flatKeyedValue(cpu, "nr_throttled"),
      cpuThrottledNanoseconds: microsToNanos(flatKeyedValue(cpu, "throttled_usec")),
      memoryUsageBytes: numberIn(usage),
      memoryWorkingSetBytes: workingSet(numberIn(usage), flatKeyedValue(memory, "inactive_file")),
      memoryRssBytes: flatKeyedValue(memory, "anon"),
      memoryCacheBytes: flatKeyedValue(memory, "file"),
      memorySwapBytes: numberIn(swap),
      pageFaults: flatKeyedValue(memory, "pgfault"),
      majorPageFaults: flatKeyedValue(memory, "pgmajfault"),
      pids: numberIn(pids),
      disks: diskTrafficOf(io ?? ""),
    };
  },
};

/** Parses `io.stat`, whose lines are like `8:0 rbytes=4096 wbytes=0 rios=1 wios=0 dbytes=0 dios=0`. */
function diskTrafficOf(text: string): DiskIoStats[] {
  return Array.from(text.matchAll(/(\d+:\d+) rbytes=(\d+) wbytes=(\d+) rios=(\d+) wios=(\d+)/g), (match) => {
    const [readBytes = 0, writtenBytes = 0, reads = 0, writes = 0] = match.slice(2).map(Number);
    return { device: match[1] ?? "", reads, readBytes, writes, writtenBytes };
  });
}

function numberIn(text: string | null): number | null {
  return text !== null && /^\d+\s*$/.test(text) ? Number(text) : null;
}

/** Returns one value from a flat-keyed cgroup file, which has a name and a number on each line. */
export function flatKeyedValue(text: string | null, name: string): number | null {
  if (text === null) return null;
  const at = `\n${text}`.indexOf(`\n${name} `);
  return at < 0 ? null : numberIn(text.slice(at + name.length + 1).split("\n", 1)[0] ?? "");
}

function microsToNanos(micros: number | null): number | null {
  return micros === null ? null : micros * 1000;
}

function workingSet(usage: number | null, inactive: number | null): number | null {
  return usage === null ? null : Math.max(0, usage - (inactive ?? 0));
}
