/** Cuts a list that kubectl printed into the texts of its items, by their indentation. */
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

const layouts: readonly Layout[] = [
  {
    opening: /^items:\r?\n(?=- )/m,
    item: /^- /gm,
    closing: /^(?!- )[^\s#]/m,
    parse: (text) => onlyItemOf(parseYaml(text).value),
  },
  { opening: /^ {4}"items": \[\r?\n(?= {8}\{)/m, item: /^ {8}\{/gm, closing: /^ {4}\]/m, parse: parseJsonItem },
  // A support bundle and jq indent by two spaces.
  { opening: /^ {2}"items": \[\r?\n(?= {4}\{)/m, item: /^ {4}\{/gm, closing: /^ {2}\]/m, parse: parseJsonItem },
];

/** Returns null if the document is not laid out as `kubectl get -o yaml` or `-o json` prints a list. */
export function splitList(document: string): SplitList | null {
  for (const { opening, item, closing, parse } of layouts) {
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
