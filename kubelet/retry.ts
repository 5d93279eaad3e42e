import { backoffMs, withJitter } from "../base/backoff.ts";
import { isOutage, type RestClient } from "../client/mod.ts";
import type { Platform } from "../platform/mod.ts";
import * as limits from "./limits.ts";

/** Runs `work` until it succeeds or `signal` aborts. Each failure is logged as `message`, and followed by a back-off. */
export async function retry(
  { client, timers, random, log }: Pick<Platform, "timers" | "random" | "log"> & { readonly client: RestClient },
  signal: AbortSignal,
  { message, ...fields }: { readonly message: string; readonly node?: string; readonly pod?: string },
  work: () => Promise<void>,
): Promise<void> {
  for (let retries = 0; !signal.aborted; retries++) {
    try {
      return await work();
    } catch (error) {
      if (signal.aborted) return;
      const { outageBackoffMs = Infinity } = client;
      const waitMs = Math.min(backoffMs(limits.apiRetry, retries), isOutage(error) ? outageBackoffMs : Infinity);
      log.warn(message, { ...fields, waitMs, error: String(error) });
      await timers.sleep(withJitter(waitMs, random.next()), signal).catch(() => {});
    }
  }
}
