import { concatBytes, utf8 } from "../../base/bytes.ts";
import type { Ipv4Cidr } from "./addresses.ts";
import { type Attribute, encodeMessage, flags, u32 } from "./netlink.ts";

/**
 * Encodes nftables rules as netlink messages (linux/netfilter/nf_tables.h). The rules of a cluster's table are always
 * replaced as a whole. Rules match the cluster's own addresses, so other host traffic is unaffected.
 */

const subsystem = 10;
export const messageTypes = {
  newTable: 0,
  deleteTable: 2,
  newChain: 3,
  deleteChain: 5,
  newRule: 6,
  getRules: 7,
  deleteRules: 8,
  newSet: 9,
  deleteSet: 11,
  newElements: 12,
  getElements: 13,
  deleteElements: 14,
} as const;
const batch = { begin: 0x10, end: 0x11 } as const;
const afInet = 2;

/** The netfilter hooks, with the number, priority and chain type used for each. */
export const hooks = {
  /** DNAT happens in `prerouting` for incoming packets, and in `output` for locally generated ones. */
  prerouting: { number: 0, priority: -100, type: "nat" },
  output: { number: 3, priority: -100, type: "nat" },
  input: { number: 1, priority: 0, type: "filter" },
  forward: { number: 2, priority: 0, type: "filter" },
  /** SNAT happens here. */
  postrouting: { number: 4, priority: 100, type: "nat" },
} as const;

export interface Rule {
  readonly hook: keyof typeof hooks;
  readonly expressions: readonly Attribute[];
}

/**
 * Atomically replaces a table's rules, or creates the table. Established connections keep their NAT mappings. The chains
 * stay, because the kernel drops the packets that wait in any queue, such as delayed ones, when a base chain is deleted.
 */
export function replaceTableMessage(table: string, rules: readonly Rule[]): Uint8Array<ArrayBuffer> {
  const notDormant = 0;
  const policyAccept = 1;
  const chains = new Set(rules.map((rule) => rule.hook));
  return encodeTransaction([
    [messageTypes.newTable, [[1, table], [2, notDormant]]],
    [messageTypes.deleteRules, [[1, table]]],
    ...[...chains].map((hook): NftChange => {
      const { number, priority, type } = hooks[hook];
      return [messageTypes.newChain, [[1, table], [3, hook], [4, [[1, number], [2, priority]]], [5, policyAccept], [
        7,
        type,
      ]]];
    }),
    ...rules.map(({ hook, expressions }): NftChange => [
      messageTypes.newRule,
      [[1, table], [2, hook], [4, expressions]],
    ]),
  ]);
}

/** Deletes tables, ignoring those that do not exist. */
export function deleteTableMessage(...tables: string[]): Uint8Array<ArrayBuffer> {
  return encodeTransaction(tables.flatMap(dropTable));
}

export type NftChange = readonly [type: number, attributes: readonly Attribute[]];

/** Adds the table before it deletes it, because deleting a missing table fails. */
export function dropTable(table: string): NftChange[] {
  return [[messageTypes.newTable, [[1, table]]], [messageTypes.deleteTable, [[1, table]]]];
}

/**
 * Encodes changes as one atomic batch. Only the last requests an acknowledgement and errors are reported in order, so
 * the first response gives the outcome of the whole batch.
 */
export function encodeTransaction(changes: readonly NftChange[]): Uint8Array<ArrayBuffer> {
  return wrapInBatch(
    changes.map((change, i) => encodeChange(change, i === changes.length - 1 ? flags.acknowledge : 0)),
  );
}

export function wrapInBatch(changes: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
  const batchMarker = (type: number) =>
    encodeMessage({ type, flags: flags.request, head: Uint8Array.of(0, 0, 0, subsystem), attributes: [] });
  return concatBytes([batchMarker(batch.begin), ...changes, batchMarker(batch.end)]);
}

export function encodeChange([type, attributes]: NftChange, moreFlags = 0): Uint8Array<ArrayBuffer> {
  return encodeMessage({
    type: subsystem << 8 | type,
    flags: flags.request | flags.create | flags.append | moreFlags,
    head: Uint8Array.of(afInet, 0, 0, 0),
    attributes,
    order: "network",
  });
}

// The expressions below pass values through register 1. A rule evaluates them in order until one does not match.

export const valueRegister = 1;

export function expression(name: string, data: readonly Attribute[]): Attribute {
  return [1, [[1, name], [2, data]]];
}

export const equal = 0;
const notEqual = 1;

export function compareExpression(operator: number, value: Uint8Array): Attribute {
  return expression("cmp", [[1, valueRegister], [2, operator], [3, [[1, value]]]]);
}

/** Loads `field & mask ^ xor`, where the field is an address or the four bytes of both ports. */
export function loadMasked(field: "from" | "to" | "ports", mask: Uint8Array, xor = new Uint8Array(4)): Attribute[] {
  const networkHeader = 1;
  const transportHeader = 2;
  const header = field === "ports" ? transportHeader : networkHeader;
  const offset = { from: 12, to: 16, ports: 0 }[field];
  return [
    expression("payload", [[1, valueRegister], [2, header], [3, offset], [4, 4]]),
    expression("bitwise", [[1, valueRegister], [2, valueRegister], [3, 4], [4, [[1, mask]]], [5, [[1, xor]]]]),
  ];
}

/** Matches packets whose source or destination address is inside or outside a range. */
export function address(side: "from" | "to", is: "in" | "outside", range: Ipv4Cidr): Attribute[] {
  const mask = range.address.map((_, i) => 0xff00 >> Math.min(8, Math.max(0, range.bits - 8 * i)) & 0xff);
  return [
    ...loadMasked(side, mask),
    compareExpression(is === "in" ? equal : notEqual, range.address.map((byte, i) => byte & (mask[i] ?? 0))),
  ];
}

/** Matches packets that start a connection (`ct state new`). */
export function matchNewConnection(): Attribute[] {
  const state = 0;
  const isNew = 8;
  return connectionHas(state, isNew);
}

/** Matches packets of known connections (`ct state established,related`). */
export function matchEstablished(): Attribute[] {
  const state = 0;
  const established = 2;
  const related = 4;
  return connectionHas(state, established | related);
}

/** Matches connections whose destination was translated (`ct status dnat`). */
export function matchDnatted(): Attribute[] {
  const status = 2;
  const receiverTranslated = 0x20;
  return connectionHas(status, receiverTranslated);
}

/** Matches the packets that go the way in which their connection was opened, or those that answer (`ct direction`). */
export function matchDirection(direction: "original" | "reply"): Attribute[] {
  const directionKey = 1;
  return [
    expression("ct", [[1, valueRegister], [2, directionKey]]),
    compareExpression(equal, Uint8Array.of(direction === "original" ? 0 : 1)),
  ];
}

function connectionHas(key: number, anyOfBits: number): Attribute[] {
  return [
    expression("ct", [[1, valueRegister], [2, key]]),
    expression("bitwise", [
      [1, valueRegister],
      [2, valueRegister],
      [3, 4],
      [4, [[1, u32(anyOfBits)]]],
      [5, [[1, u32(0)]]],
    ]),
    compareExpression(notEqual, u32(0)),
  ];
}

export function matchWildcardSocket(): Attribute[] {
  const wildcardKey = 2;
  return [expression("socket", [[1, wildcardKey], [2, valueRegister]]), compareExpression(equal, Uint8Array.of(1))];
}

/** Matches packets whose input interface name does not start with `prefix`. A trailing NUL compares the full name. */
export function matchOtherInputLinks(prefix: string): Attribute[] {
  const incomingName = 6;
  return [expression("meta", [[1, valueRegister], [2, incomingName]]), compareExpression(notEqual, utf8(prefix))];
}

/** Matches packets whose output interface name does not start with `prefix`. */
export function matchOtherOutputLinks(prefix: string): Attribute[] {
  const outgoingName = 7;
  return [expression("meta", [[1, valueRegister], [2, outgoingName]]), compareExpression(notEqual, utf8(prefix))];
}

/** Matches packets whose input or output interface name starts with `prefix`. */
export function matchLinkPrefix(side: "from" | "to", prefix: string): Attribute[] {
  const nameKey = side === "from" ? 6 : 7;
  return [expression("meta", [[1, valueRegister], [2, nameKey]]), compareExpression(equal, utf8(prefix))];
}

/** Returns rules that reject matching packets. TCP gets a reset, because ICMP is limited to one per second. */
export function rejectRules(hook: Rule["hook"], conditions: readonly Attribute[]): Rule[] {
  const rejectCodes = { byIcmp: 0, byReset: 1, portUnreachable: 3 } as const;
  const byReset = expression("reject", [[1, rejectCodes.byReset], [2, Uint8Array.of(0)]]);
  const byIcmp = expression("reject", [[1, rejectCodes.byIcmp], [2, Uint8Array.of(rejectCodes.portUnreachable)]]);
  return [
    { hook, expressions: [...conditions, ...matchProtocol("TCP"), byReset] },
    { hook, expressions: [...conditions, byIcmp] },
  ];
}

export function drop(): Attribute[] {
  return verdict(0);
}

export function accept(): Attribute[] {
  return verdict(1);
}

/** Evaluates another chain, then continues with the next rule. */
export function jump(chain: string): Attribute[] {
  return verdict(-3, [2, chain]);
}

/** Returns to the chain that jumped to this one. */
export function leaveChain(): Attribute[] {
  return verdict(-5);
}

function verdict(code: number, ...more: Attribute[]): Attribute[] {
  const verdictRegister = 0;
  return [expression("immediate", [[1, verdictRegister], [2, [[2, [[1, code], ...more]]]]])];
}

export const protocolNumbers = { TCP: 6, UDP: 17, SCTP: 132 } as const;

export function matchProtocol(protocol: keyof typeof protocolNumbers): Attribute[] {
  const protocolKey = 16;
  return [
    expression("meta", [[1, valueRegister], [2, protocolKey]]),
    compareExpression(equal, Uint8Array.of(protocolNumbers[protocol])),
  ];
}

export function matchUdpPort(port: number): Attribute[] {
  const transportHeader = 2;
  return [
    ...matchProtocol("UDP"),
    expression("payload", [[1, valueRegister], [2, transportHeader], [3, 2], [4, 2]]),
    compareExpression(equal, Uint8Array.of(port >> 8, port)),
  ];
}

/** Returns rules that rewrite the destination port to `port ^ bit`. */
export function xorPortRules(hook: Rule["hook"], conditions: readonly Attribute[], bit: number): Rule[] {
  const transportHeader = 2;
  const destinationNat = 1;
  const expressions = [
    expression("payload", [[1, valueRegister], [2, transportHeader], [3, 2], [4, 2]]),
    expression("bitwise", [
      [1, valueRegister],
      [2, valueRegister],
      [3, 2],
      [4, [[1, Uint8Array.of(0xff, 0xff)]]],
      [5, [[1, Uint8Array.of(bit >> 8, bit & 0xff)]]],
    ]),
    expression("nat", [[1, destinationNat], [2, afInet], [5, valueRegister]]),
  ];
  return (["TCP", "UDP"] as const).map((protocol) => {
    return { hook, expressions: [...conditions, ...matchProtocol(protocol), ...expressions] };
  });
}

/** Returns a rule that DNATs matching TCP connections to an address and port. */
export function dnatRule(hook: Rule["hook"], conditions: readonly Attribute[], to: Uint8Array, port: number): Rule {
  return dnatLoadedAddressRule(hook, conditions, [load(valueRegister, to)], port);
}

function load(into: number, value: Uint8Array): Attribute {
  return expression("immediate", [[1, into], [2, [[1, value]]]]);
}

/** Like {@linkcode dnatRule}, to the address that `loadAddress` computes. */
export function dnatLoadedAddressRule(
  hook: Rule["hook"],
  conditions: readonly Attribute[],
  loadAddress: readonly Attribute[],
  port: number,
): Rule {
  const destinationNat = 1;
  const portRegister = 2;
  const nat = expression("nat", [[1, destinationNat], [2, afInet], [3, valueRegister], [5, portRegister]]);
  const target = [...loadAddress, load(portRegister, Uint8Array.of(port >> 8, port & 0xff)), nat];
  return { hook, expressions: [...conditions, ...matchProtocol("TCP"), ...target] };
}

/** DNATs connections to an address, keeping the port. */
export function dnatTo(to: Uint8Array): Attribute[] {
  const destinationNat = 1;
  return [
    expression("immediate", [[1, valueRegister], [2, [[1, to]]]]),
    expression("nat", [[1, destinationNat], [2, afInet], [3, valueRegister]]),
  ];
}

export function masquerade(): Attribute[] {
  return [expression("masq", [])];
}
