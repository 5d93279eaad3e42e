/** What a cgroup is held to, in the words of Kubernetes; absent: no limit. */
export interface CgroupResources {
  /** Thousandths of a CPU that are guaranteed when the CPUs are busy. Absent: the limit, if there is one. */
  readonly cpuRequestMillis?: number;
  readonly cpuLimitMillis?: number;
  /** Kept from being reclaimed when `memoryProtection` says so. */
  readonly memoryRequestBytes?: number;
  readonly memoryLimitBytes?: number;
  readonly pidsLimit?: number;
  /** Bytes by page size: `2Mi`, `1Gi`. Sizes that are not named may not be used at all. */
  readonly hugePages?: Readonly<Record<string, number>>;
  /**
   * Upstream's `memoryReservationPolicy`: absent for `None`; with `TieredReservation` `hard` for Guaranteed pods, `soft` for
   * Burstable ones. Version 2 only.
   */
  readonly memoryProtection?: "hard" | "soft";
  /** One process out of memory ends all of the group, as upstream wants it of containers. Version 2 only. */
  readonly oomKillsAll?: boolean;
}

/** Null: the kernel counts that nowhere, for want of a controller. */
export interface CgroupStats {
  readonly cpuNanoseconds: number | null;
  /** Periods in which it could run, in which it had used up its quota, and how long it waited then. */
  readonly cpuPeriods: number | null;
  readonly cpuThrottledPeriods: number | null;
  readonly cpuThrottledNanoseconds: number | null;
  readonly memoryUsageBytes: number | null;
  /** What cannot be reclaimed easily: the usage without inactive file pages, as the kubelet's evictions count. */
  readonly memoryWorkingSetBytes: number | null;
  readonly memoryRssBytes: number | null;
  readonly pageFaults: number | null;
  readonly majorPageFaults: number | null;
  readonly pids: number | null;
}

export interface Cgroup {
  /** Null: cgroups cannot be used here, `Cgroups.notes` says why; nothing is limited or counted. */
  readonly version: 1 | 2 | null;
  /** Relative to where cgroups may be made. */
  readonly path: string;
  /** One for each hierarchy. A process joins by writing `0` to `cgroup.procs` in each. */
  readonly directories: readonly { readonly directory: string; readonly controllers: readonly string[] }[];
  /** Replaces all limits. @throws {CgroupError} when more memory is in use than it would be allowed */
  update(resources: CgroupResources): Promise<void>;
  stats(): Promise<CgroupStats>;
  /** Processes that the kernel killed because the group was out of memory. */
  oomKills(): Promise<number>;
  /** Processes in it and in cgroups below it, by the numbers of the caller's namespace. */
  pids(): Promise<readonly number[]>;
  /** Ends every process in it and below it. Nothing can be started there afterwards. */
  kill(): Promise<void>;
  /** Removes it with all cgroups below. Its processes must have ended, or be ending. Idempotent. */
  remove(): Promise<void>;
}

export interface Cgroups {
  readonly version: 1 | 2 | null;
  /** What cannot be had here, and the way out: a sentence each. */
  readonly notes: readonly string[];
  /** Makes the group, and those above it where they are missing. An existing one is given these limits. */
  create(path: string, resources: CgroupResources): Promise<Cgroup>;
  /** One that was made earlier; nothing is looked at. */
  open(path: string): Cgroup;
  /** Ends and removes all that is in and below `path`, and what is above it when that is empty then. Idempotent. */
  removeTree(path: string): Promise<void>;
}

export class CgroupError extends Error {
  override readonly name = "CgroupError";
}
