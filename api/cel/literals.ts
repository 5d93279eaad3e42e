/** Rewrites literals that the third-party parser rejects or misparses into forms that it supports. */
import { utf8 } from "../../base/bytes.ts";
import { token } from "./messages.ts";

/** A placeholder item or key that marks the next one as optional: `[?a]` becomes `[__optional__,a]`. */
export const optionalMark = "__optional__";

export function rewriteLiterals(text: string): string {
  /** For each open bracket, the text that replaces a `?` at the beginning of an item. */
  const marks: string[] = [];
  let before = "";
  return text.replace(token, (piece) => {
    if (/^\s|^\/\//.test(piece)) return piece;
    const previous = before;
    before = piece;
    const followsValue = previous !== "in" && /[\w)\]}'"`]/.test(previous.slice(-1));
    if (piece === "[") marks.push(followsValue ? "?" : `${optionalMark},`);
    else if (piece === "{") marks.push(`${optionalMark}:0,`);
    else if (piece === "(") marks.push("?");
    else if (")]}".includes(piece)) marks.pop();
    else if (piece === "?" && /^[[{,]$/.test(previous)) return marks.at(-1) ?? piece;
    return /^br?['"]/i.test(piece) ? escapedBytes(piece) : piece;
  });
}

/** Hex-escapes a bytes literal, since the parser truncates non-ASCII characters and has no raw bytes literals. */
function escapedBytes(literal: string): string {
  const escape = (text: string) => utf8(text).toHex().replace(/../g, "\\x$&");
  return /^br/i.test(literal)
    ? `b${literal.slice(2).replace(/[\\\P{ASCII}]+/gu, escape)}`
    : literal.replace(/\P{ASCII}+/gu, escape);
}
