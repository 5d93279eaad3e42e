import { Mutex } from "../async/mod.ts";
import type { Disk, DiskFile } from "../mod.ts";
import { unsyncedBytesMax } from "./limits.ts";

interface Unsynced {
  readonly offset: number;
  readonly bytes: Uint8Array;
}

/**
 * Wraps a disk so that a SIGKILL acts like a power failure: writes are buffered in the process until `sync()`.
 * Directory entries, whole-file writes, closed files and unsynced data beyond {@linkcode unsyncedBytesMax} survive.
 *
 * @param options.skipSync injects a bug in which `sync()` does nothing. Writes at offset 0 are still synced, so that
 * records are lost rather than the whole file.
 */
export function lossyDisk(disk: Disk, options: { readonly skipSync: boolean }): Disk {
  return {
    ...disk,
    open: async (path, openOptions) => lossyFile(await disk.open(path, openOptions), options.skipSync),
  };
}

function lossyFile(file: DiskFile, skipSync: boolean): DiskFile {
  const unsynced: Unsynced[] = [];
  let unsyncedBytes = 0;
  // Reads of the unsynced data must not interleave with writing it to the file.
  const mutex = new Mutex();

  async function writeOut(downTo: number): Promise<void> {
    while (unsyncedBytes > downTo) {
      const oldest = unsynced.shift();
      if (oldest === undefined) return;
      unsyncedBytes -= oldest.bytes.length;
      await file.writeAt(oldest.offset, oldest.bytes);
    }
    if (downTo === 0) { for (const { offset, bytes } of unsynced.splice(0)) await file.writeAt(offset, bytes); }
  }

  function endOf(): number {
    return unsynced.reduce((end, { offset, bytes }) => Math.max(end, offset + bytes.length), 0);
  }

  return {
    path: file.path,
    writeAt(offset, bytes) {
      const copy = bytes.slice();
      return mutex.run(async () => {
        unsynced.push({ offset, bytes: copy });
        unsyncedBytes += copy.length;
        await writeOut(unsyncedBytesMax);
      });
    },
    readAt: (offset, length) =>
      mutex.run(async () => {
        const below = await file.readAt(offset, length);
        const available = Math.max(below.length, Math.min(length, endOf() - offset));
        const bytes = new Uint8Array(Math.max(0, available));
        bytes.set(below);
        for (const each of unsynced) {
          const from = Math.max(offset, each.offset);
          const to = Math.min(offset + bytes.length, each.offset + each.bytes.length);
          if (from < to) bytes.set(each.bytes.subarray(from - each.offset, to - each.offset), from - offset);
        }
        return bytes;
      }),
    size: () => mutex.run(async () => Math.max(await file.size(), endOf())),
    truncate: (length) =>
      mutex.run(async () => {
        await writeOut(0);
        await file.truncate(length);
      }),
    sync: () =>
      mutex.run(async () => {
        if (skipSync && !unsynced.some((each) => each.offset === 0)) return;
        await writeOut(0);
        await file.sync();
      }),
    close() {
      void mutex.run(async () => {
        await writeOut(0);
        file.close();
      }).catch(() => {});
    },
  };
}
