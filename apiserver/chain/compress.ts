import { type Exchange, type Handler, isLongRunning } from "../exchange.ts";
import { limits } from "../limits.ts";

/**
 * Gzips large responses if the client accepts it. Watches and streams are exempt, because a compressor would buffer
 * their events.
 * @see kubernetes apiserver responsewriters (APIResponseCompression)
 */
export async function compress(exchange: Exchange, next: Handler): Promise<Response> {
  const response = await next(exchange);
  const { headers } = response;
  // Only responses from respondBytes() and respondParts() have a Content-Length.
  const length = Number(headers.get("content-length") ?? 0);
  if (length <= limits.gzipBytes || isLongRunning(exchange.info)) return response;
  if (headers.has("content-encoding") || !acceptsGzip(exchange.request.headers)) return response;
  // Access `body` last, because the getter converts a byte body to a stream.
  const { body } = response;
  if (body === null) return response;
  const compressed = new Response(body.pipeThrough(new CompressionStream("gzip")), {
    status: response.status,
    headers,
  });
  compressed.headers.delete("content-length");
  compressed.headers.set("content-encoding", "gzip");
  compressed.headers.append("vary", "Accept-Encoding");
  return compressed;
}

/** Returns whether Accept-Encoding lists gzip. As in upstream, quality values are ignored. */
function acceptsGzip(headers: Headers): boolean {
  const accepted = headers.get("accept-encoding") ?? "";
  return accepted.split(",").some((part) => part.trim().split(";")[0]?.trim() === "gzip");
}
