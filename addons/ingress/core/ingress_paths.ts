import { toLatin1, utf8 } from "../../../base/bytes.ts";
import { decodePath, pathMatch } from "./paths.ts";
import { compileRegex, type ObjectLookup } from "./plan.ts";
import type { LetterCase } from "./regex_syntax.ts";
import type { PathMatch } from "./rule.ts";

/** This module turns the paths of Ingresses into matches for a decoded request path. */

const regexSyntax = /[()[\]*+?|$\\{]/;

export function hasRegexSyntax(path: string): boolean {
  return regexSyntax.test(path);
}

export function literalMatch(type: "exact" | "prefix", path: string): PathMatch {
  return { type, value: decodePath(pathMatch(type, path).value) };
}

/** Matches the paths that start with a match of the expression `path`. @throws UnsupportedError */
export function regexMatch(path: string, lookup: ObjectLookup, letterCase: LetterCase): PathMatch {
  const expression = toLatin1(utf8(path)).replace(/%([\da-f]{2})/gi, "\\x$1");
  const pattern = compileRegex(lookup, expression, "start", letterCase);
  return { type: "pattern", value: path, pattern };
}

/** Returns an expression for literal text with which every match of the possibly invalid `expression` starts. */
export function literalStartOf(expression: string): string {
  let depth = 0;
  for (const [token] of expression.matchAll(/\\.|\[(?:\\.|[^\\\]])*\]?|[()|]/g)) {
    if (token === "(") depth++;
    if (token === ")") depth--;
    if (token === "|" && depth <= 0) return "/";
  }
  return /^(?:[\w/-](?![?*{]))+/.exec(expression)?.[0] ?? "/";
}
