/** Measures how long an informer has no watch, which the informer itself hides by retrying. */
import { errorMessage } from "../../base/errors.ts";
import { ApiError, isExpired, type RestClient, wasNotSent } from "../../client/mod.ts";
import type { Clock } from "../../platform/mod.ts";

export interface WatchGap {
  /** The total time from each failure to the next attempt that was not refused. */
  readonly ms: number;
  /** The last failure. */
  readonly reason: string;
}

export interface ObservedClient {
  /** The client for one informer. */
  readonly client: RestClient;
  /** Returns null if no request has failed. */
  gap(): WatchGap | null;
}

/** @param onForbidden called if the first watch is refused for lack of a right */
export function observeWatches(
  client: RestClient,
  clock: Clock,
  onForbidden: (error: ApiError) => void,
): ObservedClient {
  let closedMs = 0;
  let watches = 0;
  let failedAtMs: number | undefined;
  let reason: string | undefined;
  const totalMs = () => closedMs + (failedAtMs === undefined ? 0 : clock.monotonic() - failedAtMs);
  const fail = (error: unknown, atMs: number) => {
    // After a 410, the informer lists again at once.
    if (!isExpired(error)) {
      failedAtMs ??= atMs;
      reason = errorMessage(error);
    }
  };
  const observed: RestClient = {
    ...client,
    list(...args) {
      const startMs = clock.monotonic();
      return client.list<never>(...args).catch((error) => {
        fail(error, startMs);
        throw error;
      });
    },
    async *watch(info, options) {
      const startMs = clock.monotonic();
      const isFirst = watches++ === 0;
      closedMs = totalMs();
      failedAtMs = undefined;
      try {
        for await (const change of client.watch<never>(info, options)) {
          if (change.type === "ERROR" && change.object.code !== 410) fail(change.object.message, clock.monotonic());
          yield change;
        }
      } catch (error) {
        if (isFirst && error instanceof ApiError && error.code === 403) onForbidden(error);
        const wasNeverOpen = error instanceof ApiError || wasNotSent(error);
        if (!options.signal?.aborted) fail(error, wasNeverOpen ? startMs : clock.monotonic());
        throw error;
      }
    },
  };
  return { client: observed, gap: () => reason === undefined ? null : { ms: totalMs(), reason } };
}
