import { Deque } from "../base/deque.ts";
import { maxLowPriorityRequests } from "./limits.ts";
import type { Transport } from "./types.ts";

/**
 * Splits a transport into two priority lanes. Urgent requests never wait. The others are sent in order with limited
 * concurrency, which is lower while urgent ones are in flight but never zero. Callers must bound the queue.
 * @example
 * ```ts
 * import { createRestClient, type Transport } from "sauropod/client";
 * declare const transport: Transport;
 * const { urgent, yielding } = createYieldingLanes(transport);
 * const leaseClient = createRestClient(urgent, { encoding: "json", userAgent: "mine" });
 * const eventClient = createRestClient(yielding, { encoding: "json", userAgent: "mine" });
 * ```
 */
export function createYieldingLanes(inner: Transport): { readonly urgent: Transport; readonly yielding: Transport } {
  const waiters = new Deque<() => void>();
  const inFlight = { urgent: 0, yielding: 0 };

  async function send(lane: keyof typeof inFlight, ...request: Parameters<Transport>): Promise<Response> {
    inFlight[lane]++;
    try {
      return await inner(...request);
    } finally {
      inFlight[lane]--;
      admit();
    }
  }

  function admit(): void {
    const max = inFlight.urgent > 0 ? maxLowPriorityRequests.beside : maxLowPriorityRequests.alone;
    while (inFlight.yielding < max && waiters.size > 0) waiters.shift()?.();
  }

  return {
    urgent: (...request) => send("urgent", ...request),
    yielding: (...request) =>
      new Promise((resolve) => {
        waiters.push(() => resolve(send("yielding", ...request)));
        admit();
      }),
  };
}
