import { errorMessage } from "../../base/errors.ts";
import { Http2Fetcher } from "../http2/fetcher.ts";
import type { Field, Http2Connection } from "../http2/mod.ts";
import { handshakeTimeoutMs } from "../limits.ts";
import { type HttpClient, NetworkError, type TlsIdentity } from "../mod.ts";
import { runHttp2OverWire } from "./http2_transport.ts";
import { connectTls } from "./tls_client.ts";
import { nodeWire } from "./wire.ts";

/**
 * Implements `fetch` for `https:` URLs on our own HTTP/2, without proxies, redirects or decompression. Deno's `fetch`
 * cannot disable Nagle's algorithm, so each request waits until the previous one is acknowledged (docs/adr/0052).
 */
export function createHttp2Fetch(
  tls: Partial<TlsIdentity>,
): Pick<HttpClient, "fetch" | "openFrames" | "ping" | "close"> {
  const fetchers = new Map<string, Http2Fetcher>();
  const fetcherOf = (target: URL) =>
    fetchers.getOrInsertComputed(target.host, () => new Http2Fetcher((closing) => dial(target, tls, closing)));
  return {
    async fetch(url, { method = "GET", headers = {}, body: given = null, signal = null } = {}) {
      const target = new URL(url);
      const fetcher = fetcherOf(target);
      const body = given === null || given instanceof Uint8Array ? given : await new Response(given).bytes();
      const fields = requestFields(method, target, headers);
      if (body !== null) fields.push(["content-length", String(body.length)]);
      return await fetcher.fetch({ fields, body, signal });
    },
    async openFrames(url, headers, accept) {
      const target = new URL(url);
      await fetcherOf(target).openFrames(requestFields("GET", target, headers), accept);
    },
    ping: (url, signal) => fetcherOf(new URL(url)).ping(signal),
    close() {
      for (const fetcher of fetchers.values()) fetcher.close();
    },
  };
}

function requestFields(method: string, target: URL, headers: HeadersInit): Field[] {
  const fields: Field[] = [
    [":method", method],
    [":scheme", "https"],
    [":authority", target.host],
    [":path", target.pathname + target.search],
  ];
  for (const [name = "", value = ""] of Symbol.iterator in headers ? new Headers(headers) : Object.entries(headers)) {
    fields.push([name.toLowerCase(), value]);
  }
  return fields;
}

async function dial(
  { host, hostname, port }: URL,
  { ca, cert, key }: Partial<TlsIdentity>,
  closing: AbortSignal,
): Promise<Http2Connection> {
  const dialAbort = new AbortController();
  const timer = setTimeout(() => dialAbort.abort(new Error("the handshake takes too long")), handshakeTimeoutMs);
  const onClosing = () => dialAbort.abort(new Error("the client was closed"));
  closing.addEventListener("abort", onClosing);
  try {
    const { socket } = await connectTls({
      host: hostname.replace(/^\[|\]$/g, ""),
      port: Number(port || 443),
      tls: { ca, cert, key, ALPNProtocols: ["h2"] },
      signal: dialAbort.signal,
    });
    if (socket.authorized === true && socket.alpnProtocol === "h2") {
      return runHttp2OverWire(nodeWire(socket), { role: "client" });
    }
    socket.destroy();
    throw new Error(socket.authorized === true ? "it does not speak HTTP/2" : String(socket.authorizationError));
  } catch (error) {
    throw new NetworkError(`Cannot dial ${host}: ${errorMessage(error)}`, { notSent: true });
  } finally {
    clearTimeout(timer);
    closing.removeEventListener("abort", onClosing);
  }
}
