import { fromUtf8, utf8 } from "../../base/bytes.ts";
import type { Archives, Compression } from "../../platform/archives.ts";
import { withFile } from "../../platform/files.ts";
import { DiskError, type Platform } from "../../platform/mod.ts";
import { type Digest, digestOf, hexOf } from "./digest.ts";
import { inheritDirectories } from "./inherit.ts";
import { maxDocumentBytes } from "./limits.ts";
import type { Locks } from "./locks.ts";
import { ImageError } from "./types.ts";
import { compressionOf, readPieces, type UnpackedLayer } from "./unpack.ts";
import { type UnpackerProgram, Unpackers } from "./unpacker.ts";

export interface ContentParts extends Pick<Platform, "disk" | "processes" | "random"> {
  readonly archives: Archives;
  readonly locks: Locks;
  readonly unpacker: UnpackerProgram;
  /** The name of the directory of unpacked layers. */
  readonly layers: string;
}

/** Where layers are that were unpacked with as many owners as their user could give in the beginning. */
export const usualLayers = "layers";

/**
 * The content of images, by digest: `blobs/` as transferred, and `layers/` unpacked. Both get their name when they are
 * complete. A writer holds the shared lock `content`, under which nothing is collected.
 */
export class Content {
  readonly #parts: ContentParts;
  readonly #directory: string;

  constructor(parts: ContentParts, directory: string) {
    this.#parts = parts;
    this.#directory = directory;
  }

  async prepare(): Promise<void> {
    for (const name of ["blobs", this.#parts.layers, "scratch"]) {
      await this.#parts.disk.mkdir(`${this.#directory}/${name}`);
    }
  }

  blobPath(digest: Digest): string {
    return `${this.#directory}/blobs/${hexOf(digest)}`;
  }

  /** The options of an overlay hold 4,095 bytes: relative names of 24 digits allow 127 layers. */
  layerPath(diffId: Digest): string {
    return `${this.#directory}/${this.#parts.layers}/${hexOf(diffId).slice(0, 24)}`;
  }

  /** Returns a blob's size, or null if it is not stored. */
  async blobSize(digest: Digest): Promise<number | null> {
    return (await this.#parts.disk.stat(this.blobPath(digest)))?.size ?? null;
  }

  /** A manifest or configuration. @throws {ImageError} */
  async readDocument(digest: Digest): Promise<Uint8Array> {
    const size = await this.blobSize(digest);
    if (size === null) {
      throw new ImageError("damaged", `a blob of the image is missing: ${digest}; pull or load it again`);
    }
    if (size > maxDocumentBytes) {
      throw new ImageError("invalid", `${digest} is ${size} bytes long, too much for a manifest`);
    }
    return await this.#parts.disk.readFile(this.blobPath(digest));
  }

  /** Detects the compression of a layer's blob from its first bytes. */
  async compressionOf(digest: Digest): Promise<Compression> {
    return compressionOf(await withFile(this.#parts.disk, this.blobPath(digest), {}, (file) => file.readAt(0, 4)));
  }

  async hasLayer(diffId: Digest): Promise<boolean> {
    return await this.#parts.disk.stat(`${this.layerPath(diffId)}.json`) !== null;
  }

  async hasLayers(): Promise<boolean> {
    return (await this.#parts.disk.list(`${this.#directory}/${this.#parts.layers}`)).length > 0;
  }

  /** Yields a blob's bytes. @throws {ImageError} after the last of them, if they do not match the digest */
  async *readVerified(digest: Digest): AsyncGenerator<Uint8Array> {
    const hash = this.#parts.archives.sha256();
    for await (const piece of readPieces(this.#parts.disk, this.blobPath(digest))) {
      hash.update(piece);
      yield piece;
    }
    if (digestOf(hash) === digest) return;
    throw new ImageError("damaged", `a blob of the image is damaged: ${digest}; remove the image, and get it again`);
  }

  async putDocument(bytes: Uint8Array): Promise<Digest> {
    const blob = await this.newBlob();
    await blob.write(bytes);
    return (await blob.finish()).digest;
  }

  /** Downloads go on in the same file after a break, whoever had begun. */
  partialPath(digest: Digest): string {
    return `${this.#directory}/scratch/${hexOf(digest)}.part`;
  }

  /** One at a time adds a blob; false: it was there, `add` has not run. */
  async addOnce(digest: Digest, add: () => Promise<void>, signal?: AbortSignal): Promise<boolean> {
    if (await this.blobSize(digest) !== null) return false;
    return await this.#parts.locks.exclusive(`blob-${hexOf(digest).slice(0, 2)}`, async () => {
      if (await this.blobSize(digest) !== null) return false;
      await add();
      return true;
    }, signal);
  }

  /** A blob whose digest shows at its end. */
  async newBlob(): Promise<NewBlob> {
    const { disk, archives } = this.#parts;
    const path = this.#scratchPath();
    const file = await disk.open(path, { create: true });
    const hash = archives.sha256();
    let sizeBytes = 0;
    return {
      async write(bytes) {
        hash.update(bytes);
        sizeBytes += bytes.length;
        await file.writeAt(sizeBytes - bytes.length, bytes);
      },
      finish: async () => {
        const digest = digestOf(hash);
        // The unpacker syncs layers with all that is on the disk.
        if (sizeBytes <= maxDocumentBytes) await file.sync();
        file.close();
        await disk.rename(path, this.blobPath(digest));
        return { digest, sizeBytes };
      },
      async abandon() {
        file.close();
        await disk.remove(path);
      },
    };
  }

  /** For the layers of one image; whoever asks closes them. */
  newUnpackers(): Unpackers {
    return new Unpackers(this.#parts.processes, this.#parts.unpacker);
  }

  /** Unpacks a layer once, however many ask for it. @throws {ImageError} */
  async unpack(blob: Digest, diffId: Digest, unpackers: Unpackers, signal?: AbortSignal): Promise<UnpackedLayer> {
    const { disk, locks } = this.#parts;
    const directory = this.layerPath(diffId);
    return await locks.exclusive(`layer-${hexOf(diffId).slice(0, 2)}`, async () => {
      if (await disk.stat(directory) !== null) {
        if (await disk.stat(`${directory}.json`) !== null) return await this.#noteOf(diffId);
        await disk.rename(directory, this.#scratchPath()); // made by other hands: nothing is known of it
      }
      const scratch = this.#scratchPath();
      await disk.mkdir(scratch);
      try {
        await disk.setMode(scratch, 0o755); // of a layer without an entry for its root, as containerd has it
        const found = await unpackers.unpack({ blob: this.blobPath(blob), directory: scratch }, signal);
        if (found.diffId !== diffId) {
          throw new ImageError("damaged", `wrong diff id calculated on extraction: ${found.diffId}, not ${diffId}`);
        }
        await this.#note(found);
        await disk.rename(scratch, directory);
        return found;
      } catch (error) {
        await disk.remove(scratch, { recursive: true });
        // A power failure may have left a file without its content: whoever pulls again must not find it.
        if (error instanceof ImageError && ["damaged", "invalid"].includes(error.kind)) {
          await disk.remove(this.blobPath(blob));
        }
        throw error instanceof DiskError ? asImageError(error) : error;
      }
    }, signal);
  }

  /** Reads the unpacker's report on a layer, which is written beside it before the layer appears. */
  async #noteOf(diffId: Digest): Promise<UnpackedLayer> {
    return JSON.parse(fromUtf8(await this.#parts.disk.readFile(`${this.layerPath(diffId)}.json`))) as UnpackedLayer;
  }

  async #note(layer: UnpackedLayer): Promise<void> {
    await this.#parts.disk.writeFileAtomic(`${this.layerPath(layer.diffId)}.json`, utf8(JSON.stringify(layer)));
  }

  /** Completes, once, a layer that does not describe all its directories, by those of the image that first uses it. */
  async settle({ diffId }: UnpackedLayer, lower: readonly Digest[]): Promise<void> {
    await this.#parts.locks.exclusive(`layer-${hexOf(diffId).slice(0, 2)}`, async () => {
      const layer = await this.#noteOf(diffId);
      if (layer.implied.length === 0) return;
      await inheritDirectories(this.#parts.archives, {
        layer: this.layerPath(diffId),
        implied: layer.implied,
        lower: lower.map((each) => this.layerPath(each)),
      }, () => this.#parts.disk.stat(this.#directory));
      await this.#note({ ...layer, implied: [] });
    });
  }

  /**
   * Removes what is in neither set, and what broken-off work has left. Only while nobody adds anything; called again, it
   * makes up for what it passed over.
   */
  async sweep(blobs: ReadonlySet<Digest>, diffIds: ReadonlySet<Digest>): Promise<void> {
    const { disk, layers } = this.#parts;
    const kept = new Set([...diffIds].map((diffId) => hexOf(diffId).slice(0, 24)));
    for (const directory of new Set([layers, usualLayers])) {
      for (const name of await disk.list(`${this.#directory}/${directory}`).catch(() => [])) {
        const path = `${this.#directory}/${directory}/${name}`;
        if (name.endsWith(".json") || kept.has(name)) continue;
        await disk.rename(path, this.#scratchPath()); // half of a layer must never stand in its place
        await disk.remove(`${path}.json`);
      }
    }
    for (const name of await disk.list(`${this.#directory}/blobs`)) {
      if (!blobs.has(`sha256:${name}`)) await disk.remove(`${this.#directory}/blobs/${name}`);
    }
    for (const name of await disk.list(`${this.#directory}/scratch`)) {
      await disk.remove(`${this.#directory}/scratch/${name}`, { recursive: true });
    }
  }

  #scratchPath(): string {
    return `${this.#directory}/scratch/${this.#parts.random.uuid()}`;
  }
}

export interface NewBlob {
  write(bytes: Uint8Array): Promise<void>;
  finish(): Promise<{ readonly digest: Digest; readonly sizeBytes: number }>;
  abandon(): Promise<void>;
}

export function asImageError(error: DiskError): ImageError {
  const hint = error.kind === "noSpace" ? ": remove images (cluster image rm) or make room on the disk" : "";
  return new ImageError(error.kind === "noSpace" ? "noSpace" : "failed", `${error.message}${hint}`, { cause: error });
}
