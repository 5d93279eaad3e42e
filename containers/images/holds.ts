import { fromUtf8, utf8 } from "../../base/bytes.ts";
import { asStrings, isRecord } from "../../base/json.ts";
import type { Archives } from "../../platform/archives.ts";
import { writeFile } from "../../platform/files.ts";
import type { Disk } from "../../platform/mod.ts";
import type { ImageLease } from "./catalog.ts";
import { digestOf, hexOf } from "./digest.ts";

/**
 * The leases that protect images' layers from garbage collection. Each is a small unsynced file, so containers that
 * start together wait neither for a lock nor for the disk. A file truncated by a host crash is harmless, because its
 * container died too.
 *
 * Correctness relies on ordering: a holder writes its file and then checks that the image exists, while the collector
 * reads the catalog and then lists the files. So at least one of them sees the other's change.
 */
export class ImageLeases {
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

  async add(hold: ImageLease): Promise<void> {
    await writeFile(this.#disk, this.#pathOf(hold), utf8(JSON.stringify(hold)));
  }

  async drop(hold: ImageLease): Promise<void> {
    await this.#disk.remove(this.#pathOf(hold));
  }

  /** Returns the holds whose holder still exists, and removes the files of the others. */
  async living(): Promise<ImageLease[]> {
    const activeHolds: ImageLease[] = [];
    for (const name of await this.#disk.list(this.#directory)) {
      const hold = await this.#read(`${this.#directory}/${name}`);
      if (hold === null) continue; // Still being written; its holder has yet to check for the image.
      if (await this.#disk.stat(hold.path) !== null) activeHolds.push(hold);
      else await this.drop(hold);
    }
    return activeHolds;
  }

  /** Returns a hold's file, keyed by container and image, because image volumes add further holds. */
  #pathOf({ path, image }: ImageLease): string {
    const hash = this.#archives.sha256();
    hash.update(utf8(`${image} ${path}`));
    return `${this.#directory}/${hexOf(digestOf(hash))}`;
  }

  async #read(path: string): Promise<ImageLease | null> {
    try {
      const value: unknown = JSON.parse(fromUtf8(await this.#disk.readFile(path)));
      if (!isRecord(value) || typeof value.path !== "string" || typeof value.image !== "string") return null;
      return { path: value.path, image: value.image, diffIds: asStrings(value.diffIds) };
    } catch {
      return null;
    }
  }
}
