import { Agent as PlainAgent, type IncomingMessage, request as plainRequest } from "node:http";
import { Agent, request as secureRequest, type RequestOptions } from "node:https";
import type { Duplex } from "node:stream";
import { type HttpClient, type HttpClientOptions, NetworkError } from "../mod.ts";
import { connectTcp } from "./connect.ts";

/** The most sockets per client. Each open watch occupies one. */
const maxSockets = 256;

/** Creates an HTTP/1.1 client on node:https, which does not support HTTP/2. The `http2` option is ignored. */
export function createHttpClient({ tls = {}, overrides = {} }: HttpClientOptions): HttpClient {
  const { serverName, skipVerify = false, proxyUrl, headers = {} } = overrides;
  const settings = { ...tls, servername: serverName, rejectUnauthorized: !skipVerify };
  const agents = new Map<string, Promise<PlainAgent>>();
  let closed = false;
  return {
    async fetch(url, init = {}) {
      if (closed) throw new NetworkError("The HTTP client is closed");
      const { protocol } = new URL(url);
      const agent = agents.get(protocol) ?? createAgent(protocol === "https:", proxyUrl);
      agents.set(protocol, agent);
      return await send(url, init, { ...settings, agent: await agent, headers });
    },
    webSocket: (url) => Promise.reject(new NetworkError(`Cannot open ${url}: this client has no WebSockets`)),
    close() {
      closed = true;
      for (const agent of agents.values()) agent.then((each) => each.destroy(), () => {});
    },
  };
}

/** Puts TLS on a socket that is already connected, for the reason given at {@linkcode connectTcp}. */
class TcpFirstAgent extends Agent {
  override createConnection(
    options: RequestOptions & { dialSignal?: AbortSignal },
    done: (error: Error | null, socket?: Duplex | null) => void,
  ): undefined {
    connectTcp(options.host ?? "localhost", Number(options.port ?? 443), options.dialSignal).then((socket) => {
      try {
        // The agent passes its options on to tls.connect, which takes a socket although their type has none.
        const withSocket = { ...options, socket };
        return super.createConnection(withSocket);
      } catch (error) {
        socket.destroy();
        throw error;
      }
    }).then((socket) => done(null, socket), done);
  }
}

async function createAgent(isSecure: boolean, proxy: string | undefined): Promise<PlainAgent> {
  const options = { keepAlive: true, maxSockets };
  if (proxy === undefined) return isSecure ? new TcpFirstAgent(options) : new PlainAgent(options);
  if (proxy.startsWith("socks5:")) {
    // Like Go, let the SOCKS proxy resolve the host name. This library does that only for socks5h.
    return new (await import("socks-proxy-agent")).SocksProxyAgent(proxy.replace(":", "h:"), options);
  }
  const { HttpProxyAgent, HttpsProxyAgent } = await import("hpagent");
  return new (isSecure ? HttpsProxyAgent : HttpProxyAgent)({ ...options, proxy });
}

async function send(url: string, init: RequestInit, settings: RequestOptions): Promise<Response> {
  const { signal } = init;
  signal?.throwIfAborted();
  const body = init.body === undefined || init.body === null
    ? null
    : new Uint8Array(await new Response(init.body).arrayBuffer());
  const headers: Record<string, string> = Object.fromEntries(new Headers(init.headers));
  if (body !== null) headers["content-length"] = String(body.length);
  const isSecure = url.startsWith("https:");
  return await new Promise((resolve, reject) => {
    const method = init.method ?? "GET";
    const options = {
      ...settings,
      method,
      headers: { ...headers, ...settings.headers },
      dialSignal: signal ?? undefined,
    };
    let connected = false;
    const request = (isSecure ? secureRequest : plainRequest)(url, options, (response) => {
      const { statusCode: status = 0, headers } = response;
      const empty = status === 204 || status === 304 || init.method === "HEAD";
      if (empty) response.resume();
      resolve(
        new Response(empty ? null : streamOf(response, signal ?? null, onAbort), {
          status,
          headers: toHeaders(headers),
        }),
      );
    });
    function onAbort(): void {
      request.destroy(signal?.reason instanceof Error ? signal.reason : new Error("aborted"));
    }
    signal?.addEventListener("abort", onAbort, { once: true });
    request.on("socket", (socket) => {
      connected = !socket.connecting && Reflect.get(socket, "secureConnecting") !== true;
      if (!connected) socket.once(isSecure ? "secureConnect" : "connect", () => void (connected = true));
    });
    request.on("error", (cause) => {
      signal?.removeEventListener("abort", onAbort);
      if (signal?.aborted) return reject(signal.reason);
      reject(new NetworkError(`No response from ${url}: ${cause.message}`, { cause, notSent: !connected }));
    });
    request.end(body ?? undefined);
  });
}

function toHeaders(headers: IncomingMessage["headers"]): Headers {
  const all = new Headers();
  for (const [name, value] of Object.entries(headers)) {
    for (const each of Array.isArray(value) ? value : [value ?? ""]) all.append(name, each);
  }
  return all;
}

/** Streams a response body with backpressure. Cancelling it closes the connection. */
function streamOf(
  response: IncomingMessage,
  signal: AbortSignal | null,
  onAbort: () => void,
): ReadableStream<Uint8Array<ArrayBuffer>> {
  const chunks = response[Symbol.asyncIterator]();
  const end = (): void => signal?.removeEventListener("abort", onAbort);
  return new ReadableStream<Uint8Array<ArrayBuffer>>({
    async pull(controller) {
      try {
        const next = await chunks.next();
        if (!next.done) return controller.enqueue(new Uint8Array(next.value));
        end();
        controller.close();
      } catch (error) {
        end();
        controller.error(
          signal?.aborted
            ? signal.reason
            : new NetworkError(`The response broke off: ${String(error)}`, { cause: error }),
        );
      }
    },
    cancel() {
      end();
      response.destroy();
    },
  }, { highWaterMark: 0 });
}
