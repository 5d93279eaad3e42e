import { type Json, setOwnProperty } from "../../../api/json_value.ts";
import { concatBytes, fromUtf8, utf8 } from "../../../base/bytes.ts";
import { depthMax, fieldNameMax, forwardBytesMax, forwardValuesMax } from "../limits.ts";

/**
 * The subset of MessagePack that the forward protocol needs. Built-in images cannot use the API server's library, and
 * this protocol puts raw bytes in strings.
 * @see https://github.com/msgpack/msgpack/blob/master/spec.md
 */

export class ForwardError extends Error {
  override readonly name = "ForwardError";
}

type Kind = "nil" | "boolean" | "unsigned" | "signed" | "float" | "small" | "bytes" | "extension" | "array" | "map";

interface Head {
  readonly kind: Kind;
  /** The byte range of the payload. An extension's payload starts with its type. */
  readonly start: number;
  readonly end: number;
  /** The number of nested values that follow. Each map entry counts as two. */
  readonly children: number;
}

/** Parses the header of the value at `at`. Returns null if it is incomplete. */
function headAt(bytes: Uint8Array, at: number): Head | null {
  const first = bytes[at];
  /** @param width the size of the length field, in bytes */
  function head(kind: Kind, fixed: number, width = 0): Head | null {
    const start = at + 1 + width;
    if (start > bytes.length) return null;
    let length = 0;
    for (let each = at + 1; each < start; each++) length = length * 256 + (bytes[each] ?? 0);
    length += fixed;
    if (kind !== "array" && kind !== "map") return { kind, start, end: start + length, children: 0 };
    return { kind, start, end: start, children: kind === "map" ? 2 * length : length };
  }
  if (first === undefined) return null;
  if (first < 0x80 || first >= 0xe0) return head("small", 0);
  if (first < 0xa0) return head(first < 0x90 ? "map" : "array", first & 15);
  if (first < 0xc0) return head("bytes", first & 31);
  if (first === 0xc1) throw new ForwardError("not MessagePack");
  if (first < 0xc4) return head(first === 0xc0 ? "nil" : "boolean", 0);
  if (first < 0xc7) return head("bytes", 0, 1 << first - 0xc4);
  if (first < 0xca) return head("extension", 1, 1 << first - 0xc7);
  if (first < 0xcc) return head("float", 4 << first - 0xca);
  if (first < 0xd4) return head(first < 0xd0 ? "unsigned" : "signed", 1 << (first & 3));
  if (first < 0xd9) return head("extension", 1 + (1 << first - 0xd4));
  if (first < 0xdc) return head("bytes", 0, 1 << first - 0xd9);
  return head(first < 0xde ? "array" : "map", 0, 2 << (first & 1));
}

/** Splits a byte stream into complete values, without rescanning bytes when more data arrives. */
export class ValueSplitter {
  #buffer = new Uint8Array(0);
  #length = 0;
  /** The offset of the next value's header, which may lie beyond the bytes received. */
  #at = 0;
  #pendingValues = 1;

  get heldBytes(): number {
    return this.#length;
  }

  /** @throws ForwardError */
  push(piece: Uint8Array): Uint8Array[] {
    if (this.#length + piece.length > this.#buffer.length) {
      this.#buffer = new Uint8Array(this.#buffer.buffer.transfer(2 * this.#length + piece.length));
    }
    this.#buffer.set(piece, this.#length);
    let bytes = this.#buffer.subarray(0, this.#length + piece.length);
    const values: Uint8Array[] = [];
    for (;;) {
      if (this.#pendingValues === 0 && this.#at <= bytes.length) {
        values.push(bytes.subarray(0, this.#at));
        bytes = bytes.subarray(this.#at);
        this.#at = 0;
        this.#pendingValues = 1;
      }
      const head = headAt(bytes, this.#at);
      if (head === null) break;
      this.#at = head.end;
      this.#pendingValues += head.children - 1;
      if (this.#at + this.#pendingValues > forwardBytesMax) {
        throw new ForwardError(`a message may have ${forwardBytesMax} bytes`);
      }
    }
    if (values.length > 0) this.#buffer = bytes.slice();
    this.#length = bytes.length;
    return values;
  }
}

/** Fluentd's EventTime, MessagePack extension type 0. */
export class EventTime {
  readonly seconds: number;
  readonly nanos: number;

  constructor(seconds: number, nanos: number) {
    this.seconds = seconds;
    this.nanos = nanos;
  }
}

/**
 * Decodes a sequence of values. Strings and binaries become strings inside a map, so that records are JSON, and bytes
 * elsewhere. Integers too large for a number become strings.
 * @throws ForwardError
 */
export function decodeValues(bytes: Uint8Array): unknown[] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let at = 0;
  let count = 0;
  function nextHead(): Head {
    const head = headAt(bytes, at);
    if (head === null || head.end + head.children > bytes.length) throw new ForwardError("a value is cut off");
    return head;
  }
  function skip(values: number): void {
    for (let left = values; left > 0; left--) {
      const { end, children } = nextHead();
      at = end;
      left += children;
    }
  }
  function value(depth: number, isInMap: boolean): unknown {
    const head = nextHead();
    if (++count > forwardValuesMax) throw new ForwardError("too many values");
    const { kind, start, end, children } = head;
    at = end;
    if (depth > 2 * depthMax && children > 0) {
      skip(children);
      return "(nested too deeply)";
    }
    switch (kind) {
      case "nil":
        return null;
      case "boolean":
        return bytes[start - 1] === 0xc3;
      case "small":
        return view.getInt8(start - 1);
      case "float":
        return end - start === 4 ? view.getFloat32(start) : view.getFloat64(start);
      case "signed":
      case "unsigned": {
        const bits = bytes.subarray(start, end).reduce((sum, byte) => sum << 8n | BigInt(byte), 0n);
        const whole = kind === "signed" ? BigInt.asIntN(8 * (end - start), bits) : bits;
        return Number.isSafeInteger(Number(whole)) ? Number(whole) : String(whole);
      }
      case "bytes":
        return isInMap ? fromUtf8(bytes.subarray(start, end)) : bytes.subarray(start, end);
      case "extension":
        return bytes[start] === 0 && end - start === 9
          ? new EventTime(view.getUint32(start + 1), view.getUint32(start + 5))
          : null;
      case "array": {
        const list: unknown[] = [];
        while (list.length < children) list.push(value(depth + 1, isInMap));
        return list;
      }
      case "map": {
        const map: Json = {};
        for (let left = children; left > 0; left -= 2) {
          const key = value(depth + 1, true);
          // Nested keys are cut, because each level would double the backslashes of the one within.
          const name = typeof key === "object" ? JSON.stringify(key).slice(0, fieldNameMax) : String(key);
          setOwnProperty(map, name, value(depth + 1, true));
        }
        return map;
      }
    }
  }
  const values: unknown[] = [];
  while (at < bytes.length) values.push(value(0, false));
  return values;
}

/** A server's reply. Its lists and maps have fewer than 16 entries, and its texts fewer than 65,536 bytes. */
export type Reply = string | boolean | Reply[] | { [key: string]: Reply };

export function encodeReply(reply: Reply): Uint8Array {
  if (typeof reply === "boolean") return Uint8Array.of(reply ? 0xc3 : 0xc2);
  if (typeof reply === "string") {
    const bytes = utf8(reply);
    const { length } = bytes;
    return concatBytes([length < 32 ? Uint8Array.of(0xa0 | length) : Uint8Array.of(0xda, length >> 8, length), bytes]);
  }
  const parts = Array.isArray(reply) ? reply : Object.entries(reply).flat();
  const first = Array.isArray(reply) ? 0x90 | parts.length : 0x80 | parts.length / 2;
  return concatBytes([Uint8Array.of(first), ...parts.map(encodeReply)]);
}
