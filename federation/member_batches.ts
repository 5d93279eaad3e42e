/** Sends the writes for a busy member in batches, because a request costs the hub more than the write that it carries. */
import { batchPath } from "../api/batch.ts";
import { createBatchingTransport, type Transport } from "../client/mod.ts";
import type { Platform } from "../platform/mod.ts";
import { memberBatchMs, unbatchedAfterFailureMs } from "./limits.ts";

/**
 * A write after a pause is sent at once, and further ones together every `memberBatchMs`. Batches do not wait for each
 * other, or a slow webhook would block them all. A member that is not a Sauropod cluster gets single requests.
 */
export function withBatchedWrites(member: Transport, { clock, timers }: Pick<Platform, "clock" | "timers">): Transport {
  const batching = createBatchingTransport(async (path, init) => {
    const response = await member(path, init);
    // Kubernetes authorizes a request before it routes it, so narrow credentials get 403 for the missing endpoint.
    return path === batchPath && response.status === 403 ? new Response(response.body, { status: 404 }) : response;
  }, Infinity);
  let sentAt = -Infinity;
  let failedAt = -Infinity;
  let nextBatch: Promise<void> | undefined;
  return async (path, init) => {
    const waitMs = sentAt + memberBatchMs - clock.monotonic();
    if (waitMs > 0) nextBatch ??= timers.sleep(waitMs).then(() => nextBatch = undefined);
    if (nextBatch !== undefined) await nextBatch;
    sentAt = clock.monotonic();
    // One write that hangs in a webhook times its whole batch out, and the retries would share a batch again.
    const send = sentAt - failedAt < unbatchedAfterFailureMs ? member : batching;
    try {
      return await send(path, init);
    } catch (error) {
      failedAt = clock.monotonic();
      throw error;
    }
  };
}
