import type { Cgroup, Cgroups, CgroupStats } from "./types.ts";

/** Returns a no-op implementation for hosts without usable cgroups. It enforces no limits and reports no statistics. */
export function noCgroups(notes: readonly string[]): Cgroups {
  const emptyStats: CgroupStats = {
    cpuNanoseconds: null,
    cpuPeriods: null,
    cpuThrottledPeriods: null,
    cpuThrottledNanoseconds: null,
    memoryUsageBytes: null,
    memoryWorkingSetBytes: null,
    memoryRssBytes: null,
    pageFaults: null,
    majorPageFaults: null,
    pids: null,
  };
  const open = (path: string): Cgroup => ({
    version: null,
    path,
    directories: [],
    update: () => Promise.resolve(),
    stats: () => Promise.resolve(emptyStats),
    oomKills: () => Promise.resolve(0),
    pids: () => Promise.resolve([]),
    kill: () => Promise.resolve(),
    remove: () => Promise.resolve(),
  });
  return {
    version: null,
    notes,
    open,
    create: (path) => Promise.resolve(open(path)),
    removeTree: () => Promise.resolve(),
  };
}
