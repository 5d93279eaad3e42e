import { isImpaired } from "../faults/http.ts";
import { errorMessage } from "../../base/errors.ts";
import { tcpAddress } from "../address.ts";
import {
  maxCachedOrigins,
  maxConnectionsPerClient,
  maxStreamsPerConnection,
  maxUnprocessedRetries,
  webSocketOpenMs,
} from "../limits.ts";
import type { Link, LinkFaults } from "../faults/links.ts";
import { awaitRoundTrip, FaultyConnection } from "../faults/network.ts";
import { type HttpClient, type HttpClientOptions, NetworkError, type WebSocketChannel } from "../mod.ts";
import { webSocketChannel } from "./web_socket.ts";

/** A client that holds one HTTP/2 connection per host, and its number of active requests. */
interface Slot {
  readonly client: Deno.HttpClient;
  active: number;
}

/** Matches every IP address. Traffic within a cluster uses IP addresses and must bypass proxies. */
const allAddresses = "0.0.0.0/0,::/0";
/** Loopback hosts. As in Go, they bypass proxies regardless of NO_PROXY. */
const loopbackHosts = "localhost,127.0.0.0/8,::1";
const noProxyVariables = ["NO_PROXY", "no_proxy"] as const;

/** Returns the message of the error's cause, which is the only place where Deno reports how far a request got. */
function causeMessage(error: unknown): string {
  const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  return errorMessage(cause);
}

/** Whether the request failed with GOAWAY or REFUSED_STREAM, so the server did not process it (RFC 9113 8.7). */
function wasUnprocessed(error: unknown): boolean {
  return /error received: (not a result of an error|refused stream)/.test(causeMessage(error));
}

/** Retries unprocessed requests. Deno retries once by itself, but may reuse the connection that refused the request. */
async function fetchWithRetry(url: string, init: RequestInit & { client: Deno.HttpClient }): Promise<Response> {
  for (let retries = 0;; retries++) {
    try {
      return await fetch(url, init);
    } catch (error) {
      if (!wasUnprocessed(error) || retries >= maxUnprocessedRetries || init.body instanceof ReadableStream) {
        throw error;
      }
    }
  }
}

function noResponse(url: string, error: unknown): NetworkError {
  const why = causeMessage(error);
  return new NetworkError(`No response from ${url}: ${why}`, {
    cause: error,
    proxy: proxySettingFor(url),
    notSent: why.includes("client error (Connect)") || wasUnprocessed(error),
  });
}

function createClient({ tls, direct }: HttpClientOptions, http2: boolean | "only"): Deno.HttpClient {
  const options: Deno.CreateHttpClientOptions = {
    http1: http2 !== "only",
    http2: http2 !== false,
    ...(tls?.ca === undefined ? {} : { caCerts: [tls.ca] }),
  };
  const identity = tls?.cert === undefined || tls.key === undefined ? {} : { cert: tls.cert, key: tls.key };
  return withProxyBypass(direct === true, () => Deno.createHttpClient({ ...options, ...identity }));
}

/** Applies the link's injected faults to a body, and calls `done` when it ends, fails or is cancelled. */
function trackBody(
  body: ReadableStream<Uint8Array<ArrayBuffer>>,
  link: Link | null,
  done: () => void,
  signal: AbortSignal | null | undefined,
): ReadableStream<Uint8Array<ArrayBuffer>> {
  const reader = body.getReader();
  // Handle aborts here: fetch() ignores them once the Response is garbage collected, even if the body is in use.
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
        // A cancelled read looks like a clean end, so throw to mark the body as truncated.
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

/** Whether the body has no known length. Only such bodies are tracked; others end soon and keep Deno's fast paths. */
function isStreamed(response: Response): boolean {
  return !response.headers.has("content-length") && response.body !== null;
}

/** Deno's fetch uses one connection per host, and a request beyond the server's 200 streams hangs without an error. */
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

/** The DOM types lack Deno's options argument. */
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

/** Returns a lookup of the fault-injection link for a URL. Results are cached by origin, since parsing URLs is slow. */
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
    if (known.size < maxCachedOrigins) known.set(origin, link);
    return link;
  };
}

/** `tls.ca` is trusted in addition to the system roots. @param faults injected into requests and responses */
export function createHttpClient(options: HttpClientOptions, faults: LinkFaults | null = null): HttpClient {
  const linkTo = linksByUrl(faults);
  const http2 = options.http2 ?? true;
  const pool = new Pool(() => createClient(options, http2));
  // A WebSocket handshake is HTTP/1.1, and ALPN must not choose otherwise.
  const plain = new Pool(() => createClient(options, false));
  /** Loaded lazily, because most processes do not need `node:tls`. */
  let customClient: Promise<Pick<HttpClient, "fetch" | "openFrames" | "ping" | "close">> | undefined;
  let closed = false;
  const loadCustomClient = (): NonNullable<typeof customClient> =>
    customClient ??= options.overrides === undefined
      ? import("./http2_fetch.ts").then((it) => it.createHttp2Fetch(options.tls ?? {}))
      : import("../node/http_client.ts").then((it) => it.createHttpClient(options));
  async function fetchCustom(url: string, init: RequestInit | undefined, link: Link | null): Promise<Response> {
    const client = await loadCustomClient();
    assertOpen();
    const response = await client.fetch(url, init);
    if (link === null) return response;
    if (link.in.condition !== null) await link.in.pass(init?.signal);
    if (!isStreamed(response) || response.body === null) return response;
    return new Response(trackBody(response.body, link, () => {}, init?.signal), response);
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
        return await fetchCustom(url, init, link);
      }
      const slot = pool.take();
      let released = false;
      function release(): void {
        if (!released) slot.active--;
        released = true;
      }
      try {
        const response = await fetchWithRetry(url, { ...init, client: slot.client });
        if (link !== null && link.in.condition !== null) await link.in.pass(init?.signal);
        if (!http2 || !isStreamed(response) || response.body === null) {
          release();
          return response;
        }
        const { status, statusText, headers } = response;
        return new Response(trackBody(response.body, link, release, init?.signal), { status, statusText, headers });
      } catch (error) {
        release();
        if (init?.signal?.aborted) throw init.signal.reason;
        throw noResponse(url, error);
      }
    },
    async webSocket(url, socketOptions) {
      assertOpen();
      const link = linkTo(url);
      if (link !== null) await awaitRoundTrip(link);
      const slot = plain.take();
      slot.active--; // Each WebSocket has its own connection, so it uses no HTTP/2 stream.
      return await openSocket(url, socketOptions, slot.client);
    },
    async openFrames(url, headers, accept) {
      const link = linkTo(url);
      if (link !== null) await awaitRoundTrip(link);
      const client = http2 === "only" ? await loadCustomClient() : undefined;
      assertOpen();
      if (client?.openFrames === undefined) throw new NetworkError("This HTTP client cannot carry frames");
      await client.openFrames(
        url,
        headers,
        (it) => accept(link && faults ? new FaultyConnection(it, link, faults) : it),
      );
    },
    async ping(url, signal) {
      if (isImpaired(linkTo(url))) return false;
      return await (await customClient)?.ping?.(url, signal) ?? false;
    },
    async upgrade(url, upgradeOptions) {
      assertOpen();
      const link = linkTo(url);
      if (link !== null) await awaitRoundTrip(link, upgradeOptions.signal);
      const { requestUpgrade } = await import("./upgrade_client.ts");
      return await requestUpgrade(new URL(url), options.tls, upgradeOptions);
    },
    close() {
      closed = true;
      pool.close();
      plain.close();
      void customClient?.then((client) => client.close());
    },
  };
}

/**
 * Calls `make` with NO_PROXY extended to loopback hosts or, with `direct`, to all IP addresses. Deno reads proxy
 * settings from the environment when a Deno.HttpClient is created, and has no option to override them.
 */
function withProxyBypass<T>(direct: boolean, make: () => T): T {
  const before = noProxyVariables.map((name) => [name, Deno.env.get(name)] as const);
  const named = before.flatMap(([, value]) => value === undefined || value === "" ? [] : [value]);
  const all = [...named, loopbackHosts, ...(direct ? [allAddresses] : [])].join(",");
  for (const name of noProxyVariables) Deno.env.set(name, all);
  try {
    return make();
  } finally {
    for (const [name, value] of before) {
      if (value === undefined) Deno.env.delete(name);
      else Deno.env.set(name, value);
    }
  }
}

/** Names the proxy that is set for a URL's scheme, without its credentials. NO_PROXY may still exempt the URL. */
function proxySettingFor(url: string): string | undefined {
  const { protocol = "", hostname = "" } = URL.parse(url) ?? {};
  if (/^(localhost|127\.[\d.]+|\[::1\])$/.test(hostname)) return undefined;
  const names = [protocol === "https:" ? "HTTPS_PROXY" : "HTTP_PROXY", "ALL_PROXY"].flatMap((
    name,
  ) => [name, name.toLowerCase()]);
  const name = names.find((each) => Deno.env.get(each));
  return name && `${name}=${Deno.env.get(name)?.replace(/^(\w+:\/\/)?(.*@)?/s, "").replace(/\/$/, "")}`;
}
