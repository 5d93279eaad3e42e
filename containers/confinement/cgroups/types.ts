/** A cgroup's requests and limits in Kubernetes units. An absent limit means unlimited. */
export interface CgroupResources {
  /** The CPU request in millicores, which sets the weight under contention. It defaults to the limit. */
  readonly cpuRequestMillis?: number;
  readonly cpuLimitMillis?: number;
  /** The memory request. It is protected from reclaim if `memoryProtection` is set. */
  readonly memoryRequestBytes?: number;
  readonly memoryLimitBytes?: number;
  readonly pidsLimit?: number;
  /** The huge page limits in bytes, by page size such as `2Mi`. Sizes that are not listed get a limit of 0. */
  readonly hugePages?: Readonly<Record<string, number>>;
  /**
   * Selects `memory.min` (`hard`) or `memory.low` (`soft`), on cgroup v2 only. With the kubelet's
   * `memoryReservationPolicy: TieredReservation`, Guaranteed pods get `hard` and Burstable pods `soft`. With `None` it
   * is absent.
   */
  readonly memoryProtection?: "hard" | "soft";
  /** Sets `memory.oom.group` on cgroup v2, as Kubernetes does for containers: an OOM kill ends every process. */
  readonly oomKillsAll?: boolean;
}

/** A cgroup's statistics. A field is null if its controller is unavailable. */
export interface CgroupStats {
  readonly cpuNanoseconds: number | null;
  /** The CFS periods in which the cgroup was runnable. The next two fields count the throttled periods and time. */
  readonly cpuPeriods: number | null;
  readonly cpuThrottledPeriods: number | null;
  readonly cpuThrottledNanoseconds: number | null;
  readonly memoryUsageBytes: number | null;
  /** The working set, on which evictions are based: the usage minus inactive file pages. */
  readonly memoryWorkingSetBytes: number | null;
  readonly memoryRssBytes: number | null;
  readonly memoryCacheBytes: number | null;
  readonly memorySwapBytes: number | null;
  readonly pageFaults: number | null;
  readonly majorPageFaults: number | null;
  readonly pids: number | null;
  /** The traffic with each block device. It is empty without the `io` controller of cgroup v2. */
  readonly disks: readonly DiskIoStats[];
}

export interface DiskIoStats {
  /** The device's numbers, such as `8:0`. */
  readonly device: string;
  readonly reads: number;
  readonly readBytes: number;
  readonly writes: number;
  readonly writtenBytes: number;
}

export interface Cgroup {
  /** Null if cgroups are unusable. Nothing is then limited or counted, and `Cgroups.notes` says why. */
  readonly version: 1 | 2 | null;
  /** The path relative to the base of each hierarchy. */
  readonly path: string;
  /** The cgroup's directory in each hierarchy. A process joins by writing `0` to every `cgroup.procs`. */
  readonly directories: readonly { readonly directory: string; readonly controllers: readonly string[] }[];
  /** Replaces all limits. @throws {CgroupError} if the new memory limit is below the current usage */
  update(resources: CgroupResources): Promise<void>;
  stats(): Promise<CgroupStats>;
  oomKills(): Promise<number>;
  /** Lists the processes in the cgroup and its descendants, by their PIDs in the caller's namespace. */
  pids(): Promise<readonly number[]>;
  /** Kills every process in the cgroup and its descendants. The cgroup must not be reused afterwards. */
  kill(): Promise<void>;
  /** Removes the cgroup and its descendants, whose processes must have exited or be exiting. It is idempotent. */
  remove(): Promise<void>;
}

export interface Cgroups {
  readonly version: 1 | 2 | null;
  /** One sentence for each feature that is unavailable on this host, with the remedy if there is one. */
  readonly notes: readonly string[];
  /** Creates a cgroup and any missing ancestors. If it exists, the limits are applied to it. */
  create(path: string, resources: CgroupResources): Promise<Cgroup>;
  /** Returns a handle for an existing cgroup, without checking that it exists. */
  open(path: string): Cgroup;
  /** Kills and removes everything at and below `path`, and then removes empty ancestors. It is idempotent. */
  removeTree(path: string): Promise<void>;
}

export class CgroupError extends Error {
  override readonly name = "CgroupError";
}
