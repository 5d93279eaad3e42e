import assert from "node:assert/strict";
import { bytesToFree, imageGcOrder } from "./image_sweep.ts";

const policy = { highPercent: 85, lowPercent: 80, minAgeMs: 10 };

Deno.test("image garbage collection starts at the high threshold and frees down to the low one", () => {
  assert.deepEqual([160, 150, 0].map((freeBytes) => bytesToFree({ totalBytes: 1_000, freeBytes }, policy)), [
    0,
    50,
    200,
  ]);
});

Deno.test("images of the minimum age are removed by last use, and then by age", () => {
  const image = (id: string, lastUsedMs: number, firstSeenMs: number) => ({
    id,
    lastUsedMs,
    firstSeenMs,
    sizeBytes: 1,
    isInUse: false,
    isPinned: false,
  });
  const images = [image("c", 9, 1), image("b", 5, 10), image("a", 5, 2), image("young", 0, 11)];
  assert.deepEqual(imageGcOrder(images, 20, policy).map(({ id }) => id), ["a", "b", "c"]);
});
