import { type Disk, DiskError, type DiskFile, type Millis, type Platform } from "../mod.ts";
import { LinkDirection } from "./links.ts";

export interface DiskCondition {
  /** Creating or growing a file fails. Overwriting, reading, renaming and removing still work. */
  readonly full: boolean;
  /** No fsync finishes while this is set. */
  readonly stalled?: boolean;
  /** The time that each fsync takes longer. */
  readonly delayMs?: Millis;
}

/** Holds the current fault condition, which {@linkcode faultyDisk} checks on every write. */
export class DiskFaults {
  /** A sync waits for a slow or stalled disk as a packet does for a slow or cut link. */
  readonly syncs: LinkDirection;
  #condition: DiskCondition | null = null;

  constructor(deps: Pick<Platform, "timers" | "random">) {
    this.syncs = new LinkDirection(deps);
  }

  get condition(): DiskCondition | null {
    return this.#condition;
  }

  set condition(condition: DiskCondition | null) {
    this.#condition = condition;
    const { stalled = false, delayMs = 0 } = condition ?? {};
    this.syncs.set(stalled || delayMs > 0 ? { cut: stalled, delayMs, jitterMs: 0, lossRate: 0 } : null);
  }
}

/** Wraps a disk so that it can simulate ENOSPC and slow syncs, without root and without filling a real disk. */
export function faultyDisk(disk: Disk, faults: DiskFaults): Disk {
  return {
    ...disk,
    async open(path, options) {
      if (isFull(faults) && options.create === true && await disk.stat(path) === null) throw noSpace("open", path);
      return faultyFile(await disk.open(path, options), faults);
    },
    async writeFileAtomic(path, bytes, options) {
      if (isFull(faults)) throw noSpace("write", path);
      if (faults.syncs.condition !== null) await faults.syncs.pass();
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
    sync: () => faults.syncs.condition === null ? file.sync() : faults.syncs.pass().then(() => file.sync()),
    close: () => file.close(),
  };
}

function isFull(faults: DiskFaults): boolean {
  return faults.condition?.full === true;
}

function noSpace(doing: string, path: string): DiskError {
  return new DiskError("noSpace", `Cannot ${doing} ${path}: No space left on device (os error 28)`);
}
