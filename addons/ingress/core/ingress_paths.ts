import { toLatin1, utf8 } from "../../../base/bytes.ts";
import { decodePath, pathMatch } from "./paths.ts";
import { compileRegex, type ObjectLookup } from "./plan.ts";
import { type PathMatch, UnsupportedError } from "./rule.ts";

/** This module turns the paths of Ingresses into matches for a decoded request path. */

const regexSyntax = /[()[\]*+?|$\\{]/;

export function hasRegexSyntax(path: string): boolean {
  return regexSyntax.test(path);
}

export function literalMatch(type: "exact" | "prefix", path: string): PathMatch {
  return { type, value: decodePath(pathMatch(type, path).value) };
}

/** Matches the paths that start with a match of the expression `path`. @throws UnsupportedError */
export function regexMatch(path: string, lookup: ObjectLookup): PathMatch {
  return { type: "pattern", value: path, pattern: compileRegex(lookup, inBytes(path), "start") };
}

/** PCRE may read these otherwise than the translation does, which is not good enough for a restriction. */
const doubtfulSyntax = /\[\^?\]|\[:[<>]|\\[Qv]|\\x(?![\da-fA-F]{2})/;

/** Matches at least the paths that ingress-nginx gives to the expression `path`. @throws UnsupportedError */
export function restrictedMatch(path: string, lookup: ObjectLookup): PathMatch {
  const [doubtful] = doubtfulSyntax.exec(path.replace(/\\[\\[]/g, "__")) ?? [];
  if (doubtful !== undefined) throw new UnsupportedError(`${doubtful} is not supported in a restricted path`);
  return { type: "pattern", value: path, pattern: compileRegex(lookup, inBytes(path), "nginx", "any") };
}

function inBytes(expression: string): string {
  return toLatin1(utf8(expression)).replace(/%([\da-f]{2})/gi, "\\x$1");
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
