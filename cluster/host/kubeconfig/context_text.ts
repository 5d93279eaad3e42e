import { isDeepStrictEqual } from "node:util";
import { isAlias, isScalar, isSeq, type Pair, stringify } from "yaml";
import { record } from "../../../base/json.ts";
import { type KubeContext, mergeContext } from "../../../client/mod.ts";
import {
  afterColon,
  applyEdits,
  dashOf,
  type Edit,
  indentAt,
  isFlow,
  newlineOf,
  pairOf,
  rangeOf,
  readTextMap,
  type TextMap,
  withoutItems,
  YamlTextError,
} from "./splice.ts";

/** The changes of {@linkcode addContext}, from which {@linkcode takeContext} restores the exact earlier text. */
export interface Undo {
  /** Pieces that were put in, each naming the context, and what stood there before. */
  readonly pieces: readonly Piece[];
  /** The same for the line that says which context is current. */
  readonly currentPiece: Piece | null;
  /** The context that was current; "" for none, or none that there was. */
  readonly current: string;
}

interface Piece {
  readonly now: string;
  readonly before: string;
}

type Fields = Readonly<Record<string, unknown>>;
const lists = ["clusters", "contexts", "users"] as const;
type List = typeof lists[number];

/**
 * The text of a kubeconfig with a context, its cluster and its user added, and made current. Every other character stays:
 * comments, quotes, order, indentation, line ends. @param text null for no file yet
 * @throws YamlTextError when that is not possible
 */
export function addContext(text: string | null, context: KubeContext): { readonly text: string; readonly undo: Undo } {
  const added = mergeContext(null, context);
  if (text === null) return { text: stringify(added, { lineWidth: 0 }), undo: nothingBefore };
  const map = readTextMap(text);
  const { name } = context;
  const current = setCurrent(map, name);
  const edits = map.root === null
    ? [whole(text, added)]
    : [...lists.flatMap((list) => addItem(map, list, added[list])), ...missingKeys(map, added)];
  const result = applyEdits(text, current === null ? edits : [...edits, current]);
  const after = requireSame(map, result, name);
  if (currentOf(after.value) !== name || known(after.value, name) === "") throw new YamlTextError(unfit);
  const pieceOf = ({ at, remove, insert }: Edit) => ({ now: insert, before: text.slice(at, at + remove) });
  const undo = {
    pieces: edits.map(pieceOf),
    currentPiece: current === null ? null : pieceOf(current),
    current: known(map.value, currentOf(map.value)),
  };
  return { text: result, undo };
}

/**
 * The text without the context, its cluster and its user. The text they were added to comes back, also when others were
 * added or changed meanwhile; a file that was written anew since loses the entries alone.
 * @throws YamlTextError when the file is not one that can be changed
 */
export function takeContext(text: string, name: string, undo: Undo | null): string {
  const before = readTextMap(text);
  const undone = undo === null ? text : undoPieces(before, undo, name);
  const map = readTextMap(undone);
  const edits = lists.flatMap((list) => {
    const pair = pairOf(map, list);
    const gone = entries(map.value, list).flatMap((each, i) => each["name"] === name ? [i] : []);
    return pair === undefined ? [] : withoutItems(undone, pair, new Set(gone));
  });
  const current = currentOf(map.value) === name ? setCurrent(map, known(map.value, undo?.current ?? "")) : null;
  const result = applyEdits(undone, current === null ? edits : [...edits, current]);
  requireSame(before, result, name);
  return result;
}

/** The cluster, the context and the user of that name in a kubeconfig; each is absent if there is no such entry. */
export function entriesNamed(text: string, name: string): { cluster?: Fields; context?: Fields; user?: Fields } {
  const { value } = readTextMap(text);
  return Object.fromEntries(lists.flatMap((list) => {
    const [field, entry] = [list.slice(0, -1), entries(value, list).find((each) => each["name"] === name)];
    return entry === undefined ? [] : [[field, record(entry[field])]];
  }));
}

/** Whether the text is a kubeconfig without any cluster, context and user. */
export function holdsNothing(text: string): boolean {
  const { value } = readTextMap(text);
  return lists.every((list) => entries(value, list).length === 0);
}

const unfit = "its form does not allow a change that leaves all else as it is";
const nothingBefore: Undo = { pieces: [], currentPiece: null, current: "" };

/** Puts back what was there, piece by piece, where it is still to be found. */
function undoPieces(map: TextMap, { pieces, currentPiece, current }: Undo, name: string): string {
  // The context that was current before may have been removed since, as those of our other clusters are.
  const isBack = currentOf(map.value) === name && (current === "" || known(map.value, current) !== "");
  let { text } = map;
  for (const { now, before } of currentPiece !== null && isBack ? [...pieces, currentPiece] : pieces) {
    const at = text.indexOf(now);
    if (at >= 0 && !text.includes(now, at + 1)) text = text.slice(0, at) + before + text.slice(at + now.length);
  }
  try {
    requireSame(map, text, name);
    return text;
  } catch (error) {
    if (error instanceof YamlTextError) return map.text;
    throw error;
  }
}

function whole(text: string, added: Fields): Edit {
  const newline = newlineOf(text);
  const before = text === "" || text === "\uFEFF" || text.endsWith("\n") ? "" : newline;
  const insert = before + stringify(added, { lineWidth: 0 }).replaceAll("\n", newline);
  return { at: text.length, remove: 0, insert };
}

/** An item at the head of its list: what follows the last one, comments above all, may belong to anything. */
function addItem(map: TextMap, key: List, items: unknown): Edit[] {
  const pair = pairOf(map, key);
  const { text, root } = map;
  if (pair === undefined || root === null) return [];
  const item = (items as readonly unknown[])[0];
  const list = pair.value;
  if (isAlias(list)) throw new YamlTextError(`its ${key} are an alias`);
  if (isSeq(list)) {
    if (isFlow(list)) {
      const insert = JSON.stringify(item) + (list.items.length === 0 ? "" : ", ");
      return [{ at: rangeOf(list)[0] + 1, remove: 0, insert }];
    }
    const at = dashOf(list, 0);
    const indent = indentAt(text, at);
    return [{ at, remove: 0, insert: block([item], indent, newlineOf(text)) + newlineOf(text) + indent }];
  }
  if (!isScalar(list) || list.value !== null) throw new YamlTextError(`its ${key} are not a list`);
  const at = afterColon(pair);
  const remove = isWritten(pair) ? rangeOf(list)[1] - at : 0;
  if (isFlow(root)) return [{ at, remove, insert: ` [${JSON.stringify(item)}]` }];
  const indent = indentAt(text, rangeOf(root)[0]);
  const newline = newlineOf(text);
  return [{ at, remove, insert: newline + indent + block([item], indent, newline) }];
}

/** Lists that the file does not have, before its first key. */
function missingKeys(map: TextMap, added: Fields): Edit[] {
  const { text, root } = map;
  const missing = [...lists, "current-context"].filter((key) => pairOf(map, key) === undefined);
  if (root === null || missing.length === 0) return [];
  const [start] = rangeOf(root);
  if (isFlow(root)) {
    const pairs = missing.map((key) => `${JSON.stringify(key)}: ${JSON.stringify(added[key])}`).join(", ");
    return [{ at: start + 1, remove: 0, insert: pairs + (root.items.length === 0 ? "" : ", ") }];
  }
  const newline = newlineOf(text);
  const indent = indentAt(text, start);
  const fields = Object.fromEntries(missing.map((key) => [key, added[key]]));
  return [{ at: start, remove: 0, insert: block(fields, indent, newline) + newline + indent }];
}

/** Every line but the first indented, without a newline at the end. */
function block(value: unknown, indent: string, newline: string): string {
  return stringify(value, { lineWidth: 0, indentSeq: false }).trimEnd().replaceAll("\n", newline + indent);
}

/** The edit covers the key, too, so that its text is found again. */
function setCurrent(map: TextMap, name: string): Edit | null {
  const pair = pairOf(map, "current-context");
  if (pair === undefined || map.root === null) return null;
  const { text } = map;
  const [at] = rangeOf(pair.key);
  const colon = afterColon(pair);
  const [from, to] = isWritten(pair) ? rangeOf(pair.value) : [colon, colon];
  const quoted = isFlow(map.root) || name === "" ? JSON.stringify(name) : name;
  const value = (from === colon ? " " : "") + quoted + (text[to - 1] === "\n" ? newlineOf(text) : "");
  return { at, remove: to - at, insert: text.slice(at, from) + value };
}

/** False for a null that stands for nothing at all: its place is after any comment. */
function isWritten({ value }: Pair): boolean {
  const [from, to] = rangeOf(value);
  return to > from;
}

function entries(config: unknown, list: List): readonly Fields[] {
  const items = fieldsOf(config)[list];
  return Array.isArray(items) ? items.map(fieldsOf) : [];
}

function fieldsOf(value: unknown): Fields {
  // Narrowed by the check: an object that is no array has string keys.
  return typeof value === "object" && value !== null && !Array.isArray(value) ? value as Fields : {};
}

export function currentOf(config: unknown): string {
  const current = fieldsOf(config)["current-context"];
  return typeof current === "string" ? current : "";
}

/** The context's name where there is such a context, else "". */
function known(config: unknown, name: string): string {
  return entries(config, "contexts").some((each) => each["name"] === name) ? name : "";
}

/** The last guard: whatever form a file has, what is not ours says the same as before, or nothing is written. */
function requireSame(before: TextMap, text: string, name: string): TextMap {
  let after: TextMap;
  try {
    after = readTextMap(text);
  } catch (cause) {
    throw new YamlTextError(unfit, { cause });
  }
  if (!isDeepStrictEqual(others(before.value, name), others(after.value, name))) throw new YamlTextError(unfit);
  return after;
}

/** All that is said of other contexts, in full where the text leaves something out. */
function others(config: unknown, name: string): unknown {
  const { "current-context": _, ...rest } = fieldsOf(config);
  const kept = lists.map((list) => [list, entries(config, list).filter((each) => each["name"] !== name)]);
  return { apiVersion: "v1", kind: "Config", preferences: {}, ...rest, ...Object.fromEntries(kept) };
}
