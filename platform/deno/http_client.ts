import { errorMessage } from "../../base/errors.ts";
import { tcpAddress } from "../address.ts";
import {
  maxConnectionsPerClient,
  maxKnownOrigins,
  maxSentAway,
  maxStreamsPerConnection,
  webSocketOpenMs,
} from "../limits.ts";
import type { Link, LinkFaults } from "../faults/links.ts";
import { roundTrip } from "../faults/network.ts";
import { type HttpClient, type HttpClientOptions, NetworkError, type WebSocketChannel } from "../mod.ts";
import { besideProxies } from "./proxies.ts";
import { webSocketChannel } from "./web_socket.ts";

/** One HTTP/2 connection per host, and how many requests it carries now. */
interface Slot {
  readonly client: Deno.HttpClient;
  active: number;
}

/** Deno says in words alone, and in the cause's, how far a request got. */
function wordsOf(error: unknown): string {
  const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  return errorMessage(cause);
}

/** The server's GOAWAY, or its refusal of the stream, says that it has not looked at the request (RFC 9113 8.7). */
function wasSentAway(error: unknown): boolean {
  return /error received: (not a result of an error|refused stream)/.test(wordsOf(error));
}

/** Deno tries once more by itself, but may take the very connection that has just sent it away. */
async function fetchUntilSeen(url: string, init: RequestInit & { client: Deno.HttpClient }): Promise<Response> {
  for (let sentAway = 0;; sentAway++) {
    try {
      return await fetch(url, init);
    } catch (error) {
      if (!wasSentAway(error) || sentAway >= maxSentAway || init.body instanceof ReadableStream) throw error;
    }
  }
}

function noResponse(url: string, error: unknown): NetworkError {
  const why = wordsOf(error);
  return new NetworkError(`No response from ${url}: ${why}`, {
    cause: error,
    notSent: why.includes("client error (Connect)") || wasSentAway(error),
  });
}

function createClient({ tls, direct }: HttpClientOptions, http2: boolean | "only"): Deno.HttpClient {
  const options: Deno.CreateHttpClientOptions = {
    http1: http2 !== "only",
    http2: http2 !== false,
    ...(tls?.ca === undefined ? {} : { caCerts: [tls.ca] }),
  };
  const identity = tls?.cert === undefined || tls.key === undefined ? {} : { cert: tls.cert, key: tls.key };
  return besideProxies(direct === true, () => Deno.createHttpClient({ ...options, ...identity }));
}

/** The same body; `done` runs once, when it has ended, failed or been cancelled. A chunk waits while the link says so. */
function watched(
  body: ReadableStream<Uint8Array<ArrayBuffer>>,
  link: Link | null,
  done: () => void,
  signal: AbortSignal | null | undefined,
): ReadableStream<Uint8Array<ArrayBuffer>> {
  const reader = body.getReader();
  // fetch() holds its signal weakly: once its Response has been collected, and only the body is in use, an abort is lost.
  const onAbort = () => {
    done();
    void reader.cancel().catch(() => {});
  };
  if (signal?.aborted) onAbort();
  else signal?.addEventListener("abort", onAbort, { once: true });
  const end = () => {
    signal?.removeEventListener("abort", onAbort);
    done();
  };
  return new ReadableStream<Uint8Array<ArrayBuffer>>({
    async pull(controller) {
      try {
        const next = await reader.read();
        // A cancelled read ends in order; whoever aborted must not take the part for the whole.
        signal?.throwIfAborted();
        if (link !== null && link.in.condition !== null) await link.in.pass();
        if (!next.done) return controller.enqueue(next.value);
        end();
        controller.close();
      } catch (error) {
        end();
        controller.error(new NetworkError(`The response broke off: ${String(error)}`, { cause: error }));
      }
    },
    async cancel(reason) {
      end();
      await reader.cancel(reason);
    },
  }, { highWaterMark: 0 });
}

/** A body whose length is known ends soon by itself and keeps Deno's fast paths; others are counted to their end. */
function isStreamed(response: Response): boolean {
  return !response.headers.has("content-length") && response.body !== null;
}

/**
 * Spreads requests over HTTP/2 connections. A server opens at most 200 streams a connection, Deno's fetch keeps one
 * connection a host, and the stream over the limit waits for ever without an error.
 */
class Pool {
  readonly #slots: Slot[] = [];
  readonly #open: () => Deno.HttpClient;

  constructor(open: () => Deno.HttpClient) {
    this.#open = open;
  }

  take(): Slot {
    let slot = this.#slots.find((slot) => slot.active < maxStreamsPerConnection);
    if (slot === undefined) {
      if (this.#slots.length >= maxConnectionsPerClient) throw new NetworkError("Too many requests at once");
      slot = { client: this.#open(), active: 0 };
      this.#slots.push(slot);
    }
    slot.active++;
    return slot;
  }

  close(): void {
    for (const slot of this.#slots.splice(0)) slot.client.close();
  }
}

interface WebSocketExtras {
  readonly protocols: string[];
  readonly headers: Record<string, string>;
  readonly client: Deno.HttpClient;
}

/** The DOM's types do not know Deno's second argument. */
const DenoWebSocket = WebSocket as unknown as new (url: string, options: WebSocketExtras) => WebSocket;

function openSocket(
  url: string,
  options: { protocols: string[]; headers?: Record<string, string> },
  client: Deno.HttpClient,
): Promise<WebSocketChannel> {
  return new Promise((resolve, reject) => {
    const { protocols, headers = {} } = options;
    const socket = new DenoWebSocket(url.replace(/^http/, "ws"), { protocols, headers, client });
    const channel = webSocketChannel(socket);
    let reason = "closed during the handshake";
    socket.onerror = (event) => {
      if (event instanceof ErrorEvent) reason = event.message;
    };
    const deadline = setTimeout(() => {
      reject(new NetworkError(`Cannot open ${url}: no response within ${webSocketOpenMs} ms`));
      socket.close();
    }, webSocketOpenMs);
    socket.onclose = () => {
      clearTimeout(deadline);
      reject(new NetworkError(`Cannot open ${url}: ${reason}`));
    };
    socket.onopen = () => {
      clearTimeout(deadline);
      socket.onclose = null;
      socket.onerror = null;
      resolve(channel);
    };
  });
}

/** The links to whoever serves a URL, remembered by origin: parsing one costs more than the rest of the question. */
function linksByUrl(faults: LinkFaults | null): (url: string) => Link | null {
  if (faults === null) return () => null;
  const known = new Map<string, Link | null>();
  return (url) => {
    const path = url.indexOf("/", "https://".length);
    const origin = path === -1 ? url : url.slice(0, path);
    const found = known.get(origin);
    if (found !== undefined) return found;
    const { protocol, hostname, port } = new URL(origin);
    const link = faults.to(tcpAddress(hostname, port === "" ? protocol === "https:" ? 443 : 80 : Number(port)));
    if (known.size < maxKnownOrigins) known.set(origin, link);
    return link;
  };
}

/**
 * As many connections as the requests at hand need; `tls.ca` is trusted beside the system's own roots.
 * @param faults of the links that requests and answers travel over
 */
export function createHttpClient(options: HttpClientOptions, faults: LinkFaults | null = null): HttpClient {
  const linkTo = linksByUrl(faults);
  const http2 = options.http2 ?? true;
  const pool = new Pool(() => createClient(options, http2));
  // A WebSocket handshake is HTTP/1.1, and ALPN must not choose otherwise.
  const plain = new Pool(() => createClient(options, false));
  /** Loaded when first used: most processes that dial anything else have no use for `node:tls`. */
  let own: Promise<Pick<HttpClient, "fetch" | "close">> | undefined;
  let closed = false;
  async function fetchOwn(url: string, init: RequestInit | undefined, link: Link | null): Promise<Response> {
    const client =
      await (own ??= options.overrides === undefined
        ? import("./http2_fetch.ts").then((it) => it.createHttp2Fetch(options.tls ?? {}))
        : import("../node/http_client.ts").then((it) => it.createHttpClient(options)));
    assertOpen();
    const response = await client.fetch(url, init);
    if (link === null) return response;
    if (link.in.condition !== null) await link.in.pass(init?.signal);
    if (!isStreamed(response) || response.body === null) return response;
    return new Response(watched(response.body, link, () => {}, init?.signal), response);
  }
  function assertOpen(): void {
    if (closed) throw new NetworkError("The HTTP client is closed");
  }
  return {
    async fetch(url, init) {
      assertOpen();
      const link = linkTo(url);
      if (link !== null && link.out.condition !== null) await link.out.pass(init?.signal);
      if (options.overrides !== undefined || http2 === "only" && url.startsWith("https:")) {
        return await fetchOwn(url, init, link);
      }
      const slot = pool.take();
      let released = false;
      function release(): void {
        if (!released) slot.active--;
        released = true;
      }
      try {
        const response = await fetchUntilSeen(url, { ...init, client: slot.client });
        if (link !== null && link.in.condition !== null) await link.in.pass(init?.signal);
        if (!http2 || !isStreamed(response) || response.body === null) {
          release();
          return response;
        }
        const { status, statusText, headers } = response;
        return new Response(watched(response.body, link, release, init?.signal), { status, statusText, headers });
      } catch (error) {
        release();
        if (init?.signal?.aborted) throw init.signal.reason;
        throw noResponse(url, error);
      }
    },
    async webSocket(url, socketOptions) {
      assertOpen();
      const link = linkTo(url);
      if (link !== null) await roundTrip(link);
      const slot = plain.take();
      slot.active--; // one HTTP/1.1 connection each: nothing to count
      return await openSocket(url, socketOptions, slot.client);
    },
    async upgrade(url, upgradeOptions) {
      assertOpen();
      const link = linkTo(url);
      if (link !== null) await roundTrip(link);
      const { requestUpgrade } = await import("./upgrade_client.ts");
      return await requestUpgrade(new URL(url), options.tls, upgradeOptions);
    },
    close() {
      closed = true;
      pool.close();
      plain.close();
      void own?.then((client) => client.close());
    },
  };
}
