import { fromUtf8, utf8 } from "../../base/bytes.ts";
import { isRecord, texts } from "../../base/json.ts";
import type { Archives } from "../../platform/archives.ts";
import { writeFile } from "../../platform/files.ts";
import type { Disk } from "../../platform/mod.ts";
import type { Hold } from "./catalog.ts";
import { digestOf, hexOf } from "./digest.ts";

/**
 * The holds that keep images' layers from being collected. Each is a small file, so that containers that start together
 * wait neither for each other nor for the disk. A file that a machine's crash cuts short belongs to a container that
 * ended with it.
 *
 * The order is what keeps the layers: a holder writes its file and looks for the image afterwards; whoever sweeps reads which
 * images there are and looks for files afterwards. One of them sees the other.
 */
export class Holds {
  readonly #disk: Disk;
  readonly #archives: Pick<Archives, "sha256">;
  readonly #directory: string;

  constructor(disk: Disk, archives: Pick<Archives, "sha256">, directory: string) {
    this.#disk = disk;
    this.#archives = archives;
    this.#directory = directory;
  }

  async prepare(): Promise<void> {
    await this.#disk.mkdir(this.#directory);
  }

  async add(hold: Hold): Promise<void> {
    await writeFile(this.#disk, this.#pathOf(hold), utf8(JSON.stringify(hold)));
  }

  async drop(hold: Hold): Promise<void> {
    await this.#disk.remove(this.#pathOf(hold));
  }

  /** Returns the holds whose holder still exists, and removes the files of the others. */
  async living(): Promise<Hold[]> {
    const living: Hold[] = [];
    for (const name of await this.#disk.list(this.#directory)) {
      const hold = await this.#read(`${this.#directory}/${name}`);
      if (hold === null) continue; // being written just now: its holder looks for the image after us
      if (await this.#disk.stat(hold.path) !== null) living.push(hold);
      else await this.drop(hold);
    }
    return living;
  }

  /** A container may hold several images: its own, and those that are its volumes. */
  #pathOf({ path, image }: Hold): string {
    const hash = this.#archives.sha256();
    hash.update(utf8(`${image} ${path}`));
    return `${this.#directory}/${hexOf(digestOf(hash))}`;
  }

  async #read(path: string): Promise<Hold | null> {
    try {
      const value: unknown = JSON.parse(fromUtf8(await this.#disk.readFile(path)));
      if (!isRecord(value) || typeof value.path !== "string" || typeof value.image !== "string") return null;
      return { path: value.path, image: value.image, diffIds: texts(value.diffIds) };
    } catch {
      return null;
    }
  }
}
