import type { Clock, Disk } from "../platform/mod.ts";
import { listIfPresent } from "./files.ts";
import * as limits from "./limits.ts";

export interface TreeSize {
  readonly bytes: number;
  readonly files: number;
}

export const emptyTree: TreeSize = { bytes: 0, files: 0 };

interface Measurement {
  readonly size: Promise<TreeSize>;
  /** The monotonic time at which the cached size expires. */
  freshUntilMs: number;
}

/**
 * Measures the size of directory trees. A result is cached for a multiple of the time it took to compute, so pods that
 * write many files cannot keep the kubelet busy.
 */
export interface DiskMeter {
  measure(directory: string): Promise<TreeSize>;
}

export function createDiskMeter(disk: Disk, clock: Clock): DiskMeter {
  const cache = new Map<string, Measurement>();
  return {
    measure(directory) {
      const startedAt = clock.monotonic();
      for (const [path, { freshUntilMs }] of cache) if (freshUntilMs <= startedAt) cache.delete(path);
      const before = cache.get(directory);
      if (before !== undefined) return before.size;
      const size = measureTree(disk, directory);
      const measured: Measurement = { size, freshUntilMs: Infinity };
      cache.set(directory, measured);
      const setExpiry = () =>
        void (measured.freshUntilMs = clock.monotonic() +
          limits.diskUsageCacheFactor * (clock.monotonic() - startedAt));
      size.then(setExpiry, () => void cache.delete(directory));
      return size;
    },
  };
}

async function measureTree(disk: Disk, directory: string): Promise<TreeSize> {
  let bytes = 0;
  let files = 0;
  const pending = [directory];
  for (let current = pending.pop(); current !== undefined; current = pending.pop()) {
    const info = await disk.inspect(current);
    // A file that is removed during the walk takes no space.
    if (info === null) continue;
    files++;
    if (info.kind === "file") bytes += info.size;
    if (info.kind === "directory") {
      for (const name of await listIfPresent(disk, current).catch(() => [])) pending.push(`${current}/${name}`);
    }
  }
  return { bytes, files };
}
