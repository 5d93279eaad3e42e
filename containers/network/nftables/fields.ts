import { type Attribute, u32 } from "../netlink.ts";
import { compareExpression, equal, expression, valueRegister } from "../rules.ts";

/** A packet field that rules read and look up in sets. Each field takes four bytes of a key. */
export interface Field {
  /** The data type ID that the `nft` tool uses to display elements. The kernel ignores it. */
  readonly type: number;
  readonly bytes: number;
  load(into: number): Attribute[];
}

const types = { address: 7, protocol: 12, port: 13, number: 19 } as const;
const headers = { network: 1, transport: 2 } as const;
/** The first of the consecutive 32-bit registers (NFT_REG32_00). */
const firstWord = 8;

function headerField(type: number, header: number, offset: number, bytes: number): Field {
  return { type, bytes, load: (into) => [expression("payload", [[1, into], [2, header], [3, offset], [4, bytes]])] };
}

export const sourceAddress: Field = headerField(types.address, headers.network, 12, 4);
export const destinationAddress: Field = headerField(types.address, headers.network, 16, 4);
export const sourcePort: Field = headerField(types.port, headers.transport, 0, 2);
export const port: Field = headerField(types.port, headers.transport, 2, 2);
export const tcpSequenceNumber: Field = headerField(types.number, headers.transport, 4, 4);
export const protocol: Field = {
  type: types.protocol,
  bytes: 1,
  load: (into) => [expression("meta", [[1, into], [2, 16]])],
};

/** The connection's original destination address, before DNAT. */
export const originalDestination: Field = {
  ...destinationAddress,
  load: (into) => [expression("ct", [[1, into], [2, 20], [3, Uint8Array.of(0)]])],
};

/** The source address masked to its /24. */
export const sourceSubnet: Field = {
  ...sourceAddress,
  load: (into) => [
    ...sourceAddress.load(into),
    expression("bitwise", [[1, into], [2, into], [3, 4], [4, [[1, 0xffffff00]]], [5, [[1, 0]]]]),
  ],
};

/** A constant key field. It is encoded as a random number with one possible value, which `nft` can display. */
export function constantField(number: number): Field {
  return randomField(1, number);
}

export function randomField(count: number, first = 0): Field {
  const random = 1;
  return {
    type: types.number,
    bytes: 4,
    load: (into) => [expression("numgen", [[1, into], [2, count], [3, random], [4, first]])],
  };
}

/** Encodes field values as strings of two bytes per character, which concatenate into cheap Map keys. */
export const encodeField = {
  address: (number: number): string => String.fromCharCode(number >>> 16, number & 0xffff),
  protocol: (number: number): string => String.fromCharCode(number << 8, 0),
  port: (number: number): string => String.fromCharCode(number, 0),
  /** Encoded in host byte order. */
  lot: (number: number): string => String.fromCharCode(swapBytes(number & 0xffff), swapBytes(number >>> 16)),
} as const;

function swapBytes(twoBytes: number): number {
  return (twoBytes & 0xff) << 8 | twoBytes >> 8;
}

export function matchRange(
  field: Field,
  is: "in" | "outside",
  { first, last }: Record<"first" | "last", number>,
): Attribute[] {
  const end = (number: number): Attribute[] => [[1, u32(number, "network").subarray(4 - field.bytes)]];
  const range = expression("range", [[1, valueRegister], [2, is === "in" ? 0 : 1], [3, end(first)], [4, end(last)]]);
  return [...field.load(valueRegister), range];
}

export function matchSet(key: readonly Field[], is: "in" | "outside", set: string): Attribute[] {
  return [...loadAll(key), expression("lookup", [[1, set], [2, firstWord], [5, is === "in" ? 0 : 1]])];
}

/** Adds the packet's key to a set with `timeoutMs`. If the set is full, the rest of the rule is skipped. */
export function addToSet(key: readonly Field[], set: string): Attribute[] {
  const add = 0;
  return [...loadAll(key), expression("dynset", [[1, set], [3, add], [4, firstWord]])];
}

/** DNATs to the address and port that `map` has for the key. Without a match, the next rule is evaluated. */
export function dnatByMap(key: readonly Field[], map: string): Attribute[] {
  const toReceiver = 1;
  const internet = 2;
  return [
    ...loadAll(key),
    expression("lookup", [[1, map], [2, firstWord], [3, firstWord]]),
    expression("nat", [[1, toReceiver], [2, internet], [3, firstWord], [5, firstWord + 1]]),
  ];
}

/** Matches packets that fail the reverse-path check: a reply would leave through a different interface. */
export function matchSpoofedSource(): Attribute[] {
  const link = 1;
  const ofSender = 1;
  const byIncomingLink = 8;
  return [
    expression("fib", [[1, valueRegister], [2, link], [3, ofSender | byIncomingLink]]),
    compareExpression(equal, u32(0)),
  ];
}

function loadAll(key: readonly Field[]): Attribute[] {
  return key.flatMap((field, i) => field.load(firstWord + i));
}
