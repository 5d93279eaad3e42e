import type { Disk, DiskSpace } from "../../platform/mod.ts";
import type { Observation, Observations, Signal } from "../core/eviction/thresholds.ts";
import { parseMachineUsage } from "../core/machine_usage.ts";
import { readTextOrEmpty } from "../files.ts";

/**
 * Reads the host's eviction signals. Images and pods share a disk, so nodefs and imagefs are equal. A signal that is
 * unavailable is omitted, and causes no eviction.
 * @param storage a path on the disk that pods use
 */
export async function readSignals(disk: Disk, storage: string): Promise<Observations> {
  const [memory, load, pidMax, threadsMax, space] = await Promise.all([
    readTextOrEmpty(disk, "/proc/meminfo"),
    readTextOrEmpty(disk, "/proc/loadavg"),
    readTextOrEmpty(disk, "/proc/sys/kernel/pid_max"),
    readTextOrEmpty(disk, "/proc/sys/kernel/threads-max"),
    disk.space(storage),
  ]);
  const found = new Map<Signal, Observation>();
  const { totalBytes, availableBytes } = parseMachineUsage({ stat: "", memory, network: "" });
  if (totalBytes > 0) found.set("memory.available", { available: availableBytes, capacity: totalBytes });
  for (const [signal, observation] of diskObservations(space)) found.set(signal, observation);
  const running = Number(/^\S+ \S+ \S+ \d+\/(\d+)/.exec(load)?.[1] ?? NaN);
  const capacity = Math.min(...[pidMax, threadsMax].map((each) => Number(each.trim()) || Infinity));
  if (Number.isFinite(capacity) && !Number.isNaN(running)) {
    found.set("pid.available", { available: capacity - running, capacity });
  }
  return found;
}

function diskObservations({ totalBytes, freeBytes, totalFiles, freeFiles }: DiskSpace): [Signal, Observation][] {
  const bytes = { available: freeBytes, capacity: totalBytes };
  const files = { available: freeFiles, capacity: totalFiles };
  return [
    ["nodefs.available", bytes],
    ["imagefs.available", bytes],
    // Some file systems allocate inodes on demand, and report that they have none.
    ...(totalFiles === 0
      ? []
      : [["nodefs.inodesFree", files], ["imagefs.inodesFree", files]] as [Signal, Observation][]),
  ];
}

/** Returns a quarter of the host's PIDs, so that a fork bomb cannot starve the cluster or other programs. */
export async function defaultPidsLimit(disk: Disk, storage: string): Promise<number | undefined> {
  const capacity = (await readSignals(disk, storage)).get("pid.available")?.capacity;
  return capacity === undefined ? undefined : Math.floor(capacity / 4);
}
