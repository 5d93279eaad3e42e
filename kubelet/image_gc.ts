import { fullName, parseImage } from "../base/image_name.ts";
import type { ContainerImage } from "../api/gen/types.ts";
import type { Disk, DiskSpace, Platform, Timer } from "../platform/mod.ts";
import { bytesToFree, type GcImage, imageGcOrder } from "./core/image_sweep.ts";
import * as limits from "./limits.ts";
import type { ContainerRuntime, ImageInfo } from "./runtime/types.ts";

export interface ImageGcDeps extends Pick<Platform, "clock" | "timers" | "log"> {
  readonly runtime: ContainerRuntime;
  /** Returns the capacity and free space of the image file system. */
  readonly space: () => ReturnType<Disk["space"]>;
  /** Returns the unnormalized image references in pod specs. These count as in use, as do those of containers. */
  readonly wanted: () => Iterable<string>;
  /** Receives the list for `status.images`, largest first, whenever it changes. */
  readonly onImages: (images: ContainerImage[]) => void;
  readonly warn: (reason: string, message: string) => void;
}

interface ImageRecord {
  firstSeenMs: number;
  lastUsedMs: number;
}

/** Reports the node's images, and garbage collects unused ones when the disk fills up. */
export class ImageGcManager {
  readonly #deps: ImageGcDeps;
  readonly #records = new Map<string, ImageRecord>();
  #timer: Timer | null = null;
  #sweptAtMs: number;
  #stopped = false;

  constructor(deps: ImageGcDeps) {
    this.#deps = deps;
    this.#sweptAtMs = deps.clock.monotonic();
  }

  start(): void {
    void this.#poll();
  }

  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
  }

  /** Removes unused images, least recently used first, until `isEnough` returns true. */
  async reclaim(isEnough: () => Promise<boolean>): Promise<void> {
    const { clock, runtime, log } = this.#deps;
    const swept = (await this.#images()).map(({ swept }) => swept);
    for (const { id } of imageGcOrder(swept, clock.monotonic(), { ...limits.imageGcPolicy, minAgeMs: 0 })) {
      if (this.#stopped || await isEnough()) return;
      await runtime.removeImage(id).catch((error) =>
        log.info("failed to remove image", { image: id, error: String(error) })
      );
    }
  }

  async #poll(): Promise<void> {
    const { clock, timers, log } = this.#deps;
    try {
      const images = await this.#images();
      this.#deps.onImages(toStatusImages(images.map(({ info }) => info)));
      if (clock.monotonic() - this.#sweptAtMs >= limits.imageSweepMs) {
        this.#sweptAtMs = clock.monotonic();
        await this.#collect(images.map(({ swept }) => swept), await this.#deps.space());
      }
    } catch (error) {
      log.warn("image garbage collection failed", { error: String(error) });
    }
    if (!this.#stopped) this.#timer = timers.schedule(limits.imageListMs, () => void this.#poll());
  }

  async #images(): Promise<{ info: ImageInfo; swept: GcImage }[]> {
    const { runtime, clock, wanted } = this.#deps;
    const now = clock.monotonic();
    const used = new Set<string>();
    for (const name of wanted()) used.add(fullImageName(name));
    for (const { image, imageId } of await runtime.listContainers()) used.add(fullImageName(image)).add(imageId);
    const images = await runtime.listImages();
    const ids = new Set(images.map(({ id }) => id));
    for (const id of this.#records.keys()) if (!ids.has(id)) this.#records.delete(id);
    return images.map((info) => {
      const seen = this.#records.getOrInsertComputed(info.id, () => ({ firstSeenMs: now, lastUsedMs: 0 }));
      const isInUse = used.has(info.id) || (info.names ?? []).some((name) => used.has(fullImageName(name)));
      if (isInUse) seen.lastUsedMs = now;
      const { id, sizeBytes, pinned = false } = info;
      return { info, swept: { id, sizeBytes, isInUse, isPinned: pinned, ...seen } };
    });
  }

  async #collect(images: readonly GcImage[], disk: DiskSpace): Promise<void> {
    const { clock, runtime, log, warn } = this.#deps;
    const targetBytes = bytesToFree(disk, limits.imageGcPolicy);
    if (targetBytes === 0) return;
    let freed = 0;
    for (const { id, sizeBytes } of imageGcOrder(images, clock.monotonic(), limits.imageGcPolicy)) {
      if (freed >= targetBytes || this.#stopped) break;
      try {
        await runtime.removeImage(id);
        freed += sizeBytes;
      } catch (error) {
        log.info("failed to remove image", { image: id, error: String(error) });
      }
    }
    if (freed < targetBytes) {
      const message =
        `Failed to garbage collect required amount of images. Attempted to free ${targetBytes} bytes, but ` +
        `only found ${freed} bytes eligible to free.`;
      warn("FreeDiskSpaceFailed", message);
    }
  }
}

function fullImageName(image: string): string {
  const name = parseImage(image);
  return name === null ? image : fullName(name);
}

function toStatusImages(images: readonly ImageInfo[]): ContainerImage[] {
  return images.toSorted((a, b) => b.sizeBytes - a.sizeBytes).slice(0, limits.maxStatusImages)
    .map(({ names = [], sizeBytes }) => ({ names: names.slice(0, limits.maxStatusImageNames), sizeBytes }));
}
