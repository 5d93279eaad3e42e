import {
  BatchError,
  batchMediaType,
  batchPath,
  type BatchRequest,
  type BatchResponse,
  decodeBatchRequests,
  encodeBatchResponses,
  maxBatchBytes,
} from "../api/batch.ts";
import { badRequest, methodNotAllowed, requestEntityTooLarge } from "../api/status.ts";
import { writeStreamPath } from "../api/write_stream.ts";
import { copyIfShared } from "../base/bytes.ts";
import { BytesResponse } from "../platform/bytes_response.ts";
import { headerLines } from "../platform/header_lines.ts";
import type { RequestContext } from "../platform/mod.ts";
import { warningHeaders } from "./chain/request_id.ts";
import type { Exchange, Handler } from "./exchange.ts";
import { isLongRunning, isReadOnly } from "./exchange.ts";
import { limits } from "./limits.ts";
import { respondBytes } from "./respond.ts";

/** Creates the exchange for a request that has not passed any filter. */
export type ExchangeFactory = (request: Request, context: RequestContext, url: URL) => Exchange;

/**
 * Handles `POST /apis/sauropod.dev/v1/batch`, which carries many small writes in one HTTP request, for controllers
 * and simulated nodes (statuses, heartbeats). Each write passes separately through authentication,
 * authorization, audit, admission and the in-flight limit, as the caller. A batch is not atomic: the writes run
 * concurrently, send their transactions in one event loop turn, and get separate responses.
 * @param handle the handler chain of a standalone request, without the filters that only shape its HTTP response
 */
export function handleBatch(handle: Handler, exchangeOf: ExchangeFactory): Handler {
  return async (exchange) => {
    const { request, body } = exchange;
    if (request.method !== "POST") {
      throw methodNotAllowed({ group: "sauropod.dev", resource: "batch" }, request.method.toLowerCase());
    }
    if (body.length > maxBatchBytes) throw requestEntityTooLarge(`limit is ${maxBatchBytes}`);
    const exchanges = decoded(body, innerExchanges(exchange, exchangeOf));
    const other = exchanges.find((each) => !isBatchable(each))?.info;
    if (other) throw badRequest(`a batch holds writes of resources only, not ${other.method} ${other.path}`);
    const responses = await Promise.all(exchanges.map(async (each) => await toBatchResponse(await handle(each), each)));
    return respondBytes(200, batchMediaType, encodeBatchResponses(responses));
  };
}

export function carriesWrites({ url: { pathname } }: Exchange): boolean {
  return pathname === batchPath || pathname === writeStreamPath;
}

/** A CRD named `batch.sauropod.dev` would make the path of a batch that of a resource, so it is excluded by name. */
export function isBatchable(exchange: Exchange): boolean {
  const { info } = exchange;
  return info.kind === "resource" && !isReadOnly(info.method) && !isLongRunning(info) && !carriesWrites(exchange);
}

/**
 * Returns a function that creates the exchange of a write that `outer` carries. Writes with the same method
 * and headers share a Request, which is costly to construct; the URL and the body are those of the exchange.
 */
export function innerExchanges(outer: Exchange, exchangeOf: ExchangeFactory): (write: BatchRequest) => Exchange {
  const inherited = inheritedHeaders(outer.request.headers);
  const { context, url: { origin } } = outer;
  const recent: (Omit<BatchRequest, "path" | "body"> & { readonly request: Request })[] = [];
  return ({ method, path, contentType, accept, body }) => {
    if (!path.startsWith("/")) throw new BatchError(`the path is ${path}`);
    let shared = recent.find((it) => it.method === method && it.contentType === contentType && it.accept === accept);
    if (shared === undefined) {
      const headers: [string, string][] = [...inherited, ["content-type", contentType], ["accept", accept]];
      shared = { method, contentType, accept, request: new Request(origin, { method, headers }) };
      if (recent.unshift(shared) > limits.sharedRequests) recent.pop();
    }
    const exchange = exchangeOf(shared.request, context, new URL(origin + path));
    exchange.body = copyIfShared(body);
    return exchange;
  };
}

function decoded(body: Uint8Array, exchangeOf: (write: BatchRequest) => Exchange): Exchange[] {
  try {
    return decodeBatchRequests(body).map(exchangeOf);
  } catch (error) {
    // The Request constructor throws a TypeError for an invalid method or header.
    if (error instanceof BatchError || error instanceof TypeError) {
      throw badRequest(`the batch cannot be read: ${error.message}`);
    }
    throw error;
  }
}

/** Matches the headers that describe the body or the connection of the batch or stream itself. */
const carrierHeader = /^(?:accept|accept-encoding|connection|content-.*|expect|transfer-encoding|upgrade)$/;

/** Returns all other headers, which the filters read again for each write. */
function inheritedHeaders(headers: Headers): [string, string][] {
  return [...headerLines(headers) ?? headers].map(([name, value]): [string, string] => [name.toLowerCase(), value])
    .filter(([name]) => !carrierHeader.test(name));
}

export async function toBatchResponse(response: Response, exchange: Exchange): Promise<BatchResponse> {
  const { status, headers } = response;
  const warning = warningHeaders(exchange).join(", ");
  return {
    status,
    contentType: headers.get("content-type") ?? "",
    retryAfter: headers.get("retry-after") ?? "",
    warnings: warning === "" ? [] : [warning],
    body: response instanceof BytesResponse ? response.whole : new Uint8Array(await response.arrayBuffer()),
  };
}
