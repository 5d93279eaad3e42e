import type { Disk } from "../../../platform/mod.ts";
import { listIfPresent, readLogChunk } from "../../files.ts";
import * as limits from "../../limits.ts";
import type { LogChunk, LogCursor } from "../types.ts";

const lineFeed = 10;

/** The location of a container's log, such as `0.log`. Rotated files get a generation suffix: `0.log.1`. */
export interface LogLocation {
  readonly directory: string;
  readonly name: string;
}

/** A container's log, which the runtime writes and the kubelet reads and rotates. */
export class LogFiles {
  readonly #disk: Disk;
  readonly #location: LogLocation;
  /** The generation of the file that is being written; null until the directory has been read. */
  #generation: number | null = null;

  constructor(place: LogLocation, disk: Disk) {
    this.#location = place;
    this.#disk = disk;
  }

  async read(cursor: LogCursor | null): Promise<LogChunk> {
    const newest = await this.#newest();
    let { generation, offset } = cursor ?? { generation: newest, offset: 0 };
    for (;;) {
      const current = generation >= (this.#generation ?? newest);
      const bytes = await this.#readChunk(current ? this.#location.name : this.#rotated(generation), offset);
      // The file was rotated during the read, so read it again under its new name.
      if (current && generation < (this.#generation ?? newest)) continue;
      // If the runtime does not split long lines, a full chunk may have no newline. Return it, or reading would stall.
      const isStuck = bytes.length === limits.logChunkBytes && !bytes.includes(lineFeed);
      const completeLines = isStuck ? bytes : bytes.subarray(0, bytes.lastIndexOf(lineFeed) + 1);
      if (completeLines.length > 0) {
        return { bytes: completeLines, cursor: { generation, offset: offset + completeLines.length } };
      }
      if (current) return { bytes: completeLines, cursor: { generation, offset } };
      generation++;
      offset = 0;
    }
  }

  /** Rotates the log if it is too large. @param reopen makes the runtime open a new log file */
  async rotate(reopen: () => Promise<void>): Promise<void> {
    const { directory, name } = this.#location;
    const newest = await this.#newest();
    const found = await this.#disk.stat(`${directory}/${name}`);
    if (found === null || found.size <= limits.maxLogFileBytes) return;
    await this.#disk.rename(`${directory}/${name}`, `${directory}/${this.#rotated(newest)}`);
    this.#generation = newest + 1;
    await reopen();
    await this.#disk.remove(`${directory}/${this.#rotated(newest - (limits.maxLogFiles - 1))}`);
  }

  async remove(): Promise<void> {
    const { directory, name } = this.#location;
    for (const each of await listIfPresent(this.#disk, directory)) {
      if (each === name || each.startsWith(`${name}.`)) await this.#disk.remove(`${directory}/${each}`);
    }
  }

  /** Returns the total size of the log's files. */
  async size(): Promise<number> {
    const { directory, name } = this.#location;
    const names = (await listIfPresent(this.#disk, directory)).filter((each) =>
      each === name || each.startsWith(`${name}.`)
    );
    const sizes = await Promise.all(
      names.map(async (each) => (await this.#disk.stat(`${directory}/${each}`))?.size ?? 0),
    );
    return sizes.reduce((sum, size) => sum + size, 0);
  }

  #rotated(generation: number): string {
    return `${this.#location.name}.${generation}`;
  }

  /** Returns the current generation, scanning the directory once for files that an earlier kubelet rotated. */
  async #newest(): Promise<number> {
    if (this.#generation !== null) return this.#generation;
    const prefix = `${this.#location.name}.`;
    const old = (await listIfPresent(this.#disk, this.#location.directory)).filter((each) => each.startsWith(prefix));
    return this.#generation ??= Math.max(-1, ...old.map((each) => Number(each.slice(prefix.length)) || 0)) + 1;
  }

  #readChunk(name: string, offset: number): Promise<Uint8Array> {
    return readLogChunk(this.#disk, `${this.#location.directory}/${name}`, offset);
  }
}
