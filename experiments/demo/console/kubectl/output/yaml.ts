/**
 * Lays YAML out as kubectl does. The library of api/codec/yaml.ts has no options for Go's choice of quotes and folding of
 * long lines, on which the results of `grep` and `sed` depend.
 */
import { encodeYaml } from "../../../../../api/codec/yaml.ts";
import { isRecord } from "../../../../../api/json_value.ts";

/** A line is folded at the first space after this column. */
const foldColumn = 80;
const unprintable = /[^\n\x20-\x7e\xa0-\u2027\u202a-\ud7ff\ue000-\ufefe\uff00-\ufffd]/gu;
const needsQuotes = /^([ #,[\]{}&*!|>'"%@`]|[-?:]( |$)|---|\.\.\.)|: | #|[: ]$/;

export function yamlText(value: unknown): string {
  return `${nodeText(value, 0, 0)}\n`;
}

/** @param indent the indentation of further lines @param column where the first line starts */
function nodeText(value: unknown, indent: number, column: number): string {
  if (typeof value === "string") return stringText(value, Math.max(2, indent), column);
  if (Array.isArray(value)) {
    return value.map((each) => `- ${nodeText(each, indent + 2, indent + 2)}`).join(lineBreak(indent)) || "[]";
  }
  if (!isRecord(value)) return String(value);
  return Object.keys(value).sort(compareKeys).map((name) => {
    const key = name.includes("\n") ? doubleQuoted(name) : stringText(name, 0, -Infinity);
    const each = value[name];
    const isBlock = typeof each === "object" && each !== null && Object.keys(each).length > 0;
    const inner = Array.isArray(each) ? indent : indent + 2;
    return `${key}:${isBlock ? lineBreak(inner) : " "}${nodeText(each, inner, indent + key.length + 2)}`;
  }).join(lineBreak(indent)) || "{}";
}

function lineBreak(indent: number): string {
  return `\n${" ".repeat(indent)}`;
}

/** Punctuation comes before numbers, which are ordered by value, and those before letters. */
function compareKeys(a: string, b: string): number {
  const rank = (key: string) =>
    key.replace(
      /(\d+)|(\p{L})|./gu,
      (all, digits, letter) => digits ? `1${all.padStart(20, "0")}` : `${letter ? 2 : 0}${all}`,
    );
  return rank(a) < rank(b) ? -1 : 1;
}

function stringText(text: string, indent: number, column: number): string {
  const hasLines = text.includes("\n");
  const isPlain = !hasLines && !needsQuotes.test(text);
  // The library knows which plain words would be read as numbers, times, booleans or null.
  const isAmbiguous = isPlain && /^[-+.\d~<]|^\w{0,5}$/.test(text) && encodeYaml(text).startsWith('"');
  if (isAmbiguous || text.search(unprintable) >= 0 || hasLines && / (\n|$)/.test(text)) {
    return folded(doubleQuoted(text), indent, column);
  }
  if (!hasLines) return folded(isPlain ? text : `'${text.replaceAll("'", "''")}'`, indent, column);
  const chomping = !text.endsWith("\n") ? "-" : /(^|\n)\n$/.test(text) ? "+" : "";
  const lines = text.replace(/\n$/, "").split("\n").map((line) => lineBreak(line === "" ? 0 : indent) + line);
  return `|${/^[ \n]/.test(text) ? 2 : ""}${chomping}${lines.join("")}`;
}

function doubleQuoted(text: string): string {
  return JSON.stringify(text).replace(unprintable, (each) => {
    const code = (each.codePointAt(0) ?? 0).toString(16).toUpperCase();
    return code.length > 4 ? `\\U${code.padStart(8, "0")}` : `\\u${code.padStart(4, "0")}`;
  });
}

function folded(text: string, indent: number, column: number): string {
  const margin = /^["']/.test(text) ? 1 : 0;
  let lineStart = -column;
  return text.replace(/ +/g, (spaces, at: number) => {
    const isInside = at > margin && at < text.length - 1 - margin;
    if (!isInside || at - lineStart <= foldColumn || spaces.length > 1 && !text.startsWith('"')) return spaces;
    const escape = spaces.length > 1 ? "\\" : "";
    lineStart = at + 1 - indent - escape.length;
    return lineBreak(indent) + escape + spaces.slice(1);
  });
}
