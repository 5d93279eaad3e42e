import assert from "node:assert/strict";
import { codecLimits } from "../api/codec/limits.ts";
import { limits } from "./limits.ts";

Deno.test("the apiserver's size, queue and retry limits are consistent with each other", () => {
  assert.ok(limits.chunkBytes < limits.watcherPendingBytes, "a chunk fits a watcher's queue");
  assert.ok(
    limits.ringEvents <= limits.watcherPendingEvents,
    "a watch resumed from the whole ring is not stalled by it",
  );
  assert.ok(limits.ringFrames < limits.ringEvents);
  assert.ok(limits.rewatch.initialMs < limits.rewatch.maxMs && limits.storeRetry.initialMs < limits.storeRetry.maxMs);
  assert.ok(limits.progressPollMs < limits.cacheWaitMs);
  assert.ok(limits.mutationsInFlight < limits.contendedAttempts, "all who write at once succeed");
  assert.ok(limits.depth <= codecLimits.depthMax);
});
