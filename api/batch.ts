import { shortLivedPool } from "../base/byte_pool.ts";
import { fromUtf8 } from "../base/bytes.ts";
import { isRecord, text } from "../base/json.ts";

/**
 * The batch endpoint. Its request and response bodies are sequences of parts: a JSON header line with a byte length,
 * then that many raw bytes, so that no body is parsed twice. Responses are in request order, and each request succeeds
 * or fails independently.
 */
export const batchPath = "/apis/sauropod.dev/v1/batch";
export const batchMediaType = "application/vnd.sauropod.batch";

/** Limits on a batch's request count and total size. The apiserver rejects larger batches. */
export const maxBatchRequests = 128;
export const maxBatchBytes = 1024 * 1024;

export interface BatchRequest {
  readonly method: string;
  /** The URL path, including the query string. */
  readonly path: string;
  readonly contentType: string;
  readonly accept: string;
  readonly body: Uint8Array;
}

export interface BatchResponse {
  readonly status: number;
  readonly contentType: string;
  /** The Retry-After header; "" for none. */
  readonly retryAfter: string;
  readonly warnings: readonly string[];
  readonly body: Uint8Array<ArrayBuffer>;
}

/** Thrown when a batch body is malformed or exceeds a limit. */
export class BatchError extends Error {
  override readonly name = "BatchError";
}

export function encodeBatchRequests(requests: readonly BatchRequest[]): Uint8Array<ArrayBuffer> {
  return encode(requests.map(({ body, ...head }) => ({ head, body })));
}

/** @throws BatchError */
export function decodeBatchRequests(bytes: Uint8Array): BatchRequest[] {
  return decode(bytes).map(({ head, body }) => ({
    method: text(head["method"]),
    path: text(head["path"]),
    contentType: text(head["contentType"]),
    accept: text(head["accept"]),
    body,
  }));
}

export function encodeBatchResponses(answers: readonly BatchResponse[]): Uint8Array<ArrayBuffer> {
  return encode(answers.map(({ body, ...head }) => ({ head, body })));
}

/** @throws BatchError */
export function decodeBatchResponses(bytes: Uint8Array): BatchResponse[] {
  return decode(bytes).map(({ head, body }) => {
    const { status, warnings } = head;
    if (typeof status !== "number" || !Number.isInteger(status) || status < 200 || status > 599) {
      throw new BatchError(`An answer has the status ${JSON.stringify(status)}`);
    }
    return {
      status,
      contentType: text(head["contentType"]),
      retryAfter: text(head["retryAfter"]),
      warnings: Array.isArray(warnings) ? warnings.filter((each) => typeof each === "string") : [],
      body: shortLivedPool.copy(body),
    };
  });
}

type Head = Readonly<Record<string, unknown>>;
interface Part {
  readonly head: Head;
  readonly body: Uint8Array;
}

function encode(parts: readonly Part[]): Uint8Array<ArrayBuffer> {
  return shortLivedPool.concat(
    parts.flatMap((
      { head, body },
    ) => [shortLivedPool.utf8(`${JSON.stringify({ ...head, length: body.length })}\n`), body]),
  );
}

const newline = 10;

function decode(bytes: Uint8Array): Part[] {
  const parts: Part[] = [];
  for (let at = 0; at < bytes.length;) {
    const end = bytes.indexOf(newline, at);
    if (end === -1) throw new BatchError("A head has no end");
    if (parts.length === maxBatchRequests) throw new BatchError(`more than ${maxBatchRequests} requests`);
    const head = headOf(fromUtf8(bytes.subarray(at, end)));
    const { length } = head;
    at = end + 1;
    if (typeof length !== "number" || !Number.isInteger(length) || length < 0 || length > bytes.length - at) {
      throw new BatchError(`A body has the length ${JSON.stringify(length)}`);
    }
    parts.push({ head, body: bytes.subarray(at, at + length) });
    at += length;
  }
  return parts;
}

function headOf(json: string): Head {
  let head: unknown;
  try {
    head = JSON.parse(json);
  } catch (error) {
    throw new BatchError("A head is not JSON", { cause: error });
  }
  if (!isRecord(head)) throw new BatchError("A head is no object");
  return head as Head;
}
