import { Deque } from "../base/deque.ts";
import { maxYielding } from "./limits.ts";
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
  const waiting = new Deque<() => void>();
  const underWay = { urgent: 0, yielding: 0 };

  async function send(lane: keyof typeof underWay, ...request: Parameters<Transport>): Promise<Response> {
    underWay[lane]++;
    try {
      return await inner(...request);
    } finally {
      underWay[lane]--;
      admit();
    }
  }

  function admit(): void {
    const max = underWay.urgent > 0 ? maxYielding.beside : maxYielding.alone;
    while (underWay.yielding < max && waiting.size > 0) waiting.shift()?.();
  }

  return {
    urgent: (...request) => send("urgent", ...request),
    yielding: (...request) =>
      new Promise((resolve) => {
        waiting.push(() => resolve(send("yielding", ...request)));
        admit();
      }),
  };
}
