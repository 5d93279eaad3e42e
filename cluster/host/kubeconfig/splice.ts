import { type Document, isMap, isScalar, isSeq, type Pair, parseAllDocuments, type YAMLMap, type YAMLSeq } from "yaml";
import { errorMessage } from "../../../base/errors.ts";

/** A text replacement. Edits to the same text must not overlap. */
export interface Edit {
  /** Offset in characters. */
  readonly at: number;
  readonly remove: number;
  readonly insert: string;
}

export function applyEdits(text: string, edits: readonly Edit[]): string {
  let result = "";
  let from = 0;
  for (const { at, remove, insert } of edits.toSorted((a, b) => a.at - b.at)) {
    result += text.slice(from, at) + insert;
    from = at + remove;
  }
  return result + text.slice(from);
}

/** Thrown when a YAML file cannot be parsed, or cannot be edited without affecting unrelated content. */
export class YamlTextError extends Error {
  override readonly name = "YamlTextError";
}

/** A parsed YAML mapping with its source text, for edits that preserve formatting. */
export interface ParsedYamlMap {
  readonly text: string;
  /** The parsed value of the text; null if it is empty. */
  readonly value: unknown;
  /** Null if the document is empty. */
  readonly root: YAMLMap | null;
}

/** @throws YamlTextError if the text is invalid YAML, has duplicate keys, or is not a mapping */
export function parseYamlMap(text: string): ParsedYamlMap {
  // Only the first document counts, as for kubectl.
  const [document] = parseAllDocuments(text, { keepSourceTokens: true, version: "1.1" }) as Document[];
  if (document === undefined) return { text, value: null, root: null };
  const [problem] = document.errors;
  if (problem !== undefined) throw new YamlTextError(problem.message.split("\n")[0]?.replace(/:$/, ""));
  const value: unknown = valueOf(document);
  const { contents } = document;
  if (isMap(contents)) return { text, value, root: contents };
  if (value === null) return { text, value, root: null };
  throw new YamlTextError("it is not a mapping");
}

function valueOf(document: Document): unknown {
  try {
    return document.toJS();
  } catch (cause) {
    throw new YamlTextError(errorMessage(cause), { cause });
  }
}

export function findPair({ root }: ParsedYamlMap, key: string): Pair | undefined {
  return root?.items.find((pair) => isScalar(pair.key) && pair.key.value === key);
}

export function isFlowStyle(map: YAMLMap | YAMLSeq): boolean {
  return map.flow === true;
}

export function offsetAfterColon(pair: Pair): number {
  const colon = pair.srcToken?.sep?.find((token) => token.type === "map-value-ind");
  if (colon === undefined) throw new YamlTextError(`${String(pair.key)} has no value`);
  return colon.offset + 1;
}

export function sourceRangeOf(node: unknown): readonly [number, number] {
  const range = (node as { range?: readonly [number, number, number] | null } | null)?.range;
  if (range === undefined || range === null) throw new YamlTextError("its structure has no place in the text");
  return [range[0], range[1]];
}

export function newlineOf(text: string): string {
  return /\r?\n/.exec(text)?.[0] ?? "\n";
}

export function indentAt(text: string, at: number): string {
  return " ".repeat(at - lineStart(text, at));
}

function lineStart(text: string, at: number): number {
  const start = text.lastIndexOf("\n", at - 1) + 1;
  return text.charCodeAt(start) === 0xfeff ? start + 1 : start;
}

/** Returns the offset of the dash before an item of a block-style list. */
export function itemDashOffset(list: YAMLSeq, index: number): number {
  const token = list.srcToken;
  const dash = token?.type === "block-seq"
    ? token.items[index]?.start.find((each) => each.type === "seq-item-ind")
    : undefined;
  if (dash === undefined) throw new YamlTextError("a list has an item without a place in the text");
  return dash.offset;
}

/** Returns edits that remove items from the list in `pair`. A list that becomes empty is written as `[]`. */
export function itemRemovalEdits(text: string, pair: Pair, gone: ReadonlySet<number>): Edit[] {
  const list = pair.value;
  if (!isSeq(list) || gone.size === 0) return [];
  const edits = [...gone].map((index) =>
    isFlowStyle(list) ? withoutFlowItem(list, index) : withoutLines(text, list, index)
  );
  const isEmpty = gone.size === list.items.length && !isFlowStyle(list);
  return isEmpty ? [{ at: offsetAfterColon(pair), remove: 0, insert: " []" }, ...edits] : edits;
}

function withoutLines(text: string, list: YAMLSeq, index: number): Edit {
  const dash = itemDashOffset(list, index);
  const [, end] = sourceRangeOf(list.items[index]);
  const start = lineStart(text, dash);
  const ownLine = text.slice(start, dash).trim() === "";
  const at = ownLine && text[end - 1] === "\n" ? start : dash;
  return { at, remove: end - at, insert: "" };
}

function withoutFlowItem(list: YAMLSeq, index: number): Edit {
  const [start, end] = sourceRangeOf(list.items[index]);
  const next = list.items[index + 1];
  if (next !== undefined) return { at: start, remove: sourceRangeOf(next)[0] - start, insert: "" };
  const before = index === 0 ? undefined : sourceRangeOf(list.items[index - 1])[1];
  return before === undefined
    ? { at: start, remove: end - start, insert: "" }
    : { at: before, remove: end - before, insert: "" };
}
