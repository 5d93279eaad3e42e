/** The dialling that frame connections and byte streams share. */

import { type Address, NetworkError } from "../mod.ts";
import type { Endpoint } from "./network.ts";

/** Settles when the endpoint has opened, or has closed before that. An abort resets it. */
export function whenOpen<C>(
  endpoint: Endpoint,
  address: Address,
  signal: AbortSignal | undefined,
  opened: () => C,
): Promise<C> {
  return new Promise((resolve, reject) => {
    const { onClose } = endpoint;
    function onAbort(): void {
      endpoint.reset();
      reject(signal?.reason);
    }
    signal?.addEventListener("abort", onAbort, { once: true });
    endpoint.onClose = (error) => {
      signal?.removeEventListener("abort", onAbort);
      onClose(error);
      reject(error ?? new NetworkError(`Cannot dial ${address}: closed`));
    };
    endpoint.onOpen = () => {
      signal?.removeEventListener("abort", onAbort);
      resolve(opened());
    };
  });
}
