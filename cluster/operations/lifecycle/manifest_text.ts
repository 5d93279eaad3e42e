import { parseYaml, YamlSyntaxError } from "../../../api/codec/yaml.ts";
import { isRecord } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { cleanPastedYaml } from "../../../base/values/mod.ts";
import { splitList } from "./list_text.ts";
import { TextFileError } from "../../../base/text_file.ts";
import { usageError } from "../../system/portable.ts";
import type { ManifestObject } from "../../model/mod.ts";

export interface ParsedManifest {
  readonly object: KubeObject;
  /** The object's first line, counted from 1. An item of a list in YAML's flow style has the list's line. */
  readonly line: number;
}

/** It is called with the kind of a document that is a list, such as `PodList`, before the list's items are yielded. */
export type ListObserver = (kind: string, list: KubeObject) => void;

/** Parses YAML or JSON documents, flattening lists. @throws TypeError or YamlSyntaxError, with the line number */
export function parseManifestText(text: string): KubeObject[] {
  return [...parseManifests(text)].map(({ object }) => object);
}

/** Like {@linkcode parseManifestText}, but yields each object with its line as soon as it is parsed. */
export function* parseManifests(text: string, onList: ListObserver = () => {}): Generator<ParsedManifest> {
  let yielded = 0;
  try {
    for (const each of objectsAsWritten(text, onList)) {
      yield each;
      yielded++;
    }
  } catch (error) {
    if (!(error instanceof YamlSyntaxError)) throw error;
    const cleaned = cleanPastedYaml(text);
    if (cleaned === text) throw error;
    yield* objectsAsWritten(cleaned, onList).drop(yielded);
  }
}

function* objectsAsWritten(text: string, onList: ListObserver): Generator<ParsedManifest> {
  let lineBefore = 0;
  for (const part of text.split(/^---(?=\s|$).*$/m).flatMap(splitAppended)) {
    yield* objectsOfDocument(part, lineBefore, onList);
    lineBefore += lineBreaksIn(part);
  }
}

/** Splits the outputs of kubectl that follow each other without `---`, as in `cluster-info dump` or after `>>`. */
function splitAppended(text: string): string[] {
  if (/^\s*\{/.test(text)) return text.split(/^(?=\{)(?<=\}\s*)/m);
  const lists = [...text.matchAll(/^(apiVersion: \S+\r?\n)?items:/gm)];
  const starts = [0, ...lists.slice(1).filter(([, header]) => header !== undefined).map(({ index }) => index)];
  return starts.map((start, i) => text.slice(start, starts[i + 1]));
}

/** The parser's events take twenty times the memory of their text, so a cluster's dump is parsed item by item. */
function* objectsOfDocument(document: string, lineBefore: number, onList: ListObserver): Generator<ParsedManifest> {
  const list = splitList(document);
  let yielded = 0;
  let isObserved = false;
  if (list !== null) {
    let line = lineBefore + lineBreaksIn(list.before) + 1;
    try {
      const header = parseYaml(list.withoutItems).value;
      if (isList(header)) {
        onList(header.kind ?? "", header);
        isObserved = true;
        for (const item of list.items) {
          for (const each of flattenLists(withKindOfList(item.parse(), header), line)) {
            yield each;
            yielded++;
          }
          line += lineBreaksIn(item.text);
        }
        return;
      }
    } catch (error) {
      // An item may use an anchor of another, and only the whole document has the right line for a real error.
      if (!(error instanceof YamlSyntaxError)) throw error;
    }
  }
  const value = parseAt(document, lineBefore);
  if (!isObserved && isList(value)) onList(value.kind ?? "", value);
  if (value !== undefined && value !== null) yield* flattenLists(value, lineBefore + firstLine(document)).drop(yielded);
}

function parseAt(part: string, lineBefore: number): unknown {
  try {
    return parseYaml(part).value;
  } catch (cause) {
    if (!(cause instanceof YamlSyntaxError)) throw cause;
    const message = cause.message.replace(/\bline (\d+)/, (_, line) => `line ${Number(line) + lineBefore}`);
    throw new YamlSyntaxError(withoutValues(message));
  }
}

/** A password without quotes may be read as the name of an anchor or a tag, which the parser's message repeats. */
function withoutValues(message: string): string {
  return message.replace(/unknown anchor .*/s, "unknown anchor referenced; a value that begins with * needs quotes")
    .replace(/(?<=line \d+: ).*\btag (name|handle|suffix)\b.*/s, "invalid tag; a value that begins with ! needs quotes")
    .replace(/cannot decode .* as a /s, "cannot decode the value as a ");
}

function lineBreaksIn(text: string): number {
  let count = 0;
  for (let at = text.indexOf("\n"); at >= 0; at = text.indexOf("\n", at + 1)) count++;
  return count;
}

/** Returns the number, from 1, of the first line that is neither blank nor a comment. */
function firstLine(part: string): number {
  return lineBreaksIn(part.slice(0, Math.max(0, part.search(/^[^\S\n]*[^\s#]/m)))) + 1;
}

function* flattenLists(value: unknown, line: number): Generator<ParsedManifest> {
  if (isRecord(value) && "apiVersion" in value && "items" in value && !("kind" in value)) {
    // kubectl prints a list's kind after its items.
    throw new TypeError(`line ${line}: the list has no kind, so the file may be cut off`);
  }
  if (!isObject(value)) {
    throw new TypeError(`line ${line}: not a Kubernetes object: ${whyNoObject(value)}`);
  }
  if (!isList(value)) yield { object: value, line };
  else for (const item of value.items ?? []) yield* flattenLists(withKindOfList(item, value), line);
}

/** This names at most the top-level keys, because the values may be passwords and the message reaches CI logs. */
function whyNoObject(value: unknown): string {
  if (!isRecord(value)) return `it is ${Array.isArray(value) ? "a list" : "a single value"}, and not a mapping`;
  const missing = ["apiVersion", "kind"].filter((key) => typeof value[key] !== "string");
  const keys = Object.keys(value).filter((key) => /^[A-Za-z][\w.-]{0,39}$/.test(key));
  const shown = keys.length === 0 ? "" : ` (its keys: ${keys.slice(0, 6).join(", ")}${keys.length > 6 ? ", ..." : ""})`;
  const lack = `it has no ${missing.join(" and no ")}${shown}`;
  if (missing.length === 1) return lack;
  if ("Items" in value || "items" in value && "metadata" in value) {
    return `${lack}. It looks like a dump of an old kubectl, whose lists have no kind: make it again with a newer one`;
  }
  return "metadata" in value || "spec" in value
    ? lack
    : `${lack}. If these are a chart's values, give them to --values`;
}

/** The items of a list that the API returns, such as a PodList, do not repeat their kind. */
function withKindOfList(item: unknown, { apiVersion, kind = "" }: KubeObject): unknown {
  return kind === "List" || !isRecord(item) ? item : { apiVersion, kind: kind.slice(0, -"List".length), ...item };
}

function isList(value: unknown): value is KubeObject & { items: unknown[] | null } {
  return isObject(value) && value.kind?.endsWith("List") === true && "items" in value &&
    (Array.isArray(value.items) || value.items === null);
}

function isObject(value: unknown): value is KubeObject {
  return typeof value === "object" && value !== null && "apiVersion" in value && "kind" in value &&
    typeof value.kind === "string" && typeof value.apiVersion === "string";
}

/** Yields each object as soon as it is parsed, so that a large file's objects need not all be kept. @throws CliError */
export function* objectsIn(file: string, read: () => string, onList?: ListObserver): Generator<ManifestObject> {
  try {
    for (const { object, line } of parseManifests(read(), onList)) yield { object, file, line };
  } catch (cause) {
    const isInputError = cause instanceof TextFileError || cause instanceof YamlSyntaxError ||
      cause instanceof TypeError;
    if (!isInputError) throw cause;
    throw usageError(`Cannot use ${file}, ${cause.message}`, { cause });
  }
}
