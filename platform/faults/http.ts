import { BytesResponse } from "../bytes_response.ts";
import type { HttpClient } from "../mod.ts";
import type { Link, LinkFaults } from "./links.ts";

/** Applies the links' faults to the requests of a client that has no connection, such as one that calls its own process. */
export function faultyHttpClient(client: HttpClient, faults: LinkFaults): HttpClient {
  return {
    ...client,
    async ping(url, signal) {
      return !isImpaired(faults.to(`tcp:${url.split("/", 3)[2]}`)) && (await client.ping?.(url, signal) ?? false);
    },
    async fetch(url, init) {
      const link = faults.to(`tcp:${url.split("/", 3)[2]}`);
      if (link === null) return await client.fetch(url, init);
      if (link.out.condition !== null) await link.out.pass(init?.signal);
      const response = await client.fetch(url, init);
      if (link.in.condition !== null) {
        await link.in.pass(init?.signal).catch(async (error) => {
          await response.body?.cancel();
          throw error;
        });
      }
      if (response instanceof BytesResponse || response.body === null) return response;
      return new Response(delayed(response.body, link), response);
    },
  };
}

/** Whether a fault is in effect on the link. A PING would get past it, so the caller has to send a request. */
export function isImpaired(link: Link | null): boolean {
  return link !== null && (link.out.condition !== null || link.in.condition !== null);
}

function delayed<T>(body: ReadableStream<T>, link: Link): ReadableStream<T> {
  const reader = body.getReader();
  const cancelled = new AbortController();
  return new ReadableStream<T>({
    async pull(controller) {
      const next = await reader.read();
      if (link.in.condition !== null) await link.in.pass(cancelled.signal);
      if (next.done) controller.close();
      else controller.enqueue(next.value);
    },
    cancel(reason) {
      cancelled.abort();
      return reader.cancel(reason);
    },
  }, { highWaterMark: 0 });
}
