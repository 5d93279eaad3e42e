import { fromUtf8, utf8 } from "../../base/bytes.ts";
import type { Archives, Compression } from "../../platform/archives.ts";
import { withFile } from "../../platform/files.ts";
import { DiskError, type Platform } from "../../platform/mod.ts";
import { type Digest, digestOf, hexOf } from "./digest.ts";
import { inheritDirectoryAttributes } from "./inherit.ts";
import { maxDocumentBytes } from "./limits.ts";
import type { Locks } from "./locks.ts";
import { ImageError } from "./types.ts";
import { compressionOf, readChunks, type UnpackedLayer } from "./unpack.ts";
import { UnpackerPool, type UnpackerProgram } from "./unpacker.ts";

export interface ContentStoreDeps extends Pick<Platform, "disk" | "processes" | "random"> {
  readonly archives: Archives;
  readonly locks: Locks;
  readonly unpacker: UnpackerProgram;
  readonly layers: string;
}

/** The default directory of unpacked layers, for the ID mapping with which the store was first used. */
export const defaultLayersDirectory = "layers";

/**
 * The content-addressed store: `blobs/` as transferred, and `layers/` unpacked. Entries are renamed into place once
 * complete. Writers hold the shared `content` lock, which blocks garbage collection.
 */
export class ContentStore {
  readonly #deps: ContentStoreDeps;
  readonly #directory: string;

  constructor(parts: ContentStoreDeps, directory: string) {
    this.#deps = parts;
    this.#directory = directory;
  }

  async prepare(): Promise<void> {
    for (const name of ["blobs", this.#deps.layers, "scratch"]) {
      await this.#deps.disk.mkdir(`${this.#directory}/${name}`);
    }
  }

  blobPath(digest: Digest): string {
    return `${this.#directory}/blobs/${hexOf(digest)}`;
  }

  /** Returns a layer's directory. Its name has 24 digits, so that 127 layers fit in overlayfs's 4,095 option bytes. */
  layerPath(diffId: Digest): string {
    return `${this.#directory}/${this.#deps.layers}/${hexOf(diffId).slice(0, 24)}`;
  }

  async blobSize(digest: Digest): Promise<number | null> {
    return (await this.#deps.disk.stat(this.blobPath(digest)))?.size ?? null;
  }

  /** Reads a manifest or configuration blob. @throws {ImageError} */
  async readDocument(digest: Digest): Promise<Uint8Array> {
    const size = await this.blobSize(digest);
    if (size === null) {
      throw new ImageError("damaged", `a blob of the image is missing: ${digest}; pull or load it again`);
    }
    if (size > maxDocumentBytes) {
      throw new ImageError("invalid", `${digest} is ${size} bytes long, too much for a manifest`);
    }
    return await this.#deps.disk.readFile(this.blobPath(digest));
  }

  async compressionOf(digest: Digest): Promise<Compression> {
    const path = this.blobPath(digest);
    return compressionOf(await withFile(this.#deps.disk, path, { readOnly: true }, (file) => file.readAt(0, 4)));
  }

  async hasLayer(diffId: Digest): Promise<boolean> {
    const { disk } = this.#deps;
    // An interrupted unpacking or sweep can leave the report without its directory.
    return await disk.stat(`${this.layerPath(diffId)}.json`) !== null &&
      await disk.stat(this.layerPath(diffId)) !== null;
  }

  /** Returns whether any layer is unpacked, under any ID mapping: all mappings share one catalog. */
  async hasLayers(): Promise<boolean> {
    const { disk, layers } = this.#deps;
    for (const name of await disk.directories(this.#directory)) {
      const holdsLayers = name === layers || name.startsWith(defaultLayersDirectory);
      if (holdsLayers && (await disk.list(`${this.#directory}/${name}`)).length > 0) return true;
    }
    return false;
  }

  /** Yields a blob's bytes. @throws {ImageError} after the last of them, if they do not match the digest */
  async *readVerified(digest: Digest): AsyncGenerator<Uint8Array> {
    const hash = this.#deps.archives.sha256();
    for await (const piece of readChunks(this.#deps.disk, this.blobPath(digest))) {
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

  /** Returns the path of a partial download. It depends only on the digest, so any process can resume it. */
  partialPath(digest: Digest): string {
    return `${this.#directory}/scratch/${hexOf(digest)}.part`;
  }

  /** Runs `add` under a lock unless the blob already exists. Returns whether `add` ran. */
  async addOnce(digest: Digest, add: () => Promise<void>, signal?: AbortSignal): Promise<boolean> {
    if (await this.blobSize(digest) !== null) return false;
    return await this.#deps.locks.exclusive(`blob-${hexOf(digest).slice(0, 2)}`, async () => {
      if (await this.blobSize(digest) !== null) return false;
      await add();
      return true;
    }, signal);
  }

  /** Starts writing a blob whose digest is known only once it is finished. */
  async newBlob(): Promise<BlobWriter> {
    const { disk, archives } = this.#deps;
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
        // The unpacker's sync does not suffice, because a layer that is already unpacked is not unpacked again.
        await file.sync();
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

  /** Creates an unpacker pool for the layers of one image. The caller must close it. */
  newUnpackers(): UnpackerPool {
    return new UnpackerPool(this.#deps.processes, this.#deps.unpacker);
  }

  /** Unpacks a layer exactly once, even with concurrent callers. @throws {ImageError} */
  async unpack(blob: Digest, diffId: Digest, unpackers: UnpackerPool, signal?: AbortSignal): Promise<UnpackedLayer> {
    const { disk, locks } = this.#deps;
    const directory = this.layerPath(diffId);
    return await locks.exclusive(`layer-${hexOf(diffId).slice(0, 2)}`, async () => {
      if (await disk.stat(directory) !== null) {
        if (await disk.stat(`${directory}.json`) !== null) return await this.#readReport(diffId);
        await disk.rename(directory, this.#scratchPath()); // Without a report, the directory cannot be trusted.
      }
      const scratch = this.#scratchPath();
      await disk.mkdir(scratch);
      try {
        await disk.setMode(scratch, 0o755); // containerd's default if the layer has no root entry.
        const found = await unpackers.unpack({ blob: this.blobPath(blob), directory: scratch }, signal);
        if (found.diffId !== diffId) {
          throw new ImageError("damaged", `wrong diff id calculated on extraction: ${found.diffId}, not ${diffId}`);
        }
        await this.#writeReport(found);
        await disk.rename(scratch, directory);
        return found;
      } catch (error) {
        await disk.remove(scratch, { recursive: true });
        // A power failure may have corrupted the blob. Remove it so that the next pull downloads it again.
        if (error instanceof ImageError && ["damaged", "invalid"].includes(error.kind)) {
          await disk.remove(this.blobPath(blob));
        }
        throw error instanceof DiskError ? asImageError(error) : error;
      }
    }, signal);
  }

  /** Reads the unpacker's report on a layer, which is written beside it before the layer appears. */
  async #readReport(diffId: Digest): Promise<UnpackedLayer> {
    return JSON.parse(fromUtf8(await this.#deps.disk.readFile(`${this.layerPath(diffId)}.json`))) as UnpackedLayer;
  }

  async #writeReport(layer: UnpackedLayer): Promise<void> {
    await this.#deps.disk.writeFileAtomic(`${this.layerPath(layer.diffId)}.json`, utf8(JSON.stringify(layer)));
  }

  /** Sets the attributes of a layer's implied directories, once, from the first image that uses the layer. */
  async settle({ diffId }: UnpackedLayer, lower: readonly Digest[]): Promise<void> {
    await this.#deps.locks.exclusive(`layer-${hexOf(diffId).slice(0, 2)}`, async () => {
      const layer = await this.#readReport(diffId);
      if (layer.implied.length === 0) return;
      await inheritDirectoryAttributes(this.#deps.archives, {
        layer: this.layerPath(diffId),
        implied: layer.implied,
        lower: lower.map((each) => this.layerPath(each)),
      }, () => this.#deps.disk.stat(this.#directory));
      await this.#writeReport({ ...layer, implied: [] });
    });
  }

  /**
   * Removes the blobs and layers that are not listed, and leftovers of interrupted work. It must not run concurrently
   * with writers, and can be repeated after an interruption.
   */
  async sweep(blobs: ReadonlySet<Digest>, diffIds: ReadonlySet<Digest>): Promise<void> {
    const { disk, layers } = this.#deps;
    const keptNames = new Set([...diffIds].map((diffId) => hexOf(diffId).slice(0, 24)));
    for (const directory of new Set([layers, defaultLayersDirectory])) {
      for (const name of await disk.list(`${this.#directory}/${directory}`).catch(() => [])) {
        const path = `${this.#directory}/${directory}/${name}`;
        if (name.endsWith(".json") || keptNames.has(name)) continue;
        await disk.rename(path, this.#scratchPath()); // Renamed so that no half-deleted layer is ever visible.
        await disk.remove(`${path}.json`);
      }
    }
    for (const name of await disk.list(`${this.#directory}/blobs`)) {
      if (!blobs.has(`sha256:${name}`)) await disk.remove(`${this.#directory}/blobs/${name}`);
    }
    await this.clearScratch({ keepsDownloads: false });
  }

  /** Removes the leftovers of interrupted work. It must not run concurrently with writers. */
  async clearScratch({ keepsDownloads }: { readonly keepsDownloads: boolean }): Promise<void> {
    const { disk } = this.#deps;
    for (const name of await disk.list(`${this.#directory}/scratch`)) {
      if (keepsDownloads && name.endsWith(".part")) continue;
      await disk.remove(`${this.#directory}/scratch/${name}`, { recursive: true });
    }
  }

  #scratchPath(): string {
    return `${this.#directory}/scratch/${this.#deps.random.uuid()}`;
  }
}

export interface BlobWriter {
  write(bytes: Uint8Array): Promise<void>;
  finish(): Promise<{ readonly digest: Digest; readonly sizeBytes: number }>;
  abandon(): Promise<void>;
}

export function asImageError(error: DiskError): ImageError {
  const hint = error.kind === "noSpace" ? ": remove images (cluster image rm) or make room on the disk" : "";
  return new ImageError(error.kind === "noSpace" ? "noSpace" : "failed", `${error.message}${hint}`, { cause: error });
}
