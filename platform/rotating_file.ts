import type { Disk, DiskFile } from "./mod.ts";

/** An append-only file that is renamed to `path.1` when it reaches `maxBytes`, replacing the previous one. */
export class RotatingFile {
  readonly #disk: Disk;
  readonly #path: string;
  readonly #maxBytes: number;
  #file: DiskFile | null = null;
  #size = 0;

  /** The file is opened on the first append. */
  constructor(disk: Disk, path: string, maxBytes: number) {
    this.#disk = disk;
    this.#path = path;
    this.#maxBytes = maxBytes;
  }

  /** Appends without syncing. Calls must not overlap. @throws DiskError */
  async append(bytes: Uint8Array): Promise<void> {
    const file = await this.#open();
    await file.writeAt(this.#size, bytes);
    this.#size += bytes.length;
  }

  close(): void {
    this.#file?.close();
    this.#file = null;
  }

  async #open(): Promise<DiskFile> {
    if (this.#file !== null && this.#size < this.#maxBytes) return this.#file;
    if (this.#file !== null) {
      this.close();
      await this.#disk.rename(this.#path, `${this.#path}.1`);
    }
    this.#file = await this.#disk.open(this.#path, { create: true });
    this.#size = await this.#file.size();
    return this.#file;
  }
}
