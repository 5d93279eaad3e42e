import type { Attribute } from "../netlink.ts";
import { dropTable, hooks, messageTypes, type NftChange } from "../rules.ts";
import type { Field } from "./fields.ts";

/** Incremental updates of an nftables table. In contrast, `../rules.ts` replaces a whole table. */

/** A table's sets and chains, without set elements. A set's fields and a chain's hook are fixed for a given name. */
export interface TableLayout {
  readonly sets: ReadonlyMap<string, SetSchema>;
  readonly chains: ReadonlyMap<string, Chain>;
}

export interface SetSchema {
  readonly key: readonly Field[];
  /** The fields of a map's values; absent for a plain set. */
  readonly value?: readonly Field[];
  /** Makes it a set to which rules add elements, each of which expires after this time. */
  readonly timeoutMs?: number;
}

export interface Chain {
  /** The hook of a base chain; absent for a regular chain, which is reached by jumps. */
  readonly at?: { readonly hook: keyof typeof hooks; readonly type: "nat" | "filter"; readonly priority: number };
  readonly rules: readonly (readonly Attribute[])[];
}

export const emptyLayout: TableLayout = { sets: new Map(), chains: new Map() };

export function emptyTable(table: string): NftChange[] {
  return [...dropTable(table), [messageTypes.newTable, [[1, table]]]];
}

/**
 * Returns the changes between two layouts. Retained chains stay hooked, so no packet bypasses the rules.
 * @param elements set element changes, applied after new sets are created and before any rule uses them
 */
export function layoutChanges(
  table: string,
  old: TableLayout,
  next: TableLayout,
  elements: readonly NftChange[],
): NftChange[] {
  const onlyIn = <T>(these: ReadonlyMap<string, T>, those: ReadonlyMap<string, T>) =>
    [...these].filter(([name]) => !those.has(name));
  const clear = (chain: string): NftChange => [messageTypes.deleteRules, [[1, table], [2, chain]]];
  const removedChains = onlyIn(old.chains, next.chains).map(([name]) => name);
  return [
    ...onlyIn(next.sets, old.sets).map(([name, shape], i) => newSet(table, name, shape, i)),
    ...elements,
    ...onlyIn(next.chains, old.chains).map(([name, chain]) => newChain(table, name, chain)),
    ...[...next.chains].flatMap(([name, { rules }]) => [
      clear(name),
      ...rules.map((rule): NftChange => [messageTypes.newRule, [[1, table], [2, name], [4, rule]]]),
    ]),
    ...removedChains.map(clear),
    ...removedChains.map((name): NftChange => [messageTypes.deleteChain, [[1, table], [3, name]]]),
    ...onlyIn(old.sets, next.sets).map(([name]): NftChange => [messageTypes.deleteSet, [[1, table], [2, name]]]),
  ];
}

function newChain(table: string, name: string, { at }: Chain): NftChange {
  const hook: Attribute[] = at === undefined ? [] : [[4, [[1, hooks[at.hook].number], [2, at.priority]]], [7, at.type]];
  return [messageTypes.newChain, [[1, table], [3, name], ...hook]];
}

function newSet(table: string, name: string, { key, value, timeoutMs }: SetSchema, id: number): NftChange {
  const typeOf = (fields: readonly Field[]) => fields.reduce((all, { type }) => all << 6 | type, 0);
  const isMap = 8;
  const mapAttributes: Attribute[] = value === undefined ? [] : [[3, isMap], [6, typeOf(value)], [7, 4 * value.length]];
  return [messageTypes.newSet, [
    [1, table],
    [2, name],
    [4, typeOf(key)],
    [5, 4 * key.length],
    [10, id],
    ...mapAttributes,
    ...timeoutMs === undefined ? [] : dynamicSetAttributes(timeoutMs),
  ]];
}

function dynamicSetAttributes(timeoutMs: number): Attribute[] {
  const hasTimeouts = 0x10;
  const isUpdatedByRules = 0x20;
  const elementsMax = 262_144;
  const timeout = new DataView(new ArrayBuffer(8));
  timeout.setBigUint64(0, BigInt(timeoutMs));
  return [[3, hasTimeouts | isUpdatedByRules], [9, [[1, elementsMax]]], [11, new Uint8Array(timeout.buffer)]];
}

/** A set or map element, encoded with `value` from fields.ts. */
export interface SetElement {
  readonly set: string;
  readonly key: string;
  readonly value?: string;
}

/** The batch size, bounded by the 16-bit length of a netlink attribute. */
const elementsPerMessage = 1_000;

export function elementChanges(table: string, how: "add" | "delete", elements: readonly SetElement[]): NftChange[] {
  const type = how === "add" ? messageTypes.newElements : messageTypes.deleteElements;
  const changes: NftChange[] = [];
  for (const [set, all] of Map.groupBy(elements, (each) => each.set)) {
    for (let at = 0; at < all.length; at += elementsPerMessage) {
      changes.push([type, [[1, table], [2, set], [3, encodeElements(all.slice(at, at + elementsPerMessage))]]]);
    }
  }
  return changes;
}

/**
 * Encodes each element as `[1, [[1, [[1, key]]], [2, [[1, value]]]]]` directly into one buffer, because
 * `encodeAttributes` would allocate a dozen objects per element.
 */
function encodeElements(elements: readonly SetElement[]): Uint8Array {
  const dataBytes = (data?: string) => data === undefined ? 0 : 8 + 2 * data.length;
  const bytesOf = ({ key, value }: SetElement) => 4 + dataBytes(key) + dataBytes(value);
  const view = new DataView(new ArrayBuffer(elements.reduce((sum, each) => sum + bytesOf(each), 0)));
  let at = 0;
  const header = (type: number, length: number) => {
    view.setUint32(at, type << 16 | length, true);
    at += 4;
  };
  const write = (type: number, data: string) => {
    header(type, dataBytes(data));
    header(1, dataBytes(data) - 4);
    for (let i = 0; i < data.length; i++, at += 2) view.setUint16(at, data.charCodeAt(i));
  };
  for (const element of elements) {
    header(1, bytesOf(element));
    write(1, element.key);
    if (element.value !== undefined) write(2, element.value);
  }
  return new Uint8Array(view.buffer);
}
