import { errorMessage } from "../../../base/errors.ts";
import type { Listener, Platform } from "../../../platform/mod.ts";

const retryMs = 2_000;

/** A laptop that changes networks may lack the address. Retries run in the background, so loopback stays usable. */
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
