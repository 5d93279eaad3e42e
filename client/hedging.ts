/** Hedged requests (Dean and Barroso, "The Tail at Scale"), for the few requests that another timer waits for. */
import type { Timer, Timers } from "../platform/mod.ts";
import type { Transport } from "./types.ts";

/**
 * Returns a transport that sends a copy of a request to the next apiserver whenever `afterMs` pass without a response.
 * Each request must do no harm if it is carried out twice, as a read or an update with a resourceVersion.
 * @example
 * ```ts
 * import { createRestClient, type Transport } from "sauropod/client";
 * declare const transport: Transport;
 * const client = createRestClient(createHedgingTransport(transport, 500), { encoding: "json", userAgent: "mine" });
 * ```
 */
export function createHedgingTransport(inner: Transport, afterMs: number): Transport {
  return (path, init) => inner(path, init.stream === true ? init : { ...init, hedgeAfterMs: afterMs });
}

const maxCopies = 3;

export interface HedgedRequest {
  readonly afterMs: number;
  readonly signal: AbortSignal | undefined;
  /** Sends the original, whose number is 0, or a copy. */
  readonly send: (number: number, signal: AbortSignal) => Promise<Response>;
}

/**
 * Resolves to the first response and the number of its request, and aborts the others. A copy lives until the third after
 * it, since a round trip may take longer than `afterMs`. The original keeps its whole timeout, because on a busy machine
 * every apiserver may be slower than that, and it alone can fail the call.
 */
export async function hedge(
  { afterMs, signal, send }: HedgedRequest,
  timers: Timers,
): Promise<{ readonly response: Response; readonly number: number }> {
  signal?.throwIfAborted();
  const { promise, resolve, reject } = Promise.withResolvers<{ response: Response; number: number }>();
  const original = new AbortController();
  let isOriginalPending = true;
  const copies = new Map<number, AbortController>();
  function sendCopy(number: number): void {
    const copy = new AbortController();
    copies.get(number % maxCopies)?.abort();
    copies.set(number % maxCopies, copy);
    timer = timers.schedule(afterMs, () => sendCopy(number + 1));
    send(number, copy.signal).then((response) => {
      // An apiserver that cannot serve says nothing about the others.
      if (response.status < 500 && response.status !== 429) resolve({ response, number });
    }, () => {});
  }
  let timer: Timer = timers.schedule(afterMs, () => sendCopy(1));
  const onAbort = () => reject(signal?.reason);
  signal?.addEventListener("abort", onAbort, { once: true });
  send(0, original.signal).then((response) => {
    isOriginalPending = false;
    resolve({ response, number: 0 });
  }, reject);
  try {
    return await promise;
  } finally {
    signal?.removeEventListener("abort", onAbort);
    timer.cancel();
    for (const copy of copies.values()) copy.abort();
    if (isOriginalPending) original.abort();
  }
}
