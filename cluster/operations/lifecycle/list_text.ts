/** Cuts a list into the texts of its items, without parsing it. */
import { JsonSyntaxError, parseJson } from "../../../api/codec/json.ts";
import { parseYaml, YamlSyntaxError } from "../../../api/codec/yaml.ts";
import { items } from "../../../api/json_value.ts";

export interface ListItem {
  readonly text: string;
  /** @throws YamlSyntaxError if the text is not an item by itself */
  parse(): unknown;
}

export interface SplitList {
  /** The text before the first item. */
  readonly before: string;
  readonly items: readonly ListItem[];
  /** The document with an empty list of items. */
  readonly withoutItems: string;
}

/** Returns null if the document is no list in block YAML or in JSON. */
export function splitList(document: string): SplitList | null {
  if (!document.includes("items")) return null;
  const isJson = /^\s*\{\s*"/.test(document);
  const bounds = isJson ? jsonBoundsOf(document) : yamlBoundsOf(document);
  if (bounds.length < 2) return null;
  const parse = isJson ? parseJsonItem : (text: string) => onlyItemOf(parseYaml(text).value);
  const before = document.slice(0, bounds[0]);
  const texts = bounds.slice(1).map((end, i) => document.slice(bounds[i], end));
  return {
    before,
    items: texts.map((text) => ({ text, parse: () => parse(text) })),
    withoutItems: before + document.slice(bounds.at(-1)),
  };
}

/** Returns where each item begins, and then where the last one ends. It goes by the document's own indentation. */
function yamlBoundsOf(document: string): number[] {
  const found = /^items:\r?\n(?=( {0,8}- ))/m.exec(document);
  if (found === null) return [];
  const [opening, dash] = found;
  const start = found.index + opening.length;
  const rest = document.slice(start);
  const body = rest.slice(0, new RegExp(`^(?!${dash})[^\\s#]`, "m").exec(rest)?.index);
  return [
    ...Array.from(body.matchAll(new RegExp(`^${dash}`, "gm")), ({ index }) => start + index),
    start + body.length,
  ];
}

/** Returns the same by the brackets, since the API and `jq -c` print a list on one line. */
function jsonBoundsOf(document: string): number[] {
  const opening = /"items"\s*:\s*\[\s*\{/y;
  const bounds: number[] = [];
  let isInItems = false;
  for (let at = 0, depth = 0; at < document.length; at++) {
    const mark = document[at];
    if (mark === '"') {
      opening.lastIndex = at;
      isInItems ||= depth === 1 && opening.test(document);
      for (at++; at < document.length && document[at] !== '"'; at++) if (document[at] === "\\") at++;
    } else if (mark === "{" || mark === "[") {
      if (depth++ === 2 && isInItems) bounds.push(at);
    } else if ((mark === "}" || mark === "]") && --depth === 1 && isInItems) return [...bounds, at];
  }
  return [];
}

function onlyItemOf(list: unknown): unknown {
  if (items(list).length !== 1) throw new YamlSyntaxError("the text is not one item");
  return items(list)[0];
}

function parseJsonItem(text: string): unknown {
  try {
    return parseJson(text.trimEnd().replace(/,$/, "")).value;
  } catch (cause) {
    throw cause instanceof JsonSyntaxError ? new YamlSyntaxError(cause.message, { cause }) : cause;
  }
}
