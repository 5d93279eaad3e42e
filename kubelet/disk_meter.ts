import type { Clock, Disk } from "../platform/mod.ts";
import { listIfPresent } from "./files.ts";
import * as limits from "./limits.ts";

export interface TreeSize {
  readonly bytes: number;
  readonly files: number;
}

export const emptyTree: TreeSize = { bytes: 0, files: 0 };

interface Measured {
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
  const known = new Map<string, Measured>();
  return {
    measure(directory) {
      const began = clock.monotonic();
      for (const [path, { freshUntilMs }] of known) if (freshUntilMs <= began) known.delete(path);
      const before = known.get(directory);
      if (before !== undefined) return before.size;
      const size = measureTree(disk, directory);
      const measured: Measured = { size, freshUntilMs: Infinity };
      known.set(directory, measured);
      const rest = () =>
        void (measured.freshUntilMs = clock.monotonic() + limits.measureRest * (clock.monotonic() - began));
      size.then(rest, () => void known.delete(directory));
      return size;
    },
  };
}

async function measureTree(disk: Disk, directory: string): Promise<TreeSize> {
  let [bytes, files] = [0, 0];
  const left = [directory];
  for (let here = left.pop(); here !== undefined; here = left.pop()) {
    const info = await disk.inspect(here);
    // A file that is removed during the walk takes no space.
    if (info === null) continue;
    files++;
    if (info.kind === "file") bytes += info.size;
    if (info.kind === "directory") {
      for (const name of await listIfPresent(disk, here).catch(() => [])) left.push(`${here}/${name}`);
    }
  }
  return { bytes, files };
}
