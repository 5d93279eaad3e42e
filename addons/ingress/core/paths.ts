import { utf8 } from "../../../base/bytes.ts";
import type { PathChange, PathMatch } from "./rule.ts";

/**
 * The one spelling of a path (RFC 3986 6.2.2), which is matched and sent on: `/open/%2e%2e/closed` must not be `/open` to
 * us and `/closed` to the backend.
 */
export function normalPath(path: string): string {
  if (!/%|\/\./.test(path)) return path;
  const segments = path.replace(/%[\da-f]{2}/gi, (escape) => {
    const letter = String.fromCharCode(parseInt(escape.slice(1), 16));
    return /[\w.~-]/.test(letter) ? letter : escape.toUpperCase();
  }).split("/").slice(1);
  const kept: string[] = [];
  for (const [at, segment] of segments.entries()) {
    if (segment === "..") kept.pop();
    if (segment !== "." && segment !== "..") kept.push(segment);
    else if (at === segments.length - 1) kept.push("");
  }
  return `/${kept.join("/")}`;
}

/** Servers disagree on whether it leads upwards, or it has a percent sign that escapes nothing. */
export function isAmbiguous(path: string): boolean {
  return /[%\\;]/.test(path) && (/%(?![\da-f]{2})/i.test(path) ||
    /(?:\/|\\|%2F|%5C)\.\.(?:$|[/\\;]|%2F|%5C)/.test(normalPath(path)));
}

/** Percent-encodes a manifest's path as a request line would have it. */
export function escaped(text: string): string {
  const hex = (byte: number) => `%${byte.toString(16).toUpperCase().padStart(2, "0")}`;
  return text.replace(/[^!-~]+/g, (run) => Array.from(utf8(run), hex).join(""));
}

export function pathMatch(type: "exact" | "prefix", written: string): PathMatch {
  const value = normalPath(escaped(written));
  return { type, value: type === "prefix" ? value.replace(/\/$/, "") : value };
}

/** @param path one that `match` has matched */
export function changedPath(path: string, match: PathMatch, { type, value }: PathChange): string {
  let changed = value;
  if (type === "prefix") changed = value.replace(/\/$/, "") + path.slice(match.value.length);
  if (type === "template") {
    const groups = match.type === "pattern" ? match.pattern.exec(path) : null;
    changed = value.replace(/\$([1-9])/g, (_, number: string) => groups?.[Number(number)] ?? "");
  }
  return changed.startsWith("/") ? changed : `/${changed}`;
}
