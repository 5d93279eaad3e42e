import { toLatin1, utf8 } from "../../../base/bytes.ts";
import { decodePath, pathMatch } from "./paths.ts";
import { compileRegex, type ObjectLookup } from "./plan.ts";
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
export function regexMatch(path: string, lookup: ObjectLookup, letterCase: "exact" | "any"): PathMatch {
  const expression = toLatin1(utf8(path)).replace(/%([\da-f]{2})/gi, "\\x$1");
  const pattern = compileRegex(lookup, letterCase === "any" ? inAnyCase(expression) : expression, "start");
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

/** Spells out both cases of each letter, because V8's linear-time engine lacks the flag `i`. */
function inAnyCase(expression: string): string {
  const bothCases = (text: string) => text.toLowerCase() + text.toUpperCase();
  return expression.replace(/\\x..|\\.|\(\?<\w+>|\[(?:\\.|[^\\\]])*\]?|[a-z]/gi, (token) => {
    if (token.length === 1 && token !== "[") return `[${bothCases(token)}]`;
    if (token[0] !== "[") return token;
    return token.replace(/\\x..|\\.|[a-z]-[a-z]|[a-z](?!-[^\]])/gi, (it) => it[0] === "\\" ? it : it + bothCases(it));
  });
}
