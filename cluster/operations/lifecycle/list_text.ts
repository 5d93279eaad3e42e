/** Cuts a list into the texts of its items, by their indentation. */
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

interface Layout {
  /** Matches the line before the first item. */
  readonly opening: RegExp;
  /** Matches the start of each item. */
  readonly item: RegExp;
  /** Matches the start of the first line after the items. */
  readonly closing: RegExp;
  readonly parse: (text: string) => unknown;
}

/** Returns the layouts of YAML and of JSON with the document's own indentation. */
function layoutsOf(document: string): Layout[] {
  if (!document.includes("items")) return [];
  const dash = `${/^items:\r?\n( {0,8})- /m.exec(document)?.[1] ?? ""}- `;
  const indent = /^\{\r?\n([ \t]{1,8})"/m.exec(document)?.[1] ?? "    ";
  return [{
    opening: new RegExp(`^items:\\r?\\n(?=${dash})`, "m"),
    item: new RegExp(`^${dash}`, "gm"),
    closing: new RegExp(`^(?!${dash})[^\\s#]`, "m"),
    parse: (text) => onlyItemOf(parseYaml(text).value),
  }, {
    opening: new RegExp(`^${indent}"items": \\[\\r?\\n(?=${indent}${indent}\\{)`, "m"),
    item: new RegExp(`^${indent}${indent}\\{`, "gm"),
    closing: new RegExp(`^${indent}\\]`, "m"),
    parse: parseJsonItem,
  }];
}

/** Returns null if the document is no list in block YAML or in indented JSON. */
export function splitList(document: string): SplitList | null {
  for (const { opening, item, closing, parse } of layoutsOf(document)) {
    const found = opening.exec(document);
    if (found === null) continue;
    const before = document.slice(0, found.index + found[0].length);
    const rest = document.slice(before.length);
    const body = rest.slice(0, closing.exec(rest)?.index);
    const starts = Array.from(body.matchAll(item), ({ index }) => index);
    const texts = starts.map((start, i) => body.slice(start, starts[i + 1]));
    return {
      before,
      items: texts.map((text) => ({ text, parse: () => parse(text) })),
      withoutItems: before + rest.slice(body.length),
    };
  }
  return null;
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
