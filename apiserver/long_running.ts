import type { Timers } from "../platform/mod.ts";
import type { WatchCounts } from "./registry/watch.ts";
import { tooManyRequests } from "../api/status.ts";
import { limits } from "./limits.ts";
import type { WatchSlot } from "./registry/context.ts";

export interface LongRunningDeps {
  readonly counts: WatchCounts;
  readonly timers: Timers;
}

/** Reserves a slot for a long-running request. @throws ApiError 429 if the limit is reached */
export function reserveLongRunningSlot(registry: Pick<LongRunningDeps, "counts">): WatchSlot {
  if (registry.counts.longRunning >= limits.longRunning) {
    throw tooManyRequests("Too many requests, please try again later.", limits.retryAfterSeconds);
  }
  registry.counts.longRunning++;
  let isHeld = true;
  return {
    release: () => {
      if (isHeld) registry.counts.longRunning--;
      isHeld = false;
    },
  };
}
