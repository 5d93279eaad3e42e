import { Agent as PlainAgent, type IncomingMessage, request as plainRequest } from "node:http";
import { Agent as SecureAgent, request as secureRequest, type RequestOptions } from "node:https";
import process from "node:process";
import { type Duplex, pipeline, type Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import { type HttpClient, type HttpClientOptions, NetworkError } from "../mod.ts";
import { closedEarly, dial, isForwarded, proxyHeadersOf, type TlsSettings, withoutRuntimeProxy } from "./dial.ts";
import { environmentProxyFor, parseProxy, type Proxy } from "./proxy_rules.ts";

/** The most sockets per client and server. Each open watch occupies one. */
const maxSockets = 256;
/** Go follows as many. */
const maxRedirects = 10;
/** A gateway's login cookies can exceed Node's default of 16 KiB. */
const maxHeaderSize = 1024 * 1024;
const redirectStatuses: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);
const bodilessStatuses: ReadonlySet<number> = new Set([204, 205, 304]);

/** The way to one server. */
interface Route {
  readonly agent: PlainAgent;
  readonly proxy: Proxy | null;
}

interface OutgoingRequest {
  readonly url: URL;
  readonly method: string;
  readonly headers: Readonly<Record<string, string | string[]>>;
  readonly body: Uint8Array | null;
  readonly signal: AbortSignal | undefined;
}

/**
 * Creates an HTTP/1.1 client on node:https, which does not support HTTP/2. The `http2` option is ignored. Proxies,
 * certificates and gzip are handled as in Go. After a redirect, `content-location` has the URL that responded.
 */
export function createHttpClient({ tls = {}, overrides = {}, direct = false }: HttpClientOptions): HttpClient {
  const { serverName, skipVerify = false, proxyUrl } = overrides;
  const routes = new Map<string, Route>();
  let closed = false;
  function routeTo(url: URL): Route {
    if (closed) throw new NetworkError("The HTTP client is closed");
    const known = routes.get(url.origin);
    if (known !== undefined) return known;
    const proxy = chooseProxy(url, proxyUrl, direct);
    const route = { proxy, agent: createAgent(url, proxy, { ...tls, serverName, skipVerify }) };
    routes.set(url.origin, route);
    return route;
  }
  return {
    async fetch(url, init = {}) {
      const given = init.body ?? null;
      const body = given === null ? null : new Uint8Array(await new Response(given).arrayBuffer());
      let request: OutgoingRequest = {
        url: new URL(url),
        method: init.method ?? "GET",
        headers: { ...Object.fromEntries(new Headers(init.headers)), ...overrides.headers },
        body,
        signal: init.signal ?? undefined,
      };
      for (let redirects = 0; redirects <= maxRedirects; redirects++) {
        const response = await send(request, routeTo(request.url));
        const next = redirectOf(request, response, tls.ca !== undefined && !skipVerify);
        if (next === null) {
          if (redirects > 0) response.headers.set("content-location", withoutQuery(request.url));
          return response;
        }
        await response.body?.cancel();
        request = next;
      }
      throw new NetworkError(`No response from ${url}: it redirects more than ${maxRedirects} times`);
    },
    webSocket: (url) => Promise.reject(new NetworkError(`Cannot open ${url}: this client has no WebSockets`)),
    close() {
      closed = true;
      for (const { agent } of routes.values()) agent.destroy();
    },
  };
}

function chooseProxy(url: URL, proxyUrl: string | undefined, direct: boolean): Proxy | null {
  try {
    if (proxyUrl !== undefined) return parseProxy(proxyUrl, "proxy-url");
    return direct ? null : environmentProxyFor(url, process.env);
  } catch (cause) {
    throw new NetworkError(`No response from ${url.origin}: ${describe(cause)}`, { cause, notSent: true });
  }
}

/** Creates a pool of connections that `dial` opens. A request gets its socket only when that is ready. */
function createAgent(url: URL, proxy: Proxy | null, tls: TlsSettings): PlainAgent {
  const agent = new (url.protocol === "https:" ? SecureAgent : PlainAgent)({
    keepAlive: true,
    maxSockets,
    ...withoutRuntimeProxy,
  });
  return Object.assign(agent, {
    createConnection(
      { dialSignal }: RequestOptions & { dialSignal?: AbortSignal },
      done: (error: Error | null, socket?: Duplex) => void,
    ): undefined {
      dial(url, proxy, tls, dialSignal).then((socket) => done(null, socket), done);
    },
  });
}

/**
 * Returns the request that a redirect asks for, or null. A write is never turned into a GET, which would look like its
 * success. Credentials go only to the same host, or to one that the client's own CA vouches for, and never from HTTPS
 * to HTTP.
 */
function redirectOf(
  request: OutgoingRequest,
  { status, headers }: Response,
  hasOwnCa: boolean,
): OutgoingRequest | null {
  const { url: from, method } = request;
  const location = headers.get("location");
  if (!redirectStatuses.has(status) || location === null || !URL.canParse(location, from.href)) return null;
  const url = new URL(location, from);
  if (!/^https?:$/.test(url.protocol) || status < 307 && method !== "GET" && method !== "HEAD") return null;
  const isSameHost = url.hostname === from.hostname;
  if (url.protocol === "https:" ? isSameHost || hasOwnCa : isSameHost && from.protocol === "http:") {
    return { ...request, url };
  }
  const kept = Object.entries(request.headers).filter(([name]) => !/^(authorization|cookie)$/i.test(name));
  return { ...request, url, headers: Object.fromEntries(kept) };
}

function send({ url, method, headers, body, signal }: OutgoingRequest, { agent, proxy }: Route): Promise<Response> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const forwards = proxy !== null && isForwarded(url, proxy);
    const options = {
      agent,
      method,
      ...forwards && { path: `${url.origin}${url.pathname}${url.search}` },
      headers: {
        ...headers,
        ...body !== null && { "content-length": String(body.length) },
        ...forwards && proxyHeadersOf(proxy),
      },
      maxHeaderSize,
      dialSignal: signal,
    };
    let connected = false;
    const request = (url.protocol === "https:" ? secureRequest : plainRequest)(url, options, (response) => {
      const { statusCode: status = 0 } = response;
      if (status < 200 || status > 599) return void request.destroy(new Error(`${status} is no status of a response`));
      const isEmpty = bodilessStatuses.has(status) || method === "HEAD";
      const all = toHeaders(response.headers);
      if (isEmpty) {
        release();
        response.resume();
      }
      const content = isEmpty ? null : streamOf(decompressed(response, all), signal, release);
      resolve(new Response(content, { status, headers: all }));
    });
    function onAbort(): void {
      request.destroy(signal?.reason instanceof Error ? signal.reason : new Error("aborted"));
      reject(signal?.reason);
    }
    const release = () => signal?.removeEventListener("abort", onAbort);
    signal?.addEventListener("abort", onAbort, { once: true });
    function fail(cause: unknown): void {
      release();
      if (signal?.aborted) return reject(signal.reason);
      const way = proxy === null ? "" : ` through ${proxy.label}`;
      const details = { cause, notSent: !connected, dropped: isDrop(cause) };
      reject(new NetworkError(`No response from ${withoutQuery(url)}${way}: ${describe(cause)}`, details));
    }
    request.on("error", fail).on("socket", (socket) => {
      // A request gets no event from a socket that failed just after its handshake.
      if (socket.destroyed) return fail(socket.errored ?? closedEarly("TLS"));
      connected = true;
      // Deno 2.9.6 encodes vectored writes as UTF-8, which corrupts non-ASCII header bytes.
      if (/[^\0-\x7f]/.test(Object.values(headers).join())) Reflect.set(socket, "_writev", null);
    });
    request.end(body ?? undefined);
  });
}

/** The query of a login page can hold a secret. */
function withoutQuery({ origin, pathname }: URL): string {
  return origin + pathname;
}

function codeOf(error: unknown): string {
  return error instanceof Error && "code" in error ? String(error.code) : "";
}

function isDrop(error: unknown): boolean {
  return /^(ECONNRESET|EPIPE|ECONNABORTED|ERR_STREAM_PREMATURE_CLOSE|Z_BUF_ERROR)$/.test(codeOf(error));
}

/** Says what failed in plain words, followed by the runtime's own. */
function describe(error: unknown): string {
  // Node reports one error for each address of a name, and no message of its own.
  if (error instanceof AggregateError) return [...new Set(error.errors.map(describe))].join("; ");
  const message = (error instanceof Error ? error.message : String(error)).trim()
    .replace(/^\w+:error:\w+:[^:]*:[^:]*:([^:]+).*/s, "$1"); // OpenSSL puts its reason between codes and file names.
  const meaning = meanings.find(([pattern]) => pattern.test(`${codeOf(error)} ${message}`))?.[1];
  return meaning === undefined ? message : `${meaning} (${message})`;
}

const meanings: readonly (readonly [RegExp, string])[] = [
  [/^ECONNREFUSED/, "the connection was refused"],
  [/^(ENOTFOUND|EAI_AGAIN)/, "DNS does not resolve the name"],
  [/^(EHOSTUNREACH|ENETUNREACH)/, "there is no route to the host"],
  [/^(ECONNRESET|EPIPE) (?!the connection)/, "the connection was closed"],
  [
    /WRONG_VERSION_NUMBER|wrong version number|InvalidContentType|packet length too long/,
    "the peer does not speak TLS",
  ],
  [/alert.*(certificate|unknown.?ca)/i, "the peer wants a client certificate that it trusts"],
  [/^HPE_/, "the response is not HTTP"],
  [/^Z_DATA_ERROR/, "the gzip data is corrupt"],
];

function toHeaders(headers: IncomingMessage["headers"]): Headers {
  const all = new Headers();
  for (const [name, value] of Object.entries(headers)) {
    for (const each of Array.isArray(value) ? value : [value ?? ""]) all.append(name, each);
  }
  return all;
}

/** Undoes gzip, and then removes the headers that describe the compressed body. */
function decompressed(response: IncomingMessage, headers: Headers): Readable {
  if (headers.get("content-encoding")?.toLowerCase() !== "gzip") return response;
  headers.delete("content-encoding");
  headers.delete("content-length");
  // The reader of the last stream gets any error.
  return pipeline(response, createGunzip(), () => {});
}

/** Streams a response body with backpressure. Cancelling it closes the connection. */
function streamOf(
  body: Readable,
  signal: AbortSignal | undefined,
  onEnd: () => void,
): ReadableStream<Uint8Array<ArrayBuffer>> {
  const chunks = body[Symbol.asyncIterator]();
  return new ReadableStream<Uint8Array<ArrayBuffer>>({
    async pull(controller) {
      try {
        const next = await chunks.next();
        if (!next.done) return controller.enqueue(new Uint8Array(next.value));
        onEnd();
        controller.close();
      } catch (cause) {
        onEnd();
        controller.error(
          signal?.aborted
            ? signal.reason
            : new NetworkError(`The response broke off: ${describe(cause)}`, { cause, dropped: isDrop(cause) }),
        );
      }
    },
    cancel() {
      onEnd();
      body.destroy();
    },
  }, { highWaterMark: 0 });
}
