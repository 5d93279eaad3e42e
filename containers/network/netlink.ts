import { emptyBytes, utf8 } from "../../base/bytes.ts";

/** Netlink messages (RFC 3549, linux/netlink.h). Headers are in host byte order: little-endian wherever Deno runs. */

/** A netlink attribute. An array value nests attributes, a number is a u32, and a string is NUL-terminated. */
export type Attribute = readonly [type: number, value: AttributeValue];
type AttributeValue = Uint8Array | string | number | readonly Attribute[];

const alignment = 4;
const attributeHeaderBytes = 4;
const messageHeaderBytes = 16;

/** The `NLM_F_*` message flags. */
export const flags = {
  request: 1,
  acknowledge: 4,
  replace: 0x100,
  /** Fails with EEXIST if the object exists. */
  exclusive: 0x200,
  /** In a request, this flag asks for all objects. */
  dump: 0x300,
  create: 0x400,
  /** Adds the object at the end of the list instead of the start. */
  append: 0x800,
} as const;

export interface Message {
  readonly type: number;
  readonly flags: number;
  /** The fixed-size header specific to the message type, such as struct ifinfomsg. */
  readonly head: Uint8Array;
  readonly attributes: readonly Attribute[];
  /** The byte order of numbers in attributes. Netfilter takes network order. */
  readonly order?: "host" | "network";
}

export function encodeMessage({ type, flags, head, attributes, order = "host" }: Message): Uint8Array<ArrayBuffer> {
  const body = encodeAttributes(attributes, order);
  const bytes = new Uint8Array(messageHeaderBytes + aligned(head.length) + body.length);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, bytes.length, true);
  view.setUint16(4, type, true);
  view.setUint16(6, flags, true);
  bytes.set(head, messageHeaderBytes);
  bytes.set(body, messageHeaderBytes + aligned(head.length));
  return bytes;
}

export function encodeAttributes(
  attributes: readonly Attribute[],
  order: "host" | "network" = "host",
): Uint8Array<ArrayBuffer> {
  // Encode into one buffer: with thousands of rules, an allocation per attribute would dominate the cost.
  const parts: (readonly [at: number, bytes: Uint8Array])[] = [];
  let end = 0;
  function place([type, value]: Attribute): void {
    const start = end;
    end += attributeHeaderBytes;
    const payload = typeof value === "string"
      ? utf8(`${value}\0`)
      : typeof value === "number"
      ? u32(value, order)
      : value;
    if (payload instanceof Uint8Array) {
      parts.push([end, payload]);
      end += payload.length;
    } else payload.forEach(place);
    parts.push([start, u32(type << 16 | end - start)]); // The length excludes the padding.
    end = aligned(end);
  }
  attributes.forEach(place);
  const bytes = new Uint8Array(end);
  for (const [at, part] of parts) bytes.set(part, at);
  return bytes;
}

export function u32(value: number, order: "host" | "network" = "host"): Uint8Array {
  const bytes = Uint8Array.of(value, value >> 8, value >> 16, value >> 24);
  return order === "host" ? bytes : bytes.reverse();
}

export class NetlinkError extends Error {
  override readonly name = "NetlinkError";
}

/** Splits a buffer into each message's type and payload. @throws {NetlinkError} */
export function decodeMessages(bytes: Uint8Array): [type: number, body: Uint8Array][] {
  return split(bytes, messageHeaderBytes, (view, at) => [view.getUint32(at, true), view.getUint16(at + 4, true)]);
}

/** Decodes attributes into a map by type, masking off the nested and byte-order flags. @throws {NetlinkError} */
export function decodeAttributes(bytes: Uint8Array = emptyBytes): Map<number, Uint8Array> {
  return new Map(decodeAttributeList(bytes));
}

/** Like {@linkcode decodeAttributes}, for a list whose items have the same type. @throws {NetlinkError} */
export function decodeAttributeList(bytes: Uint8Array = emptyBytes): [type: number, value: Uint8Array][] {
  return split(
    bytes,
    attributeHeaderBytes,
    (view, at) => [view.getUint16(at, true), view.getUint16(at + 2, true) & 0x3fff],
  );
}

function split(
  bytes: Uint8Array,
  headerBytes: number,
  readHeader: (view: DataView, at: number) => [length: number, type: number],
): [number, Uint8Array][] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const parts: [number, Uint8Array][] = [];
  for (let at = 0; at < bytes.length;) {
    const [length, type] = at + headerBytes > bytes.length ? [0, 0] : readHeader(view, at);
    if (length < headerBytes || at + length > bytes.length) {
      throw new NetlinkError(`Invalid netlink response: wrong length at byte ${at} of ${bytes.length}`);
    }
    parts.push([type, bytes.subarray(at + headerBytes, at + length)]);
    at += aligned(length);
  }
  return parts;
}

function aligned(length: number): number {
  return Math.ceil(length / alignment) * alignment;
}
