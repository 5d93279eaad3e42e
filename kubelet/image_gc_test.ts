import assert from "node:assert/strict";
import type { ContainerImage } from "../api/gen/types.ts";
import { createWorld } from "../platform/sim/mod.ts";
import { bytesToFree, imageGcOrder } from "./core/image_sweep.ts";
import { ImageGcManager } from "./image_gc.ts";
import * as limits from "./limits.ts";
import { HollowRuntime } from "./runtime/hollow.ts";
import type { ImageInfo } from "./runtime/types.ts";

const gibibyte = 2 ** 30;

Deno.test("image GC starts at the high disk usage threshold, and frees space down to the low threshold", () => {
  const disk = (usedPercent: number) => ({ totalBytes: 100 * gibibyte, freeBytes: (100 - usedPercent) * gibibyte });
  assert.equal(bytesToFree(disk(84), limits.imageGcPolicy), 0);
  assert.equal(bytesToFree(disk(85), limits.imageGcPolicy), 5 * gibibyte);
  assert.equal(bytesToFree(disk(100), limits.imageGcPolicy), 20 * gibibyte);
});

Deno.test("imageGcOrder() skips images that are in use, pinned or too new, and puts the least recently used first", () => {
  const image = (id: string, over = {}) => ({
    id,
    sizeBytes: 1,
    isInUse: false,
    isPinned: false,
    firstSeenMs: 0,
    lastUsedMs: 0,
    ...over,
  });
  const all = [
    image("later", { lastUsedMs: 50 }),
    image("never"),
    image("used", { isInUse: true }),
    image("pinned", { isPinned: true }),
    image("young", { firstSeenMs: 100 }),
  ];
  const order = imageGcOrder(all, 1000, { ...limits.imageGcPolicy, minAgeMs: 950 });
  assert.deepEqual(order.map(({ id }) => id), ["never", "later"]);
});

/** A node with three images on a disk of 100 GiB, of which others take 80; the first image is in use. */
function nodeWithImages() {
  const world = createWorld({ seed: 1 });
  const { clock, timers, random, log } = world.host("node").platform;
  let images: ImageInfo[] = [
    { id: "sha256:a", sizeBytes: 3 * gibibyte, names: ["docker.io/library/used:1"] },
    { id: "sha256:b", sizeBytes: 9 * gibibyte, names: ["quay.io/old:1"] },
    { id: "sha256:c", sizeBytes: 1 * gibibyte, names: ["quay.io/older:1"] },
  ];
  class Images extends HollowRuntime {
    override listImages = () => Promise.resolve(images);
    override async removeImage(id?: string): Promise<void> {
      images = images.filter((each) => each.id !== id);
    }
  }
  const runtime = new Images({ podCidr: "10.0.0.0/24", nodeAddress: "10.0.0.1", startDelayMs: 0 }, {
    clock,
    timers,
    random,
  });
  const told: ContainerImage[][] = [];
  const warnings: string[] = [];
  const imageGc = new ImageGcManager({
    runtime,
    clock,
    timers,
    log,
    space: async () => {
      const used = 80 * gibibyte + images.reduce((sum, each) => sum + each.sizeBytes, 0);
      return { totalBytes: 100 * gibibyte, freeBytes: 100 * gibibyte - used, totalFiles: 1, freeFiles: 1 };
    },
    wanted: () => ["used:1"],
    onImages: (each) => void told.push(each),
    warn: (reason) => void warnings.push(reason),
  });
  return { world, imageGc, told, warnings, left: () => images.map(({ id }) => id) };
}

Deno.test("ImageGcManager.reclaim() removes unused images one by one until there is room", async () => {
  const { world, imageGc, left } = nodeWithImages();
  await world.complete(imageGc.reclaim(async () => left().length <= 2));
  assert.deepEqual(left(), ["sha256:a", "sha256:c"]);
  await world.complete(imageGc.reclaim(async () => false));
  assert.deepEqual(left(), ["sha256:a"], "what a pod wants stays");
});

Deno.test("ImageGcManager reports the node's images largest first, and deletes unused ones when the disk is full", async () => {
  const { world, imageGc, told, warnings, left } = nodeWithImages();
  imageGc.start();
  assert.ok(await world.runUntil(() => left().length < 3, 2 * limits.imageSweepMs));
  await world.run(world.nowMs + limits.imageListMs + 1);
  imageGc.stop();
  assert.deepEqual(told[0]?.map(({ sizeBytes = 0 }) => sizeBytes / gibibyte), [9, 3, 1]);
  assert.deepEqual(left(), ["sha256:a"]);
  assert.deepEqual(warnings, ["FreeDiskSpaceFailed"], "13 GiB had to go, 10 could");
});
