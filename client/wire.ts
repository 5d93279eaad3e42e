import { stringifyWithBigints } from "../api/go_text.ts";
import { concatBytes, emptyBytes, fromUtf8 } from "../base/bytes.ts";
import * as limits from "./limits.ts";

export const jsonType = "application/json";
export const msgpackType = "application/vnd.msgpack";

/** Thrown for a malformed watch stream, or for an event larger than `limits.maxWatchEventBytes`. */
export class WireError extends Error {
  override readonly name = "WireError";
}

/**
 * Serializes a request body. The int64 minimum and maximum parse to ±2^63, which JavaScript prints as out-of-range
 * numbers. This restores their exact values, so that objects containing them can be copied and updated.
 */
export function encodeJsonBody(body: unknown): string {
  const text = stringifyWithBigints(body);
  if (!text.includes("9223372036854776000")) return text;
  const exact = new Map([["9223372036854776000", "9223372036854775807"], [
    "-9223372036854776000",
    "-9223372036854775808",
  ]]);
  return text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?[\d.]+/g, (token) => exact.get(token) ?? token);
}

/** Splits a byte stream into messages. `push` returns the messages that the chunk completes. */
export interface MessageSplitter {
  push(chunk: Uint8Array): Uint8Array[];
}

/** Splits newline-delimited messages, skipping empty lines. */
export function lineSplitter(): MessageSplitter {
  const rest = new PartialMessage();
  return {
    push(chunk) {
      const messages: Uint8Array[] = [];
      let start = 0;
      for (;;) {
        const end = chunk.indexOf(10, start);
        if (end === -1) break;
        const line = rest.take(chunk.subarray(start, end));
        if (line.length > 0) messages.push(line);
        start = end + 1;
      }
      rest.add(chunk.subarray(start));
      return messages;
    },
  };
}

/** Splits messages that are prefixed with a 4-byte big-endian length. */
export function frameSplitter(): MessageSplitter {
  const rest = new PartialMessage();
  return {
    push(chunk) {
      const bytes = rest.take(chunk);
      const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
      const messages: Uint8Array[] = [];
      let at = 0;
      while (bytes.length - at >= 4) {
        const length = view.getUint32(at);
        if (length > limits.maxWatchEventBytes) throw new WireError(`Watch frame of ${length} bytes is too long`);
        if (bytes.length - at - 4 < length) break;
        messages.push(bytes.subarray(at + 4, at + 4 + length));
        at += 4 + length;
      }
      rest.add(bytes.subarray(at));
      return messages;
    },
  };
}

class PartialMessage {
  #parts: Uint8Array[] = [];
  #length = 0;

  add(part: Uint8Array): void {
    if (part.length === 0) return;
    this.#length += part.length;
    if (this.#length > limits.maxWatchEventBytes + 4) throw new WireError("Watch change is too long");
    this.#parts.push(part);
  }

  /** Returns the buffered bytes followed by `end`, and empties the buffer. */
  take(end: Uint8Array): Uint8Array {
    if (this.#length === 0) return end;
    const whole = concatBytes([...this.#parts, end]);
    this.#parts = [];
    this.#length = 0;
    return whole;
  }
}

/** Parses a JSON body, or returns undefined if it is empty. Throws SyntaxError if it is invalid. */
export function parseJson(bytes: Uint8Array): unknown {
  return bytes.length === 0 ? undefined : JSON.parse(fromUtf8(bytes));
}

/** Yields a body's chunks, and cancels the body if the consumer stops early. */
export async function* chunksOf(
  body: ReadableStream<Uint8Array> | null,
  signal?: AbortSignal,
): AsyncGenerator<Uint8Array> {
  if (body === null) return;
  const reader = body.getReader();
  // Do not await this, because a source whose cancel never settles would hang the consumer.
  const cancel = () => void reader.cancel().catch(() => {});
  // A transport that calls a server in this process may not end the body when the signal aborts.
  signal?.addEventListener("abort", cancel, { once: true });
  try {
    while (signal?.aborted !== true) {
      const { done, value } = await reader.read();
      if (done) return;
      yield value ?? emptyBytes;
    }
  } finally {
    signal?.removeEventListener("abort", cancel);
    cancel();
  }
}
