import { fromUtf8, utf8 } from "../../base/bytes.ts";
import { type Disk, DiskError, type DiskFile } from "../../platform/mod.ts";
import { StoreError } from "../types.ts";
import { zeroPadded } from "./snapshot_files.ts";
import { syncAncestors } from "./sync_ancestors.ts";

/**
 * A file outside the data directory that records a durable WAL frame number. A log that ends earlier was lost or rolled
 * back, along with votes and acknowledgements that other members rely on. The file is written after the frame is
 * synced, so it may lag but never flags an intact log.
 */
export interface WatermarkConfig {
  readonly path: string;
  /** Whether the member has run before, so that it must have a log even if this file is missing. */
  readonly expectsLog: boolean;
}

/** A watermark that no log can reach, which makes the member refuse every later start. */
export const unreachableWatermark = Number.MAX_SAFE_INTEGER;

function encode(frame: number): Uint8Array {
  return utf8(`SWw1 ${zeroPadded(frame)}\n`);
}

/** Returns the frame that the log must reach, or 0 if the member may start without a log. */
export async function readWatermark(disk: Disk, { path, expectsLog }: WatermarkConfig): Promise<number> {
  if (await disk.stat(path) === null) return expectsLog ? 1 : 0;
  // A damaged file still shows that the member has run.
  return Number(/^SWw1 ([0-9]{16})\n$/.exec(fromUtf8(await disk.readFile(path)))?.[1] ?? 1);
}

/** Throws StoreError Corrupt if the log ends before the watermark. `lastFrame` is 0 if there is no log. */
export function checkWatermark(directory: string, lastFrame: number, watermark: number): void {
  if (lastFrame >= watermark) return;
  const what = lastFrame === 0
    ? "it is missing, although this member has run before"
    : watermark === unreachableWatermark
    ? "it lacks entries that this member had acknowledged"
    : `it was rolled back: it ends at frame ${lastFrame}, and had reached frame ${watermark}`;
  throw new StoreError("Corrupt", `Cannot use the log at ${directory}: ${what}`);
}

/** Lets a member that was just added begin without a log. Does nothing for one that has run. */
export async function allowEmptyStart(disk: Disk, path: string): Promise<void> {
  if (await disk.stat(path) === null) await create(disk, path, 0);
}

async function create(disk: Disk, path: string, frame: number): Promise<void> {
  const directory = path.slice(0, path.lastIndexOf("/"));
  await disk.mkdir(directory);
  await syncAncestors(disk, directory);
  await disk.writeFileAtomic(path, encode(frame));
}

/** Updates the watermark file in place within one sector, which needs no free space and cannot tear. */
export class Watermark {
  readonly #file: DiskFile;
  #frame: number;
  #writing: Promise<void> | null = null;

  private constructor(file: DiskFile, frame: number) {
    this.#file = file;
    this.#frame = frame;
  }

  /** Resolves when `frame` is durable. @throws DiskError */
  static async open(disk: Disk, path: string, frame: number): Promise<Watermark> {
    if ((await disk.stat(path))?.size !== encode(frame).length) await create(disk, path, frame);
    const file = await disk.open(path, {});
    try {
      await write(file, frame);
    } catch (error) {
      file.close();
      throw error;
    }
    return new Watermark(file, frame);
  }

  /** Whether `frame` is neither recorded nor being written. */
  lags(frame: number): boolean {
    return frame > this.#frame;
  }

  /** Writes `frame` in the background. If a write is in progress or fails, the next call catches up. */
  advance(frame: number): void {
    if (frame <= this.#frame || this.#writing !== null) return;
    const recorded = this.#frame;
    this.#frame = frame;
    this.#writing = write(this.#file, frame).catch((error) => {
      this.#frame = recorded;
      if (!(error instanceof DiskError)) throw error;
    }).finally(() => this.#writing = null);
  }

  async close(frame: number): Promise<void> {
    await this.#writing;
    this.advance(frame);
    await this.#writing;
    this.#file.close();
  }
}

async function write(file: DiskFile, frame: number): Promise<void> {
  await file.writeAt(0, encode(frame));
  await file.sync();
}
