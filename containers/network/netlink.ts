import { concatBytes, emptyBytes, utf8 } from "../../base/bytes.ts";

/**
 * Netlink messages as bytes (RFC 3549, linux/netlink.h). Numbers of the kernel's headers are in the machine's own order:
 * little-endian on every machine that Deno runs on.
 */

/** `[type, value]`; a list nests, a number is an u32, a text ends with NUL. */
export type Attribute = readonly [type: number, value: AttributeValue];
type AttributeValue = Uint8Array | string | number | readonly Attribute[];

const alignment = 4;
const attributeHeaderBytes = 4;
const messageHeaderBytes = 16;

/** `NLM_F_*` */
export const flags = {
  request: 1,
  acknowledge: 4,
  /** Takes the place of what is there. */
  replace: 0x100,
  /** Fails with EEXIST when it is there. */
  exclusive: 0x200,
  /** Of a question: all that there is. */
  dump: 0x300,
  create: 0x400,
  /** After the others, not before them. */
  append: 0x800,
} as const;

export interface Message {
  readonly type: number;
  readonly flags: number;
  /** The fixed part that the type asks for. */
  readonly head: Uint8Array;
  readonly attributes: readonly Attribute[];
  /** Of numbers in attributes: netfilter takes those of the network. */
  readonly order?: "machine" | "network";
}

export function encodeMessage({ type, flags, head, attributes, order = "machine" }: Message): Uint8Array<ArrayBuffer> {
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
  order: "machine" | "network" = "machine",
): Uint8Array<ArrayBuffer> {
  return concatBytes(attributes.map(([type, value]) => {
    const payload = encodeValue(value, order);
    const bytes = new Uint8Array(aligned(attributeHeaderBytes + payload.length));
    const view = new DataView(bytes.buffer);
    view.setUint16(0, attributeHeaderBytes + payload.length, true); // without what fills it up
    view.setUint16(2, type, true);
    bytes.set(payload, attributeHeaderBytes);
    return bytes;
  }));
}

function encodeValue(value: AttributeValue, order: "machine" | "network"): Uint8Array {
  if (value instanceof Uint8Array) return value;
  if (typeof value === "string") return utf8(`${value}\0`);
  if (typeof value === "number") return u32(value, order);
  return encodeAttributes(value, order);
}

export function u32(value: number, order: "machine" | "network" = "machine"): Uint8Array {
  const bytes = new Uint8Array(4);
  new DataView(bytes.buffer).setUint32(0, value, order === "machine");
  return bytes;
}

/** An answer that cannot be read, or that says no. */
export class NetlinkError extends Error {
  override readonly name = "NetlinkError";
}

/** Each message's type, and what follows its header. @throws {NetlinkError} */
export function decodeMessages(bytes: Uint8Array): [type: number, body: Uint8Array][] {
  return split(bytes, messageHeaderBytes, (view, at) => [view.getUint32(at, true), view.getUint16(at + 4, true)]);
}

/** Values by type, which is without the two bits that tell of nesting and order. @throws {NetlinkError} */
export function decodeAttributes(bytes: Uint8Array = emptyBytes): Map<number, Uint8Array> {
  return new Map(
    split(bytes, attributeHeaderBytes, (view, at) => [view.getUint16(at, true), view.getUint16(at + 2, true) & 0x3fff]),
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
      throw new NetlinkError(`Cannot read the kernel's answer: a wrong length at byte ${at} of ${bytes.length}`);
    }
    parts.push([type, bytes.subarray(at + headerBytes, at + length)]);
    at += aligned(length);
  }
  return parts;
}

function aligned(length: number): number {
  return Math.ceil(length / alignment) * alignment;
}
