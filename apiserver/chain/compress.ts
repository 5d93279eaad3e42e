import type { Features } from "../../api/versions/mod.ts";
import { type Exchange, type Filter, isLongRunning } from "../exchange.ts";
import { limits } from "../limits.ts";
import { parseBooleanParameter } from "../query.ts";

/**
 * Gzips large responses if the client accepts it. Of the watches and streams, only a watch that begins with a list is
 * compressed. `CompressionStream` flushes after each chunk, so its events are not held back.
 * @see kubernetes apiserver responsewriters (APIResponseCompression, WatchListCompression)
 */
export function compress(features: Features): Filter {
  const compressesWatchLists = features.has("WatchListCompression");
  return async (exchange, next) => {
    const response = await next(exchange);
    const { headers, status } = response;
    // Only responses from respondBytes() and respondParts() have a Content-Length.
    const isWorthwhile = isLongRunning(exchange.info)
      ? compressesWatchLists && status === 200 && isWatchList(exchange)
      : Number(headers.get("content-length") ?? 0) > limits.gzipBytes;
    if (!isWorthwhile || headers.has("content-encoding") || !acceptsGzip(exchange.request.headers)) return response;
    // Access `body` last, because the getter converts a byte body to a stream.
    const { body } = response;
    if (body === null) return response;
    const compressed = new Response(body.pipeThrough(new CompressionStream("gzip")), { status, headers });
    compressed.headers.delete("content-length");
    compressed.headers.set("content-encoding", "gzip");
    compressed.headers.append("vary", "Accept-Encoding");
    return compressed;
  };
}

function isWatchList({ info }: Exchange): boolean {
  return info.kind === "resource" && info.verb === "watch" &&
    parseBooleanParameter(info.query.get("sendInitialEvents"));
}

/** Returns whether Accept-Encoding lists gzip. As in upstream, quality values are ignored. */
function acceptsGzip(headers: Headers): boolean {
  const accepted = headers.get("accept-encoding") ?? "";
  return accepted.split(",").some((part) => part.trim().split(";")[0]?.trim() === "gzip");
}
