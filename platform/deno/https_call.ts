import { toLatin1 } from "../../base/bytes.ts";
import type { ConnectionOptions, TLSSocket } from "node:tls";
import type { HttpsCall } from "../mod.ts";

/** Statuses for which a Response must not have a body. */
const bodiless: ReadonlySet<number> = new Set([101, 204, 205, 304]);

/** Matches heads that Go accepts and even Node's lenient parser does not: with stray spaces, or a repeated length. */
const sloppyHead = /^HTTP\/\d\.\d +([2-5]\d\d)(?: [^\n]*|\r)?\n(?:[^\s:][^\n:]*:[^\n]*\n)*\r?\n/;

/**
 * Sends one HTTPS request with the caller's CA and client certificate. It connects to `via` but verifies the server
 * against the URL's host, which Deno's fetch cannot do. `http:` URLs are sent without TLS. Redirects are never
 * followed. The body is streamed, and cancelling it closes the connection.
 */
export async function callHttps(
  call: HttpsCall,
  tls: Pick<ConnectionOptions, "checkServerIdentity"> = {},
): Promise<Response> {
  const { request } = call.url.startsWith("http:") ? await import("node:http") : await import("node:https");
  const { Readable } = await import("node:stream");
  const url = new URL(call.url);
  const port = url.port === "" ? (url.protocol === "http:" ? 80 : 443) : Number(url.port);
  const hostname = url.hostname.replace(/^\[|\]$/g, "");
  const { body, ca, identity } = call;
  const { isTrusted, pinnedCertificates } = await import("../node/pinned_certificates.ts");
  const pinned = call.insecure === true || url.protocol === "http:" ? [] : pinnedCertificates(ca, hostname);
  const { connectTcp } = await import("../node/connect.ts");
  const place = { host: call.via?.hostname ?? hostname, port: call.via?.port ?? port };
  const tcp = url.protocol === "http:" ? undefined : await connectTcp(place.host, place.port, call.signal, call.from);
  return await new Promise<Response>((resolve, reject) => {
    call.signal.throwIfAborted();
    const outgoing = request({
      method: call.method,
      ...place,
      ...tcp ? { socket: tcp } : call.from !== undefined && { localAddress: call.from },
      ...(/^[\d.]+$|:/.test(hostname) ? {} : { servername: hostname }),
      path: `${url.pathname}${url.search}`,
      agent: false,
      ...call.lenient && { insecureHTTPParser: true, maxHeaderSize: 10 << 20 },
      signal: call.signal,
      headers: {
        host: url.host,
        ...lines(call.headers),
        ...(body === null ? {} : { "content-length": body.length }),
        connection: "close",
      },
      ...tls,
      rejectUnauthorized: call.insecure !== true && pinned.length === 0,
      ...(ca === undefined ? {} : { ca }),
      ...(identity === undefined ? {} : { cert: identity.cert, key: identity.key }),
    }, (answer) => {
      const headers = new Headers();
      for (const [name, values] of Object.entries(answer.headersDistinct)) {
        for (const value of values ?? []) headers.append(name, value);
      }
      const status = answer.statusCode ?? 500;
      if (bodiless.has(status) || call.method === "HEAD") {
        answer.resume();
        return resolve(new Response(null, { status, headers }));
      }
      // Node's web stream differs from Deno's only in its declared type.
      const stream = Readable.toWeb(answer) as unknown as ReadableStream<Uint8Array<ArrayBuffer>>;
      resolve(new Response(stream, { status, headers }));
    });
    outgoing.on("error", (error: Error & { rawPacket?: Uint8Array }) => {
      const status = call.lenient && error.rawPacket && sloppyHead.exec(toLatin1(error.rawPacket))?.[1];
      if (status) resolve(new Response(null, { status: Number(status) }));
      else reject(error);
    });
    // Deno 2.9.6 encodes vectored writes as UTF-8, which corrupts non-ASCII header bytes, so disable them.
    if (call.headers.some(([, value]) => /[^\0-\x7f]/.test(value))) {
      outgoing.once("socket", (socket) => void Reflect.set(socket, "_writev", null));
    }
    if (pinned.length === 0) return void outgoing.end(body ?? undefined);
    // Send nothing, not even headers, until the server is verified.
    outgoing.once("socket", (socket: TLSSocket) =>
      socket.once("secureConnect", () => {
        if (isTrusted(socket, pinned)) outgoing.end(body ?? undefined);
        else outgoing.destroy(new Error(`cannot verify the server's certificate: ${socket.authorizationError}`));
      }));
  }).catch((error) => {
    tcp?.destroy();
    throw error;
  });
}

function lines(headers: HttpsCall["headers"]): Record<string, string | string[]> {
  const found: Record<string, string[]> = {};
  for (const [name, value] of headers) (found[name] ??= []).push(value);
  // Node does not accept a list for the Host header.
  const { host, ...others } = found;
  return host === undefined ? others : { ...others, host: host[0] ?? "" };
}
