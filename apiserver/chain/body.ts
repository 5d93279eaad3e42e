import { raceTimeout, readUpTo } from "../../platform/async/mod.ts";
import { requestEntityTooLarge, timeout } from "../../api/status.ts";
import { BytesRequest } from "../../platform/bytes_response.ts";
import type { Timers } from "../../platform/mod.ts";
import type { Filter } from "../exchange.ts";
import { limits } from "../limits.ts";

/**
 * Reads the request body within {@linkcode limits.requestBodyBytes} and {@linkcode limits.requestBodyMs}, since the
 * request holds a flow control seat meanwhile. Runs after authorization, so unauthorized bodies are never read.
 */
export function readBody(timers: Pick<Timers, "schedule">): Filter {
  return async (exchange, next) => {
    const { request } = exchange;
    if (request instanceof BytesRequest && request.whole.length <= limits.requestBodyBytes) {
      exchange.body = request.whole;
    } else if (request.body !== null && request.method !== "GET" && request.method !== "HEAD") {
      const contentLength = request.headers.get("content-length") ?? "";
      // The HTTP server enforces a valid Content-Length. If the header is missing or repeated (`5, 5`), count the bytes
      // while reading.
      const length = /^\d+$/.test(contentLength) ? Number(contentLength) : null;
      if (length !== null && length > limits.requestBodyBytes) throw tooLarge();
      exchange.body = await withBodyTimeout(timers, length === null ? readAll(request.body) : readWhole(request));
    }
    if (exchange.audit !== undefined && exchange.body.length > 0) exchange.audit.body = exchange.body;
    return await next(exchange);
  };
}

/** Applies the body read timeout. The HTTP server discards any unread rest when the response ends. */
function withBodyTimeout<T>(timers: Pick<Timers, "schedule">, reading: Promise<T>): Promise<T> {
  return raceTimeout(timers, limits.requestBodyMs, reading, () => {
    throw timeout("request did not complete within the allotted timeout");
  });
}

async function readWhole(request: Request): Promise<Uint8Array<ArrayBuffer>> {
  return new Uint8Array(await request.arrayBuffer());
}

async function readAll(stream: ReadableStream<Uint8Array>): Promise<Uint8Array<ArrayBuffer>> {
  const body = await readUpTo(stream, limits.requestBodyBytes);
  if (body === null) throw tooLarge();
  return body;
}

function tooLarge() {
  return requestEntityTooLarge(`limit is ${limits.requestBodyBytes}`);
}
