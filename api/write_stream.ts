/**
 * The write stream: a standing frame connection that carries one write per frame. Writes are numbered from 0 in the
 * order sent, and replies arrive in any order. A frame is a JSON array, a newline, and the body in its own encoding.
 */
import { shortLivedPool } from "../base/byte_pool.ts";
import { copyIfShared, fromUtf8 } from "../base/bytes.ts";
import { BatchError, type BatchRequest, type BatchResponse } from "./batch.ts";

export const writeStreamPath = "/apis/sauropod.dev/v1/writes";

/** The most writes that may wait for a response on one stream. */
export const maxStreamedWrites = 512;

/** The status (Misdirected Request) of a write that was not processed and must be sent as an ordinary request. */
export const misdirectedStatus = 421;

export interface StreamedWrite extends BatchRequest {
  /** Whether the status alone is wanted if the write succeeds. */
  readonly ignoresResult: boolean;
}

export interface WriteStreamReply {
  readonly number: number;
  /**
   * The response or only its status. Null means that this write and all later ones are not processed, as after HTTP/2's
   * GOAWAY; the earlier ones complete.
   */
  readonly response: BatchResponse | number | null;
}

export function encodeWrite({ method, path, contentType, accept, ignoresResult, body }: StreamedWrite): Uint8Array {
  return encodeFrame([method, path, contentType, accept, ignoresResult], body);
}

/** @throws BatchError */
export function decodeWrite(frame: Uint8Array): StreamedWrite {
  const { head: [method, path, contentType, accept, ignoresResult], body } = decodeFrame(frame);
  if (!isText(method) || !isText(path) || !isText(contentType) || !isText(accept)) {
    throw new BatchError("A write lacks its method, path or media types");
  }
  return { method, path, contentType, accept, ignoresResult: ignoresResult === true, body };
}

export function encodeReply({ number, response }: WriteStreamReply): Uint8Array {
  if (response === null || typeof response === "number") return shortLivedPool.utf8(`[${number},${response}]\n`);
  const { status, contentType, retryAfter, warnings, body } = response;
  return encodeFrame([number, status, contentType, retryAfter, warnings], body);
}

/** @throws BatchError */
export function decodeReply(frame: Uint8Array): WriteStreamReply {
  const { head: [number, status, contentType, retryAfter, warnings], body } = decodeFrame(frame);
  if (typeof number !== "number" || typeof status !== "number" && status !== null) {
    throw new BatchError("A reply lacks its number or status");
  }
  if (status === null || contentType === undefined) return { number, response: status };
  if (!isText(contentType) || !isText(retryAfter) || !Array.isArray(warnings) || !warnings.every(isText)) {
    throw new BatchError("A reply has invalid headers");
  }
  return { number, response: { status, contentType, retryAfter, warnings, body: copyIfShared(body) } };
}

function isText(value: unknown): value is string {
  return typeof value === "string";
}

function encodeFrame(head: readonly unknown[], body: Uint8Array): Uint8Array {
  return shortLivedPool.concat([shortLivedPool.utf8(`${JSON.stringify(head)}\n`), body]);
}

function decodeFrame(frame: Uint8Array): { head: readonly unknown[]; body: Uint8Array } {
  const bodyAt = frame.indexOf(0x0a) + 1;
  let head: unknown;
  try {
    head = JSON.parse(fromUtf8(frame.subarray(0, bodyAt)));
  } catch (cause) {
    throw new BatchError("A frame does not start with a line of JSON", { cause });
  }
  if (!Array.isArray(head)) throw new BatchError("A frame does not start with an array");
  return { head, body: frame.subarray(bodyAt) };
}
