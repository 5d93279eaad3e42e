import { utf8 } from "../../base/bytes.ts";
import { isRecord } from "../../base/json.ts";
import type { Disk } from "../../platform/mod.ts";
import type { Digest } from "./digest.ts";
import { parseJsonRecord } from "./documents.ts";
import type { Locks } from "./locks.ts";
import { type ImageConfig, ImageError } from "./types.ts";

/** The index of all images, stored in one small file that is replaced atomically. */
export interface Catalog {
  readonly images: readonly ImageRecord[];
  /** Leases in the old format, which kept them in the catalog. {@linkcode ImageLeases} keeps them in files. */
  readonly holds: readonly ImageLease[];
}

export interface ImageRecord {
  readonly id: Digest;
  /** The digest of the manifest, from which all parts of the image are found. */
  readonly manifest: Digest;
  readonly names: readonly string[];
  /** The names that a build, a load or `tag` has given. Older records lack this field. */
  readonly localNames?: readonly string[];
  readonly layers: readonly LayerRecord[];
  readonly config: ImageConfig;
  readonly sizeBytes: number;
  readonly createdAtMs: number;
  readonly lastUsedAtMs: number;
}

export interface LayerRecord {
  readonly diffId: Digest;
  /** The size of the layer's files once they are unpacked. */
  readonly sizeBytes: number;
  /** The digest of the layer's blob as transferred, which is usually compressed. */
  readonly blob: Digest;
  readonly blobBytes: number;
}

/** A lease that protects an image's layers from garbage collection while `path` exists. */
export interface ImageLease {
  readonly path: string;
  readonly image: Digest;
  readonly diffIds: readonly Digest[];
}

const version = 1;

export class CatalogFile {
  readonly #disk: Disk;
  readonly #locks: Locks;
  readonly #path: string;
  readonly #hasLayers: () => Promise<boolean>;

  constructor(disk: Disk, locks: Locks, directory: string, hasLayers: () => Promise<boolean>) {
    this.#disk = disk;
    this.#locks = locks;
    this.#path = `${directory}/images.json`;
    this.#hasLayers = hasLayers;
  }

  /** Writes an empty catalog for a new store, so that layers without a catalog always indicate data loss. */
  async prepare(): Promise<void> {
    if (await this.#disk.stat(this.#path) === null && !await this.#hasLayers()) await this.update((catalog) => catalog);
  }

  /** @throws {ImageError} if the catalog was lost; treating it as empty would garbage-collect every image */
  async read(): Promise<Catalog> {
    if (await this.#disk.stat(this.#path) === null) {
      if (!await this.#hasLayers()) return { images: [], holds: [] };
      throw new ImageError("damaged", `${this.#path} is missing: put it back, or remove the directory that it was in`);
    }
    const json = parseJsonRecord(await this.#disk.readFile(this.#path), this.#path);
    if (json.version !== version || !Array.isArray(json.images) || !Array.isArray(json.holds)) {
      throw new Error(`${this.#path} was written by another version of this program: remove the directory it is in`);
    }
    // The cast is safe because only this program writes the file, and atomically.
    return { images: json.images.filter(isRecord), holds: json.holds.filter(isRecord) } as unknown as Catalog;
  }

  /** Updates the catalog under its lock. @param change returns the new catalog, or null for no change */
  async update(change: (catalog: Catalog) => Catalog | null): Promise<Catalog> {
    return await this.#locks.exclusive("catalog", async () => {
      const before = await this.read();
      const after = change(before);
      if (after === null) return before;
      await this.#disk.writeFileAtomic(this.#path, utf8(JSON.stringify({ version, ...after })));
      return after;
    });
  }
}
