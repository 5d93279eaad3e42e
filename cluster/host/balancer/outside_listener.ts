import { errorMessage } from "../../../base/errors.ts";
import type { Listener, Platform } from "../../../platform/mod.ts";

const retryMs = 2_000;

/**
 * Listens on a host address that may be temporarily absent, as on a laptop that changes networks. After a failure it
 * retries in the background, so that the cluster stays usable on loopback.
 */
export async function listenWhenPossible(
  listen: () => Promise<Pick<Listener, "close">>,
  { timers, log }: Pick<Platform, "timers" | "log">,
): Promise<Pick<Listener, "close">> {
  const closed = new AbortController();
  async function retry(): Promise<Pick<Listener, "close"> | null> {
    while (await timers.sleep(retryMs, closed.signal).then(() => true, () => false)) {
      const listener = await listen().catch(() => null);
      if (listener !== null) return listener;
    }
    return null;
  }
  return await listen().catch((error) => {
    log.warn("cannot listen for other machines, retrying", { error: errorMessage(error) });
    const pendingListener = retry();
    return {
      async close() {
        closed.abort();
        await (await pendingListener)?.close();
      },
    };
  });
}
