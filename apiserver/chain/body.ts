import { raceTimeout, readUpTo } from "../../platform/async/mod.ts";
import { requestEntityTooLarge, timeout } from "../../api/status.ts";
import { BytesRequest } from "../../platform/bytes_response.ts";
import type { Timers } from "../../platform/mod.ts";
import type { Filter } from "../exchange.ts";
import { limits } from "../limits.ts";

/**
 * Reads the request body, at most {@linkcode limits.requestBodyBytes} of it, within {@linkcode limits.requestBodyMs}: it
 * holds a seat of its priority level meanwhile. After authorization: strangers send nothing.
 */
export function readBody(timers: Pick<Timers, "schedule">): Filter {
  return async (exchange, next) => {
    const { request } = exchange;
    if (request instanceof BytesRequest && request.whole.length <= limits.requestBodyBytes) {
      exchange.body = request.whole;
    } else if (request.body !== null && request.method !== "GET" && request.method !== "HEAD") {
      const announced = request.headers.get("content-length") ?? "";
      // An announced length is held by the HTTP server. Without one, or with the same one twice (`5, 5`, which it
      // allows), the stream itself is counted.
      const length = /^\d+$/.test(announced) ? Number(announced) : null;
      if (length !== null && length > limits.requestBodyBytes) throw tooLarge();
      exchange.body = await inTime(timers, length === null ? readAll(request.body) : readWhole(request));
    }
    if (exchange.audit !== undefined && exchange.body.length > 0) exchange.audit.body = exchange.body;
    return await next(exchange);
  };
}

/** Limits the time for reading a body. The server discards the rest of a late one when the response ends. */
function inTime<T>(timers: Pick<Timers, "schedule">, reading: Promise<T>): Promise<T> {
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
