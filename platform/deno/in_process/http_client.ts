import { copyIfShared } from "../../../base/bytes.ts";
import { Deque } from "../../../base/deque.ts";
import { BytesRequest } from "../../bytes_response.ts";
import { inProcessRequestsPerTurn } from "../../limits.ts";
import { type HttpClient, type HttpHandler, NetworkError, type PeerIdentity } from "../../mod.ts";
import { withoutExpiredPeer } from "../../peer_expiry.ts";
import type { NextTurn } from "./turns.ts";

function refuseUpgrade(): never {
  throw new NetworkError("An in-process request cannot be upgraded");
}

/**
 * Returns a client that calls `handler` as `peer`, without a connection. Requests start in a later event loop turn, and
 * only a few in each, so that a busy client cannot starve timers, sockets or other clients. A signal aborts the wait
 * for the response; a streamed body ends when the caller cancels it.
 */
export function inProcessClient(handler: HttpHandler, peer: PeerIdentity, nextTurn: NextTurn): HttpClient {
  const context = { peer, remoteAddress: "127.0.0.1", upgradeWebSocket: refuseUpgrade };
  const queue = new Deque<() => void>();

  function startQueued(): void {
    const starting = Array.from({ length: Math.min(queue.size, inProcessRequestsPerTurn) }, () => queue.shift());
    if (queue.size > 0) void nextTurn().then(startQueued);
    for (const start of starting) start?.();
  }

  function fetch(url: string, { signal, ...init }: RequestInit = {}): Promise<Response> {
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      const onAbort = () => reject(signal?.reason);
      signal?.addEventListener("abort", onAbort);
      if (queue.size === 0) void nextTurn().then(startQueued);
      queue.push(async () => {
        try {
          if (signal?.aborted) return;
          const { body } = init;
          const request = body instanceof Uint8Array
            ? new BytesRequest(url, copyIfShared(body), init)
            : new Request(url, init);
          const response = await handler(request, withoutExpiredPeer(context, Date.now()));
          // Without a cancellation, the server would keep an abandoned watch open.
          if (signal?.aborted) await response.body?.cancel();
          else resolve(response);
        } catch (cause) {
          reject(new NetworkError(`The request for ${url} failed`, { cause }));
        } finally {
          signal?.removeEventListener("abort", onAbort);
        }
      });
    });
  }

  return { fetch, webSocket: async () => refuseUpgrade(), close() {} };
}
