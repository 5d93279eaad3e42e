/**
 * Kubernetes's YAML parser ignores indentation inside brackets and quotes, so manifests often close a list in the
 * column of its key. YAML 1.2 forbids that. This module adds the missing spaces, which changes no value or line number.
 */
import { codecLimits } from "./limits.ts";

const quoted = String.raw`"[^"\\]*(?:\\[^][^"\\]*)*"|'[^']*(?:''[^']*)*'`;
const properties = String.raw`(?:[&!]\S*[ \t]+){0,2}`;
/** Matches a line's indentation, its list dashes, and its key. */
const lineHead = new RegExp(
  String
    .raw`( *)((?:[-?:][ \t]+)*)(${properties}(?:"[^"\n]*"|'[^'\n]*'|[^\s"'[{#&!][^\n#]*?):(?=\s)[ \t]*)?${properties}`,
  "y",
);
const flowToken = new RegExp(
  String.raw`${quoted}|#.*|[[\]{},:]|\s+|[&!][^\s[\]{},]*|(?:[^[\]{},:#]|:(?!\s)|(?<!\s)#)+`,
  "y",
);

/** Returns the text with every line inside brackets or quotes indented further than its parent. */
export function indentFlowNodes(text: string): string {
  const parts: string[] = [];
  let at = 0;
  let parentColumn = -1;
  let addedSpaces = 0;
  let isInScalar = false;
  while (at < text.length) {
    lineHead.lastIndex = at;
    const [head = "", indent = "", dashes = "", key] = lineHead.exec(text) ?? [];
    let end = at + head.length;
    const first = text[end] ?? "\n";
    const isBlank = head === indent && first === "\n";
    // A block scalar, or a plain one of several lines, lasts while its lines are indented further than its parent.
    isInScalar &&= isBlank || indent.length > parentColumn;
    if (!isInScalar) {
      if (key !== undefined) parentColumn = indent.length + dashes.length;
      else if (dashes !== "") parentColumn = indent.length + dashes.trimEnd().length - 1;
      if (/["'[{]/.test(first)) end = endOfFlowNode(text, end);
      else isInScalar = !/[#\n]/.test(first) && !/^(---|[&!]\S*)\s*(#|$)/.test(text.slice(end, lineEnd(text, end)));
    }
    const lines = text.slice(at, end).split("\n");
    addedSpaces += (lines.length - 1) * (parentColumn + 1);
    if (addedSpaces > codecLimits.yamlAddedCharactersMax) return text;
    at = lineEnd(text, end);
    parts.push(lines.join(`\n${" ".repeat(lines.length > 1 ? parentColumn + 1 : 0)}`), text.slice(end, at));
  }
  return parts.join("");
}

function lineEnd(text: string, from: number): number {
  return text.indexOf("\n", from) + 1 || text.length;
}

function endOfFlowNode(text: string, start: number): number {
  let depth = 0;
  flowToken.lastIndex = start;
  for (let token = flowToken.exec(text); token !== null; token = flowToken.exec(text)) {
    if (token[0] === "[" || token[0] === "{") depth++;
    if (token[0] === "]" || token[0] === "}") depth--;
    if (depth <= 0) return flowToken.lastIndex;
  }
  return text.length;
}
