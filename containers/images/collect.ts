import type { Disk } from "../../platform/mod.ts";
import type { Catalog, ImageLease, ImageRecord } from "./catalog.ts";
import type { Digest } from "./digest.ts";
import type { Locks } from "./locks.ts";
import { type ImageStorage, storedImage } from "./storage.ts";
import type { ImageGcOptions, ImageGcResult } from "./types.ts";

/** Returns the disk space that images take, counting shared parts once. */
export function diskUsageBytes(images: readonly ImageRecord[]): number {
  const parts = new Map<Digest, number>();
  for (const { layers } of images) {
    for (const { diffId, sizeBytes, blob, blobBytes } of layers) {
      parts.set(`unpacked ${diffId}`, sizeBytes).set(blob, blobBytes);
    }
  }
  return [...parts.values()].reduce((sum, bytes) => sum + bytes, 0);
}

/** Removes unused images, least recently used first, until the rest fit into `maxBytes`. */
export async function garbageCollectImages(
  storage: ImageStorage,
  { disk, locks }: { readonly disk: Disk; readonly locks: Locks },
  { maxBytes, minAgeMs, inUse }: ImageGcOptions,
): Promise<ImageGcResult> {
  const now = storage.clock.now();
  const activeHolds = [...await catalogHolds(disk, await storage.catalog.read()), ...await storage.holds.living()];
  const heldImages = new Set(activeHolds.map(({ image }) => image));
  const removed: ImageRecord[] = [];
  let freedBytes = 0;
  await storage.catalog.update(({ images, holds }) => {
    const isUsed = ({ id }: ImageRecord) => inUse.has(id) || heldImages.has(id);
    let remainingImages = images.map((image) => isUsed(image) ? { ...image, lastUsedAtMs: now } : image);
    const before = diskUsageBytes(remainingImages);
    const idle = remainingImages.filter((image) => !isUsed(image) && now - image.lastUsedAtMs >= minAgeMs)
      .sort((a, b) => a.lastUsedAtMs - b.lastUsedAtMs);
    for (const image of idle) {
      if (diskUsageBytes(remainingImages) <= maxBytes) break;
      remainingImages = remainingImages.filter((each) => each !== image);
      removed.push(image);
    }
    freedBytes = before - diskUsageBytes(remainingImages);
    return { images: remainingImages, holds };
  });
  await deleteUnusedContent(storage, { disk, locks });
  return { removed: removed.map((record) => storedImage(storage.content, record)), freedBytes };
}

/** Deletes unreferenced blobs and layers. Does nothing while an image is being added; a later sweep catches up. */
export async function deleteUnusedContent(
  { catalog, content, holds: holders }: ImageStorage,
  { disk, locks }: { readonly disk: Disk; readonly locks: Locks },
): Promise<void> {
  await locks.ifFree("content", async () => {
    const before = await catalog.read();
    const activeHolds = new Set(await catalogHolds(disk, before));
    const releasedHolds = new Set(before.holds.filter((hold) => !activeHolds.has(hold)).map(({ path }) => path));
    const { images, holds } = await catalog.update((now) =>
      releasedHolds.size === 0 ? null : { ...now, holds: now.holds.filter(({ path }) => !releasedHolds.has(path)) }
    );
    const held = [...holds, ...await holders.living()]; // Must follow the catalog read; see Holds.
    const blobs = images.flatMap(({ id, manifest, layers }) => [id, manifest, ...layers.map(({ blob }) => blob)]);
    const layers = images.flatMap(({ layers }) => layers.map(({ diffId }) => diffId));
    await content.sweep(new Set(blobs), new Set([...layers, ...held.flatMap(({ diffIds }) => diffIds)]));
  });
}

async function catalogHolds(disk: Disk, { holds }: Catalog): Promise<ImageLease[]> {
  const activeHolds: ImageLease[] = [];
  for (const hold of holds) if (await disk.stat(hold.path) !== null) activeHolds.push(hold);
  return activeHolds;
}
