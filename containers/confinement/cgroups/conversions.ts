/** Converts Kubernetes resource quantities to cgroup values. */

const sharesPerCpu = 1024;
const minShares = 2;
const maxShares = 262_144;
/** The CFS period and the smallest quota that the kernel accepts, both in microseconds. */
export const cpuPeriodMicros = 100_000;
const minQuotaMicros = 1_000;

/** Converts millicores to `cpu.shares` of cgroup v1. A request of 0 gives the minimum. */
export function cpuShares(millis: number): number {
  return Math.min(maxShares, Math.max(minShares, Math.floor((millis * sharesPerCpu) / 1000)));
}

/**
 * Converts shares to `cpu.weight` of cgroup v2. The minimum, default and maximum (2, 1024 and 262144) map to their
 * counterparts (1, 100 and 10000). A linear conversion would give a container that requests one CPU less than half of
 * the default weight.
 */
export function cpuWeight(shares: number): number {
  if (shares <= minShares) return 1;
  if (shares >= maxShares) return 10_000;
  const log = Math.log2(shares);
  return Math.ceil(10 ** ((log * log + 125 * log) / 612 - 7 / 34));
}

/** Converts millicores to the CFS quota, in microseconds per period. */
export function cpuQuotaMicros(millis: number): number {
  return Math.max(minQuotaMicros, Math.floor((millis * cpuPeriodMicros) / 1000));
}

/** Converts `2Mi` to `2MB`, as cgroup file names spell it. An invalid size gives null. */
export function hugePageFileSize(size: string): string | null {
  const match = /^([1-9]\d*)(Ki|Mi|Gi)$/.exec(size);
  return match === null ? null : `${match[1]}${match[2]?.[0]}B`;
}
