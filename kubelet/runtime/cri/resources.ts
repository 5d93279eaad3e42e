import { cpuPeriodMicros, cpuQuotaMicros, cpuShares, hugePageFileSize } from "../../../containers/mod.ts";
import type { Resources } from "../types.ts";
import type { CriInput } from "./messages.ts";

/** Converts resources to CRI's cgroup values, where 0 leaves a limit unchanged and -1 removes it. */
export function linuxResources(resources: Resources, oomScoreAdj = 0): CriInput<"LinuxContainerResources"> {
  const { cpuRequestMillis, cpuLimitMillis, memoryLimitBytes, hugePages = {} } = resources;
  return {
    cpu_shares: cpuShares(cpuRequestMillis ?? cpuLimitMillis ?? 0),
    cpu_period: cpuPeriodMicros,
    cpu_quota: cpuLimitMillis === undefined ? -1 : cpuQuotaMicros(cpuLimitMillis),
    memory_limit_in_bytes: memoryLimitBytes ?? 0,
    // This limit covers memory plus swap, so setting it to the memory limit disables swap.
    memory_swap_limit_in_bytes: memoryLimitBytes ?? 0,
    oom_score_adj: oomScoreAdj,
    hugepage_limits: Object.entries(hugePages).map(([size, bytes]) => ({
      page_size: hugePageFileSize(size) ?? size,
      limit: BigInt(bytes),
    })),
  };
}
