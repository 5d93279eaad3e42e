import { isDeepStrictEqual } from "node:util";
import { isAlias, isScalar, isSeq, type Pair, stringify } from "yaml";
import { asRecord } from "../../../base/json.ts";
import { type KubeContext, mergeContext } from "../../../client/mod.ts";
import {
  applyEdits,
  type Edit,
  findPair,
  indentAt,
  isFlowStyle,
  itemDashOffset,
  itemRemovalEdits,
  newlineOf,
  offsetAfterColon,
  type ParsedYamlMap,
  parseYamlMap,
  sourceRangeOf,
  YamlTextError,
} from "./splice.ts";

/** The changes of {@linkcode addContext}, from which {@linkcode removeContext} restores the exact earlier text. */
export interface ContextUndoRecord {
  /** The inserted text fragments, each with the text that it replaced. Every fragment contains the context's name. */
  readonly pieces: readonly Replacement[];
  /** The edit made to the `current-context` line. */
  readonly currentPiece: Replacement | null;
  /** The previous current context, or "" if it was unset or did not exist. */
  readonly current: string;
}

interface Replacement {
  readonly now: string;
  readonly before: string;
}

type Fields = Readonly<Record<string, unknown>>;
const lists = ["clusters", "contexts", "users"] as const;
type List = typeof lists[number];

/**
 * Adds a context with its cluster and user to a kubeconfig, and makes it current. All other text is preserved:
 * comments, quotes, order, indentation and line endings.
 * @param text null if the file does not exist yet
 * @throws YamlTextError if the text cannot be edited safely
 */
export function addContext(
  text: string | null,
  context: KubeContext,
  becomesCurrent: "always" | "unless there is one" = "always",
): { readonly text: string; readonly undo: ContextUndoRecord } {
  const added = mergeContext(null, context);
  if (text === null) return { text: stringify(added, { lineWidth: 0 }), undo: emptyUndo };
  const map = parseYamlMap(text);
  const { name } = context;
  const wanted = becomesCurrent === "always" ? name : currentContextOf(map.value) || name;
  const current = setCurrent(map, wanted);
  const edits = map.root === null
    ? [appendDocument(text, added)]
    : [...lists.flatMap((list) => addItem(map, list, added[list])), ...missingKeys(map, added)];
  const result = applyEdits(text, current === null ? edits : [...edits, current]);
  const after = requireSame(map, result, name);
  if (currentContextOf(after.value) !== wanted || existingContext(after.value, name) === "") {
    throw new YamlTextError(uneditable);
  }
  const pieceOf = ({ at, remove, insert }: Edit) => ({ now: insert, before: text.slice(at, at + remove) });
  const undo = {
    pieces: edits.map(pieceOf),
    currentPiece: current === null ? null : pieceOf(current),
    current: existingContext(map.value, currentContextOf(map.value)),
  };
  return { text: result, undo };
}

/**
 * Removes a context with its cluster and user. With `undo`, the original text is restored exactly, even if other
 * entries changed since. If the file was reformatted, only the entries are removed.
 * @throws YamlTextError if the text cannot be edited safely
 */
export function removeContext(text: string, name: string, undo: ContextUndoRecord | null): string {
  const before = parseYamlMap(text);
  const undone = undo === null ? text : undoPieces(before, undo, name);
  const map = parseYamlMap(undone);
  const edits = lists.flatMap((list) => {
    const pair = findPair(map, list);
    const removedIndexes = entries(map.value, list).flatMap((each, i) => each["name"] === name ? [i] : []);
    return pair === undefined ? [] : itemRemovalEdits(undone, pair, new Set(removedIndexes));
  });
  const current = currentContextOf(map.value) === name
    ? setCurrent(map, existingContext(map.value, undo?.current ?? ""))
    : null;
  const result = applyEdits(undone, current === null ? edits : [...edits, current]);
  requireSame(before, result, name);
  return result;
}

/** Returns the kubeconfig's cluster, context and user entries of that name, omitting any that are missing. */
export function entriesNamed(text: string, name: string): { cluster?: Fields; context?: Fields; user?: Fields } {
  const { value } = parseYamlMap(text);
  return Object.fromEntries(lists.flatMap((list) => {
    const field = list.slice(0, -1);
    const entry = entries(value, list).find((each) => each["name"] === name);
    return entry === undefined ? [] : [[field, asRecord(entry[field])]];
  }));
}

export function isEmptyConfig(text: string): boolean {
  const { value } = parseYamlMap(text);
  return lists.every((list) => entries(value, list).length === 0);
}

const uneditable = "its form does not allow a change that leaves all else as it is";
const emptyUndo: ContextUndoRecord = { pieces: [], currentPiece: null, current: "" };

/** Restores the original text of each inserted fragment that can still be found. */
function undoPieces(map: ParsedYamlMap, { pieces, currentPiece, current }: ContextUndoRecord, name: string): string {
  // Restore the previous current context only if it still exists.
  const canRestoreCurrent = currentContextOf(map.value) === name &&
    (current === "" || existingContext(map.value, current) !== "");
  let { text } = map;
  for (const { now, before } of currentPiece !== null && canRestoreCurrent ? [...pieces, currentPiece] : pieces) {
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

function appendDocument(text: string, added: Fields): Edit {
  const newline = newlineOf(text);
  const before = text === "" || text === "\uFEFF" || text.endsWith("\n") ? "" : newline;
  const insert = before + stringify(added, { lineWidth: 0 }).replaceAll("\n", newline);
  return { at: text.length, remove: 0, insert };
}

/** Inserts the item at the start of its list, because comments after the last item may belong to something else. */
function addItem(map: ParsedYamlMap, key: List, items: unknown): Edit[] {
  const pair = findPair(map, key);
  const { text, root } = map;
  if (pair === undefined || root === null) return [];
  const item = (items as readonly unknown[])[0];
  const list = pair.value;
  if (isAlias(list)) throw new YamlTextError(`its ${key} are an alias`);
  if (isSeq(list)) {
    if (isFlowStyle(list)) {
      const insert = JSON.stringify(item) + (list.items.length === 0 ? "" : ", ");
      return [{ at: sourceRangeOf(list)[0] + 1, remove: 0, insert }];
    }
    const at = itemDashOffset(list, 0);
    const indent = indentAt(text, at);
    return [{ at, remove: 0, insert: block([item], indent, newlineOf(text)) + newlineOf(text) + indent }];
  }
  if (!isScalar(list) || list.value !== null) throw new YamlTextError(`its ${key} are not a list`);
  const at = offsetAfterColon(pair);
  const remove = hasValueText(pair) ? sourceRangeOf(list)[1] - at : 0;
  if (isFlowStyle(root)) return [{ at, remove, insert: ` [${JSON.stringify(item)}]` }];
  const indent = indentAt(text, sourceRangeOf(root)[0]);
  const newline = newlineOf(text);
  return [{ at, remove, insert: newline + indent + block([item], indent, newline) }];
}

function missingKeys(map: ParsedYamlMap, added: Fields): Edit[] {
  const { text, root } = map;
  const missing = [...lists, "current-context"].filter((key) => findPair(map, key) === undefined);
  if (root === null || missing.length === 0) return [];
  const [start] = sourceRangeOf(root);
  if (isFlowStyle(root)) {
    const pairs = missing.map((key) => `${JSON.stringify(key)}: ${JSON.stringify(added[key])}`).join(", ");
    return [{ at: start + 1, remove: 0, insert: pairs + (root.items.length === 0 ? "" : ", ") }];
  }
  const newline = newlineOf(text);
  const indent = indentAt(text, start);
  const fields = Object.fromEntries(missing.map((key) => [key, added[key]]));
  return [{ at: start, remove: 0, insert: block(fields, indent, newline) + newline + indent }];
}

/** Renders block YAML with all lines but the first indented, and no trailing newline. */
function block(value: unknown, indent: string, newline: string): string {
  return stringify(value, { lineWidth: 0, indentSeq: false }).trimEnd().replaceAll("\n", newline + indent);
}

/** Sets `current-context`. The edit includes the key, so that undo can find its text again. */
function setCurrent(map: ParsedYamlMap, name: string): Edit | null {
  const pair = findPair(map, "current-context");
  if (pair === undefined || map.root === null) return null;
  const { text } = map;
  const [at] = sourceRangeOf(pair.key);
  const colon = offsetAfterColon(pair);
  const [from, to] = hasValueText(pair) ? sourceRangeOf(pair.value) : [colon, colon];
  const quoted = isFlowStyle(map.root) || name === "" ? JSON.stringify(name) : name;
  const value = (from === colon ? " " : "") + quoted + (text[to - 1] === "\n" ? newlineOf(text) : "");
  return { at, remove: to - at, insert: text.slice(at, from) + value };
}

/** Returns false for an implicit null, whose position the parser reports after any trailing comment. */
function hasValueText({ value }: Pair): boolean {
  const [from, to] = sourceRangeOf(value);
  return to > from;
}

function entries(config: unknown, list: List): readonly Fields[] {
  const items = asRecord(config)[list];
  return Array.isArray(items) ? items.map(asRecord) : [];
}

export function currentContextOf(config: unknown): string {
  const current = asRecord(config)["current-context"];
  return typeof current === "string" ? current : "";
}

function existingContext(config: unknown, name: string): string {
  return entries(config, "contexts").some((each) => each["name"] === name) ? name : "";
}

/** A final safety check: throws unless the edit left everything but the named context's entries unchanged. */
function requireSame(before: ParsedYamlMap, text: string, name: string): ParsedYamlMap {
  let after: ParsedYamlMap;
  try {
    after = parseYamlMap(text);
  } catch (cause) {
    throw new YamlTextError(uneditable, { cause });
  }
  if (!isDeepStrictEqual(withoutContext(before.value, name), withoutContext(after.value, name))) {
    throw new YamlTextError(uneditable);
  }
  return after;
}

/** Returns the kubeconfig without the named context's entries, with defaults filled in for comparison. */
function withoutContext(config: unknown, name: string): unknown {
  const { "current-context": _, ...rest } = asRecord(config);
  const remainingLists = lists.map((list) => [list, entries(config, list).filter((each) => each["name"] !== name)]);
  return { apiVersion: "v1", kind: "Config", preferences: {}, ...rest, ...Object.fromEntries(remainingLists) };
}
