/** Resource usage, as cumulative counters or current byte counts. Unavailable fields are absent. */
export interface UsageStats {
  readonly cpuMicros?: number;
  readonly memory?: {
    readonly usageBytes: number;
    /** The usage minus the page cache that the kernel can reclaim immediately. */
    readonly workingSetBytes: number;
    readonly rssBytes: number;
    readonly pageFaults: number;
    readonly majorPageFaults: number;
  };
  readonly processes?: number;
  readonly cacheBytes?: number;
  readonly swapBytes?: number;
  /** The enforcement of a CPU limit. It is absent until a limit has been in force. */
  readonly throttling?: {
    readonly periods: number;
    readonly throttledPeriods: number;
    readonly throttledMicros: number;
  };
  readonly disks?: readonly DiskStats[];
}

export interface DiskStats {
  /** The block device's numbers, such as `8:0`. */
  readonly device: string;
  readonly reads: number;
  readonly readBytes: number;
  readonly writes: number;
  readonly writtenBytes: number;
}

export interface ContainerStats extends UsageStats {
  readonly id: string;
  /** The bytes that the container wrote outside of its volumes. */
  readonly writableBytes?: number;
  readonly writableInodes?: number;
  readonly logBytes?: number;
}

export interface SandboxStats extends UsageStats {
  readonly id: string;
  /** The interfaces of the sandbox's own network. The first has the pod's address. */
  readonly interfaces?: readonly InterfaceStats[];
}

export interface InterfaceStats {
  readonly name: string;
  readonly receivedBytes: number;
  readonly receiveErrors: number;
  readonly sentBytes: number;
  readonly sendErrors: number;
  /** CRI does not report packets. */
  readonly receivedPackets?: number;
  readonly receiveDrops?: number;
  readonly sentPackets?: number;
  readonly sendDrops?: number;
}

export interface RuntimeStats {
  /** Milliseconds since the epoch. */
  readonly takenAtMs: number;
  /** The statistics of the running sandboxes. */
  readonly sandboxes: readonly SandboxStats[];
  readonly containers: readonly ContainerStats[];
}
