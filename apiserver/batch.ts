import {
  BatchError,
  batchMediaType,
  type BatchRequest,
  type BatchResponse,
  decodeBatchRequests,
  encodeBatchResponses,
  maxBatchBytes,
} from "../api/batch.ts";
import { badRequest, methodNotAllowed, requestEntityTooLarge } from "../api/status.ts";
import { copyIfShared } from "../base/bytes.ts";
import { BytesResponse } from "../platform/bytes_response.ts";
import { headerLines } from "../platform/header_lines.ts";
import type { Exchange, Handler } from "./exchange.ts";
import { isLongRunning, isReadOnly } from "./exchange.ts";
import { respondBytes } from "./respond.ts";

/**
 * Handles `POST /apis/sauropod.dev/v1/batch`, which carries many small writes in one HTTP request, for schedulers
 * (bindings, Events) and simulated nodes (statuses, heartbeats). Each write passes separately through authentication,
 * authorization, audit, admission and the in-flight limit, as the caller. A batch is not atomic: the writes run
 * concurrently, send their transactions in one event loop turn, and get separate responses.
 * @param handle the handler chain for a standalone request
 * @param exchangeOf creates the exchange for a request that has not passed any filter
 */
export function handleBatch(
  handle: Handler,
  exchangeOf: (request: Request, body: Uint8Array<ArrayBuffer>) => Exchange,
): Handler {
  return async (exchange) => {
    const { request, body } = exchange;
    if (request.method !== "POST") {
      throw methodNotAllowed({ group: "sauropod.dev", resource: "batch" }, request.method.toLowerCase());
    }
    if (body.length > maxBatchBytes) throw requestEntityTooLarge(`limit is ${maxBatchBytes}`);
    const requests = decoded(body);
    const inherited = inheritedHeaders(request.headers);
    const base = new URL(request.url).origin;
    const exchanges = requests.map((each) => {
      const itemHeaders: [string, string][] = [["content-type", each.contentType], ["accept", each.accept]];
      const headers = [...inherited, ...itemHeaders];
      return exchangeOf(new Request(base + each.path, { method: each.method, headers }), copyIfShared(each.body));
    });
    for (const { info } of exchanges) {
      if (isReadOnly(info.method) || isLongRunning(info) || info.kind !== "resource") {
        throw badRequest(`a batch holds writes of resources only, not ${info.method} ${info.path}`);
      }
    }
    const responses = await Promise.all(exchanges.map(async (each) => await toBatchResponse(await handle(each))));
    return respondBytes(200, batchMediaType, encodeBatchResponses(responses));
  };
}

function decoded(body: Uint8Array): BatchRequest[] {
  try {
    const requests = decodeBatchRequests(body);
    for (const { path } of requests) if (!path.startsWith("/")) throw new BatchError(`the path is ${path}`);
    return requests;
  } catch (error) {
    if (error instanceof BatchError) throw badRequest(`the batch cannot be read: ${error.message}`);
    throw error;
  }
}

/** Returns the authentication and impersonation headers, which the filters check again for each batched request. */
function inheritedHeaders(headers: Headers): [string, string][] {
  const inherited: [string, string][] = [];
  for (const [given, value] of headerLines(headers) ?? headers) {
    const name = given.toLowerCase();
    const isInherited = name === "authorization" || name === "user-agent" || name.startsWith("impersonate-") ||
      name.startsWith("x-remote-") || name === "origin" || name === "sec-fetch-site" || name === "traceparent";
    if (isInherited) inherited.push([name, value]);
  }
  return inherited;
}

async function toBatchResponse(response: Response): Promise<BatchResponse> {
  const { status, headers } = response;
  const warning = headers.get("warning");
  return {
    status,
    contentType: headers.get("content-type") ?? "",
    retryAfter: headers.get("retry-after") ?? "",
    warnings: warning === null ? [] : [warning],
    body: response instanceof BytesResponse ? response.whole : new Uint8Array(await response.arrayBuffer()),
  };
}
