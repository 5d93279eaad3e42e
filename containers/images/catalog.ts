import { utf8 } from "../../base/bytes.ts";
import { isRecord } from "../../base/json.ts";
import type { Disk } from "../../platform/mod.ts";
import type { Digest } from "./digest.ts";
import { parseJsonRecord } from "./documents.ts";
import type { Locks } from "./locks.ts";
import { type ImageConfig, ImageError } from "./types.ts";

/** The list of images. It is one small file, replaced as a whole. */
export interface Catalog {
  readonly images: readonly ImageRecord[];
  /** The holds that earlier versions recorded here, before each had a file of its own: see {@linkcode Holds}. */
  readonly holds: readonly Hold[];
}

export interface ImageRecord {
  readonly id: Digest;
  /** The digest of the manifest, from which all parts of the image are found. */
  readonly manifest: Digest;
  readonly names: readonly string[];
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
  /** As it is transferred. */
  readonly blob: Digest;
  readonly blobBytes: number;
}

/** Layers stay while `path` is there. */
export interface Hold {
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

  /** Writes the catalog of a new store before its first layer, so that layers without a catalog prove a loss. */
  async prepare(): Promise<void> {
    if (await this.#disk.stat(this.#path) === null && !await this.#hasLayers()) await this.update((catalog) => catalog);
  }

  /** @throws {ImageError} if the catalog was lost: an empty one in its place would have every image swept */
  async read(): Promise<Catalog> {
    if (await this.#disk.stat(this.#path) === null) {
      if (!await this.#hasLayers()) return { images: [], holds: [] };
      throw new ImageError("damaged", `${this.#path} is missing: put it back, or remove the directory that it was in`);
    }
    const json = parseJsonRecord(await this.#disk.readFile(this.#path), this.#path);
    if (json.version !== version || !Array.isArray(json.images) || !Array.isArray(json.holds)) {
      throw new Error(`${this.#path} was written by another version of this program: remove the directory it is in`);
    }
    // Written by this program alone, and never in parts.
    return { images: json.images.filter(isRecord), holds: json.holds.filter(isRecord) } as unknown as Catalog;
  }

  /** @param change gives null to leave it as it is */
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
