import { connect } from "node:tls";
import { Http2Fetcher } from "../http2/fetcher.ts";
import type { Field, Http2Connection } from "../http2/mod.ts";
import { handshakeTimeoutMs } from "../limits.ts";
import { type HttpClient, NetworkError, type TlsIdentity } from "../mod.ts";
import { join } from "./http2_transport.ts";
import { takeFlowControl } from "./tls_server.ts";
import { nodeWire } from "./wire.ts";

/**
 * `fetch` of `https:` URLs by our own HTTP/2, without proxies, redirects or decompression. Deno's leaves Nagle's algorithm on,
 * with no way to turn it off: a request waits there until the one before it is acknowledged (docs/adr/0052).
 */
export function createHttp2Fetch(tls: Partial<TlsIdentity>): Pick<HttpClient, "fetch" | "close"> {
  const fetchers = new Map<string, Http2Fetcher>();
  return {
    async fetch(url, { method = "GET", headers = {}, body: given = null, signal = null } = {}) {
      const target = new URL(url);
      const fetcher = fetchers.getOrInsertComputed(
        target.host,
        () => new Http2Fetcher((closing) => dial(target, tls, closing)),
      );
      const body = given === null || given instanceof Uint8Array ? given : await new Response(given).bytes();
      const fields: Field[] = [
        [":method", method],
        [":scheme", "https"],
        [":authority", target.host],
        [":path", target.pathname + target.search],
      ];
      for (
        const [name = "", value = ""] of Symbol.iterator in headers ? new Headers(headers) : Object.entries(headers)
      ) {
        fields.push([name.toLowerCase(), value]);
      }
      if (body !== null) fields.push(["content-length", String(body.length)]);
      return await fetcher.fetch({ fields, body, signal });
    },
    close() {
      for (const fetcher of fetchers.values()) fetcher.close();
    },
  };
}

function dial(
  { host, hostname, port }: URL,
  tls: Partial<TlsIdentity>,
  closing: AbortSignal,
): Promise<Http2Connection> {
  return new Promise((resolve, reject) => {
    const address = { host: hostname.replace(/^\[|\]$/g, ""), port: Number(port || 443) };
    const socket = connect({ ...address, ca: tls.ca, cert: tls.cert, key: tls.key, ALPNProtocols: ["h2"] });
    const timer = setTimeout(() => fail("the handshake takes too long"), handshakeTimeoutMs);
    const onClosing = () => fail("the client was closed");
    function settle(): void {
      clearTimeout(timer);
      closing.removeEventListener("abort", onClosing);
    }
    function fail(why: string): void {
      settle();
      socket.destroy();
      reject(new NetworkError(`Cannot dial ${host}: ${why}`, { notSent: true }));
    }
    closing.addEventListener("abort", onClosing);
    socket.on("error", (error: Error) => fail(error.message));
    socket.once("close", () => fail("the connection ended"));
    socket.once("secureConnect", () => {
      if (socket.authorized !== true) return fail(String(socket.authorizationError));
      if (socket.alpnProtocol !== "h2") return fail("it does not speak HTTP/2");
      settle();
      socket.setNoDelay(true);
      takeFlowControl(socket);
      resolve(join(nodeWire(socket), { role: "client" }));
    });
  });
}
