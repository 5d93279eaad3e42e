import { utf8 } from "../../base/bytes.ts";
import { type Disk, DiskError, type Random } from "../../platform/mod.ts";
import { type FetchDeps, fetchFile } from "./remote/file.ts";
import type { ImageRecord } from "./catalog.ts";
import type { ContentStore } from "./content.ts";
import type { Digest } from "./digest.ts";
import { mediaTypes, parseJsonRecord } from "./documents.ts";
import type { Locks } from "./locks.ts";
import { type ImageStorage, readImage, registerImage } from "./storage.ts";
import type { StoredImage } from "./types.ts";
import type { UnpackerPool } from "./unpacker.ts";

/** A layer that is stored locally, both as a blob and unpacked. */
export interface BuiltLayer {
  readonly diffId: Digest;
  readonly blob: Digest;
  readonly blobBytes: number;
}

/** An image's raw configuration and its layers, lowest first. */
export interface ImagePlan {
  readonly document: Readonly<Record<string, unknown>>;
  readonly layers: readonly BuiltLayer[];
}

export interface ImageMaker {
  /** Runs `work`, blocking garbage collection until it finishes. */
  make<T>(work: (parts: ImageWorkspace) => Promise<T>): Promise<T>;
}

export interface ImageWorkspace {
  /** A temporary directory on the layers' file system, removed when `work` finishes. */
  readonly scratch: string;
  planOf(nameOrId: string): Promise<ImagePlan>;
  /** Stores and unpacks a tar stream as a layer. @param below its parent layers, lowest first */
  addLayer(tar: Iterable<Uint8Array> | AsyncIterable<Uint8Array>, below: readonly BuiltLayer[]): Promise<BuiltLayer>;
  has(layer: BuiltLayer): Promise<boolean>;
  /** Runs `work` while no other build, in any process, holds the lock of that name. */
  exclusive<T>(name: string, work: () => Promise<T>, signal?: AbortSignal): Promise<T>;
  /** Runs `work` beside others that share the lock of that name, but never beside `exclusive`. */
  shared<T>(name: string, work: () => Promise<T>, signal?: AbortSignal): Promise<T>;
  /**
   * Downloads a URL with the same proxies and CAs as image pulls.
   * @return a directory under `scratch` that contains only the file @throws {ImageError}
   */
  fetch(url: string, signal?: AbortSignal): Promise<{ readonly directory: string; readonly digest: Digest }>;
  /** Returns the layers' absolute directories, lowest first and without duplicates. */
  directoriesOf(layers: readonly BuiltLayer[]): string[];
  /** Stores the image, adding its layers to the configuration. @param names full names, moved from other images */
  finish(plan: ImagePlan, names: readonly string[]): Promise<StoredImage>;
}

interface MakerDeps extends Omit<FetchDeps, "roots"> {
  readonly disk: Disk;
  readonly random: Random;
  readonly locks: Locks;
  readonly directory: string;
  readonly existing: (nameOrId: string) => Promise<ImageRecord>;
  /** Returns the host's trusted CA certificates as PEM. */
  readonly roots: () => Promise<string>;
}

export function createImageMaker(storage: ImageStorage, parts: MakerDeps): ImageMaker {
  const { content } = storage;
  const { disk, random, locks, directory } = parts;
  return {
    async make(work) {
      await removeLeftovers(content, locks);
      return await locks.shared("content", async () => {
        const scratch = `${directory}/scratch/${random.uuid()}`;
        const unpackers = content.newUnpackers();
        await disk.mkdir(scratch);
        try {
          return await work({ scratch, ...partsOf(storage, unpackers, scratch, parts) });
        } finally {
          await unpackers.close();
          await disk.remove(scratch, { recursive: true });
        }
      });
    },
  };
}

/** Removes what killed builds have left, which may include their secrets, unless the store is being written to. */
async function removeLeftovers(content: ContentStore, locks: Locks): Promise<void> {
  try {
    await locks.ifFree("content", () => content.clearScratch({ keepsDownloads: true }));
  } catch (error) {
    // Files of subordinate user IDs can only be removed by a process that maps those IDs.
    if (!(error instanceof DiskError && error.kind === "permission")) throw error;
  }
}

function partsOf(
  storage: ImageStorage,
  unpackers: UnpackerPool,
  scratch: string,
  { existing, roots, disk, random, locks, ...fetching }: MakerDeps,
): Omit<ImageWorkspace, "scratch"> {
  const { content } = storage;
  return {
    async planOf(nameOrId) {
      const { manifest, id } = await existing(nameOrId);
      const { layers, document } = await readImage(content, manifest, nameOrId);
      return {
        document: parseJsonRecord(await content.readDocument(id), `the configuration of ${nameOrId}`),
        layers: layers.map(({ digest, size }, index) => ({
          diffId: document.diffIds[index] ?? "",
          blob: digest,
          blobBytes: size,
        })),
      };
    },
    async addLayer(tar, below) {
      const { digest, sizeBytes } = await storeBlob(content, tar);
      const unpacked = await content.unpack(digest, digest, unpackers);
      if (unpacked.implied.length > 0) await content.settle(unpacked, below.map(({ diffId }) => diffId).reverse());
      return { diffId: digest, blob: digest, blobBytes: sizeBytes };
    },
    async has({ blob, diffId }) {
      return await content.blobSize(blob) !== null && await content.hasLayer(diffId);
    },
    exclusive: (name, work, signal) => locks.exclusive(`build-${name}`, work, signal),
    shared: (name, work, signal) => locks.shared(`build-${name}`, work, signal),
    async fetch(url, signal) {
      const directory = `${scratch}/${random.uuid()}`;
      await disk.mkdir(directory);
      const digest = await fetchFile({ ...fetching, roots: await roots() }, url, { directory, signal });
      return { directory, digest };
    },
    directoriesOf(layers) {
      const all = layers.map(({ diffId }) => content.layerPath(diffId));
      return all.filter((path, index) => all.lastIndexOf(path) === index);
    },
    async finish({ document, layers }, names) {
      const rootfs = { type: "layers", diff_ids: layers.map(({ diffId }) => diffId) };
      const config = utf8(JSON.stringify({ ...document, rootfs }));
      const manifest = {
        schemaVersion: 2,
        mediaType: mediaTypes.ociManifest,
        config: { mediaType: mediaTypes.ociConfig, digest: await content.putDocument(config), size: config.length },
        layers: await Promise.all(layers.map(async ({ blob, blobBytes }) => ({
          mediaType: await mediaTypeOf(content, blob),
          digest: blob,
          size: blobBytes,
        }))),
      };
      const digest = await content.putDocument(utf8(JSON.stringify(manifest)));
      return await registerImage(storage, { manifest: digest, names, what: names[0] ?? "the image" });
    },
  };
}

async function storeBlob(content: ContentStore, pieces: Iterable<Uint8Array> | AsyncIterable<Uint8Array>) {
  const blob = await content.newBlob();
  try {
    for await (const piece of pieces) await blob.write(piece);
  } catch (error) {
    await blob.abandon();
    throw error;
  }
  return await blob.finish();
}

/** Returns a layer's media type. Layers of a base image keep their original compression. */
async function mediaTypeOf(content: ContentStore, blob: Digest): Promise<string> {
  const compression = await content.compressionOf(blob);
  return compression === "none" ? mediaTypes.ociLayer : `${mediaTypes.ociLayer}+${compression}`;
}
