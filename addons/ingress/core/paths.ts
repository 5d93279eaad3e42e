import { utf8 } from "../../../base/bytes.ts";
import type { PathChange, PathMatch, PathPattern } from "./rule.ts";

/**
 * Normalizes a path (RFC 3986 6.2.2). The result is both matched and forwarded, so that `/open/%2e%2e/closed` cannot
 * match `/open` here and reach `/closed` on the backend.
 */
export function normalizePath(path: string): string {
  if (!/%|\/\./.test(path)) return path;
  const segments = path.replace(/%[\da-f]{2}/gi, (escape) => {
    const letter = String.fromCharCode(parseInt(escape.slice(1), 16));
    return /[\w.~-]/.test(letter) ? letter : escape.toUpperCase();
  }).split("/").slice(1);
  const outputSegments: string[] = [];
  for (const [at, segment] of segments.entries()) {
    if (segment === "..") outputSegments.pop();
    if (segment !== "." && segment !== "..") outputSegments.push(segment);
    else if (at === segments.length - 1) outputSegments.push("");
  }
  return `/${outputSegments.join("/")}`;
}

/** Returns whether a path has an invalid percent escape, or a `..` that only some servers would treat as traversal. */
export function isAmbiguousPath(path: string): boolean {
  return /[%\\;]/.test(path) && (/%(?![\da-f]{2})/i.test(path) ||
    /(?:\/|\\|%2F|%5C)\.\.(?:$|[/\\;]|%2F|%5C)/.test(normalizePath(path)));
}

/** Decodes the escapes of a normalized path to bytes, and drops the empty and `.` segments that this reveals. */
export function decodePath(path: string): string {
  if (!path.includes("%")) return path;
  return path.replace(/%([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(parseInt(hex, 16)))
    .replace(/\/(?:\.?\/)+/g, "/").replace(/\/\.$/, "/");
}

function percentEscape(byte: number): string {
  return `%${byte.toString(16).toUpperCase().padStart(2, "0")}`;
}

/** Percent-encodes a path from a manifest as it would appear in a request line. */
export function percentEncodePath(text: string): string {
  return text.replace(/[^!-~]+/g, (run) => Array.from(utf8(run), percentEscape).join(""));
}

/** Returns a warning if a path or its expression has a doubled slash, since the path that it is given has none. */
export function doubledSlashWarning(expression: string): string | undefined {
  const outsideClasses = expression.replace(/\\[^/]|\[(?:\\.|[^\\\]])*\]?/gs, "_");
  if (!/\/(?:\\?\/(?![*?]|\{0)|\{[2-9])/.test(outsideClasses)) return undefined;
  return `the doubled slash in "${expression}" never matches, because a request's are merged: write only one`;
}

export function pathMatch(type: "exact" | "prefix", written: string): PathMatch {
  const value = normalizePath(percentEncodePath(written));
  return { type, value: type === "prefix" ? value.replace(/\/$/, "") : value };
}

/** Applies a path rewrite. @param path a path that satisfies `match` */
export function rewritePath(path: string, match: PathMatch, { type, value }: PathChange): string {
  let changed = value;
  if (type === "prefix") changed = value.replace(/\/$/, "") + path.slice(match.value.length);
  if (type === "template") {
    const groups = match.type === "pattern" ? groupsOf(match.pattern, path) : undefined;
    changed = value.replace(/\$([1-9])/g, (_, number: string) => groups?.[Number(number)] ?? "");
  }
  return changed.startsWith("/") ? changed : `/${changed}`;
}

/** Returns a pattern's groups with the client's own escapes, such as `%2F`, unless only the decoded path matches. */
function groupsOf(pattern: PathPattern, path: string): readonly (string | undefined)[] | undefined {
  const encode = (group = "") => group.replace(/[^!$&-;=@-Z_a-z~]/g, (byte) => percentEscape(byte.charCodeAt(0)));
  return pattern.exec(path) ?? pattern.exec(decodePath(path))?.map((group) => encode(group));
}
