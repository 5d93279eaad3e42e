import { concatBytes, fromUtf8 } from "../../base/bytes.ts";
import { maxRejectedUpgradeBytes, maxUpgradeHeadBytes, readBufferBytes } from "../limits.ts";
import {
  type ByteConnection,
  NetworkError,
  type TlsIdentity,
  type UpgradeOptions,
  type UpgradeResponse,
} from "../mod.ts";
import { connectDeno } from "./connect.ts";
import { byteConnection } from "./streams.ts";
import { encodeHead, headLength, type HttpHead, parseHead } from "./http_head.ts";

export async function requestUpgrade(
  url: URL,
  tls: Partial<TlsIdentity> | undefined,
  options: UpgradeOptions,
): Promise<UpgradeResponse> {
  const { signal } = options;
  signal?.throwIfAborted();
  let conn: ByteConnection | null = null;
  const onAbort = (): void => conn?.close();
  signal?.addEventListener("abort", onAbort, { once: true });
  try {
    conn = await open(url, tls, signal);
    signal?.throwIfAborted();
    const headers = new Headers(options.headers);
    headers.set("host", url.host);
    headers.set("connection", "Upgrade");
    const head = encodeHead(`${options.method} ${url.pathname}${url.search} HTTP/1.1`, headers);
    return await sendUpgradeRequest(conn, head);
  } catch (error) {
    conn?.close();
    signal?.throwIfAborted();
    if (error instanceof NetworkError) throw error;
    throw new NetworkError(`No response from ${url}: ${String(error)}`, { cause: error, notSent: conn === null });
  } finally {
    signal?.removeEventListener("abort", onAbort);
  }
}

async function open(url: URL, tls: Partial<TlsIdentity> = {}, signal?: AbortSignal): Promise<ByteConnection> {
  const secure = url.protocol === "https:";
  const hostname = url.hostname.replace(/^\[|\]$/g, "");
  const port = url.port === "" ? (secure ? 443 : 80) : Number(url.port);
  if (!secure) return byteConnection(await connectDeno(hostname, port, signal));
  const [{ connectTls }, { socketByteConnection }] = await Promise.all([
    import("./tls_client.ts"),
    import("./upgraded.ts"),
  ]);
  const options = { ca: tls.ca, cert: tls.cert, key: tls.key, ALPNProtocols: ["http/1.1"] };
  const { socket, flow } = await connectTls({ host: hostname, port, tls: options, signal });
  return socketByteConnection(socket, flow);
}

/** Sends an upgrade request and reads the response. The connection is closed unless the status is 101. */
export async function sendUpgradeRequest(conn: ByteConnection, request: Uint8Array): Promise<UpgradeResponse> {
  await conn.write(request);
  const buffer = new Uint8Array(readBufferBytes);
  let bytes: Uint8Array = new Uint8Array(0);
  let length: number | null = null;
  while (length === null) {
    const count = await conn.read(buffer);
    if (count === null) throw new NetworkError("The connection closed before a response arrived");
    bytes = concatBytes([bytes, buffer.subarray(0, count)]);
    length = headLength(bytes);
    if (length === null && bytes.length > maxUpgradeHeadBytes) {
      throw new NetworkError("The response headers are too long");
    }
  }
  const head: HttpHead | null = parseHead(bytes.subarray(0, length));
  if (head === null || !head.first[0].startsWith("HTTP/1.")) throw new NetworkError("The response is not HTTP/1.1");
  const { headers } = head;
  const status = Number(head.first[1]);
  const rest = bytes.slice(length);
  if (status === 101) return { status, headers, connection: bytesOf(conn, rest), text: "" };
  const text = await readErrorBody(conn, headers, rest);
  conn.close();
  return { status, headers, connection: null, text };
}

/** Reads the body of a rejected upgrade, up to its length or EOF. Only the first chunk of a chunked body is read. */
async function readErrorBody(conn: ByteConnection, headers: Headers, begun: Uint8Array): Promise<string> {
  const contentLength = Number(headers.get("content-length") ?? maxRejectedUpgradeBytes);
  const bytesToRead = Math.min(Number.isFinite(contentLength) ? contentLength : 0, maxRejectedUpgradeBytes);
  const buffer = new Uint8Array(readBufferBytes);
  let bytes = begun;
  while (bytes.length < bytesToRead) {
    const count = await conn.read(buffer);
    if (count === null) break;
    bytes = concatBytes([bytes, buffer.subarray(0, count)]);
    if (headers.has("transfer-encoding") && bytes.includes(10)) break;
  }
  const text = fromUtf8(bytes.subarray(0, bytesToRead));
  return headers.has("transfer-encoding") ? text.replace(/^[0-9a-f]+\r\n/i, "").replace(/\r\n.*$/s, "") : text;
}

/** Wraps a connection so that reads first return `early`, the bytes received after the response head. */
function bytesOf(inner: ByteConnection, early: Uint8Array): ByteConnection {
  let rest = early;
  return {
    remote: "",
    write: (bytes) => inner.write(bytes),
    close: () => inner.close(),
    async read(into) {
      if (rest.length === 0) return await inner.read(into);
      const count = Math.min(rest.length, into.length);
      into.set(rest.subarray(0, count));
      rest = rest.subarray(count);
      return count;
    },
    closeWrite: async () => {
      // Deno's TLS connections cannot half-close. The upgraded protocols have their own close messages.
    },
  };
}
