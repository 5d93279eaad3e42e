import {
  BatchError,
  batchMediaType,
  batchPath,
  type BatchRequest,
  type BatchResponse,
  decodeBatchResponses,
  encodeBatchRequests,
  maxBatchBytes,
  maxBatchRequests,
} from "../api/batch.ts";
import { emptyBytes } from "../base/bytes.ts";
import { bufferedResponse, readWholeBody } from "../platform/bytes_response.ts";
import { TransportError } from "./errors.ts";
import * as limits from "./limits.ts";
import type { Transport } from "./types.ts";

type RequestOptions = Parameters<Transport>[1];

interface QueuedRequest {
  readonly path: string;
  readonly init: RequestOptions;
  readonly resolve: (response: Response | Promise<Response>) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * Combines writes into requests to {@linkcode batchPath}. A batch holds the writes issued in one event loop turn, or
 * while `batchesMax` batches are in flight. A lone write is sent directly, and each caller gets its own response.
 * Reads, watches, and calls with a signal or with other headers than `accept`, `content-type` and `user-agent` are never
 * batched, nor is anything if the server lacks the endpoint.
 * @example
 * ```ts
 * import { createRestClient, type Transport } from "sauropod/client";
 * declare const transport: Transport;
 * const client = createRestClient(createBatchingTransport(transport), { encoding: "json", userAgent: "mine" });
 * ```
 */
export function createBatchingTransport(inner: Transport, batchesMax: number = limits.maxConcurrentBatches): Transport {
  const queue: QueuedRequest[] = [];
  let inFlight = 0;
  let scheduled = false;
  let supported = true;

  function schedule(): void {
    if (scheduled || queue.length === 0 || inFlight >= batchesMax) return;
    scheduled = true;
    queueMicrotask(() => {
      scheduled = false;
      while (queue.length > 0 && inFlight < batchesMax) void run(takeBatch(queue));
    });
  }

  async function run(batch: readonly QueuedRequest[]): Promise<void> {
    inFlight++;
    try {
      const [only] = batch;
      if (only !== undefined && (batch.length === 1 || !supported)) {
        await Promise.all(batch.map((each) => sendUnbatched(each)));
      } else await sendBatch(batch);
    } finally {
      inFlight--;
      schedule();
    }
  }

  async function sendUnbatched({ path, init, resolve, reject }: QueuedRequest): Promise<void> {
    try {
      resolve(await inner(path, init));
    } catch (error) {
      reject(error);
    }
  }

  async function sendBatch(batch: readonly QueuedRequest[]): Promise<void> {
    let response: Response;
    let answers: BatchResponse[];
    try {
      response = await inner(batchPath, requestOf(batch));
      if (response.status === 404 || response.status === 405) {
        supported = false;
        return void await Promise.all(batch.map(sendUnbatched));
      }
      const body = await readWholeBody(response);
      // The batch had an unbatchable request (e.g. for an extension apiserver) and nothing ran. Send each alone.
      if (response.status === 400) return void await Promise.all(batch.map(sendUnbatched));
      if (!response.ok) return failBatch(batch, response, body);
      answers = decodeBatchResponses(body);
      if (answers.length !== batch.length) {
        throw new BatchError(`${answers.length} answers to ${batch.length} requests`);
      }
    } catch (error) {
      // Every request in the batch has the same outcome, so reject all with the same error.
      const failure = error instanceof BatchError ? new TransportError("unknown", error.message) : error;
      for (const { reject } of batch) reject(failure);
      return;
    }
    for (const [i, each] of batch.entries()) {
      const answer = answers[i];
      if (answer === undefined) continue;
      // Resend a throttled request directly, so that the inner transport handles Retry-After.
      if (answer.retryAfter !== "") void sendUnbatched(each);
      else each.resolve(fromBatchResponse(answer));
    }
  }

  return (path, init) => {
    if (!canBeCarried(path, init) || !supported || queue.length >= limits.maxBatchQueue) return inner(path, init);
    return new Promise((resolve, reject) => {
      queue.push({ path, init, resolve, reject });
      schedule();
    });
  };
}

/** A write carries its own media types, and shares the user agent of its batch or stream. */
const carriedHeaders: ReadonlySet<string> = new Set(["accept", "content-type", "user-agent"]);

/** Returns whether a request can travel in a batch or a write stream, where it has no signal and no other headers. */
export function canBeCarried(path: string, { method, headers, stream, signal, body }: RequestOptions): boolean {
  return method !== "GET" && method !== "HEAD" && stream !== true && signal === undefined && path !== batchPath &&
    (body?.length ?? 0) <= limits.maxBatchedBodyBytes && Object.keys(headers).every((it) => carriedHeaders.has(it));
}

export function toBatchRequest(path: string, { method, headers, body = emptyBytes }: RequestOptions): BatchRequest {
  return { method, path, contentType: headers["content-type"] ?? "", accept: headers["accept"] ?? "", body };
}

/** Dequeues as many requests as fit into one batch and have the same user agent, oldest first. */
function takeBatch(waiting: QueuedRequest[]): QueuedRequest[] {
  let bytes = 0;
  let count = 0;
  for (const { path, init } of waiting) {
    bytes += path.length + (init.body?.length ?? 0) + limits.batchItemOverheadBytes;
    if (count === maxBatchRequests || count > 0 && bytes > maxBatchBytes) break;
    if (init.headers["user-agent"] !== waiting[0]?.init.headers["user-agent"]) break;
    count++;
  }
  return waiting.splice(0, count);
}

function requestOf(batch: readonly QueuedRequest[]): RequestOptions {
  const requests = batch.map(({ path, init }) => toBatchRequest(path, init));
  return {
    method: "POST",
    headers: {
      ...batch[0]?.init.headers,
      "content-type": batchMediaType,
      accept: `${batchMediaType}, application/json`,
    },
    body: encodeBatchRequests(requests),
  };
}

export function fromBatchResponse({ status, contentType, retryAfter, warnings, body }: BatchResponse): Response {
  const headers: [string, string][] = [["content-type", contentType]];
  if (retryAfter !== "") headers.push(["retry-after", retryAfter]);
  for (const warning of warnings) headers.push(["warning", warning]);
  return bufferedResponse(body, { status, headers });
}

function failBatch(
  batch: readonly QueuedRequest[],
  { status, headers }: Response,
  body: Uint8Array<ArrayBuffer>,
): void {
  for (const { resolve } of batch) resolve(new Response(body, { status, headers }));
}
