import { type Disk, DiskError, type DiskFile } from "../mod.ts";

export interface DiskCondition {
  /** Creating or growing a file fails. Overwriting, reading, renaming and removing still work. */
  readonly full: boolean;
}

/** Holds the current fault condition, which {@linkcode faultyDisk} checks on every write. */
export class DiskFaults {
  condition: DiskCondition | null = null;
}

/** Wraps a disk so that it can simulate ENOSPC, without root and without filling a real disk. */
export function faultyDisk(disk: Disk, faults: DiskFaults): Disk {
  return {
    ...disk,
    async open(path, options) {
      if (isFull(faults) && options.create === true && await disk.stat(path) === null) throw noSpace("open", path);
      return faultyFile(await disk.open(path, options), faults);
    },
    async writeFileAtomic(path, bytes, options) {
      if (isFull(faults)) throw noSpace("write", path);
      await disk.writeFileAtomic(path, bytes, options);
    },
    openScratch(directory) {
      const scratch = disk.openScratch(directory);
      return {
        ...scratch,
        append(bytes) {
          if (isFull(faults)) throw noSpace("write", "a scratch file");
          return scratch.append(bytes);
        },
      };
    },
    async mkdir(path) {
      if (isFull(faults) && await disk.stat(path) === null) throw noSpace("make directory", path);
      await disk.mkdir(path);
    },
  };
}

function faultyFile(file: DiskFile, faults: DiskFaults): DiskFile {
  return {
    path: file.path,
    async writeAt(offset, bytes) {
      if (isFull(faults) && offset + bytes.length > await file.size()) throw noSpace("write", file.path);
      await file.writeAt(offset, bytes);
    },
    readAt: (offset, length) => file.readAt(offset, length),
    size: () => file.size(),
    async truncate(length) {
      if (isFull(faults) && length > await file.size()) throw noSpace("truncate", file.path);
      await file.truncate(length);
    },
    sync: () => file.sync(),
    close: () => file.close(),
  };
}

function isFull(faults: DiskFaults): boolean {
  return faults.condition?.full === true;
}

function noSpace(doing: string, path: string): DiskError {
  return new DiskError("noSpace", `Cannot ${doing} ${path}: No space left on device (os error 28)`);
}
