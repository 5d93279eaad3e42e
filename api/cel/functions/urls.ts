/** Kubernetes's CEL functions for URLs. Go keeps a host's case, a default port and `..`, so WHATWG's `URL` does not fit. */
import { utf8 } from "../../../base/bytes.ts";
import { matchesFormat } from "../../string_formats.ts";
import { CelError, UrlValue, type Value } from "../values.ts";
import { instanceArgument, stringArgument } from "./arguments.ts";
import type { Functions } from "./types.ts";

/** Splits the receiver as in appendix B of RFC 3986. */
function partsOf(args: readonly Value[]): Record<"scheme" | "host" | "path" | "query", string> {
  const { text } = instanceArgument(args, 0, UrlValue);
  const [, scheme = "", authority = "", path = "", query = ""] =
    /^(?:([^:/?#]+):)?(?:\/\/([^/?#]*))?([^?#]*)(?:\?([^#]*))?/.exec(text) ?? [];
  const isOpaque = scheme !== "" && !path.startsWith("/");
  return { scheme, host: authority.slice(authority.lastIndexOf("@") + 1), path: isOpaque ? "" : path, query };
}

function escapePathByte(byte: number): string {
  const character = String.fromCharCode(byte);
  return /[\w.~$&+,/:;=@-]/.test(character) ? character : `%${byte.toString(16).toUpperCase().padStart(2, "0")}`;
}

/** Keeps a path that is validly escaped, and otherwise escapes all of it anew. */
function escapedPath(path: string): string {
  if (/^[\w.~$&+,/:;=@!'()*[\]%-]*$/.test(path)) return path;
  return path.replace(
    /%([\da-f]{2})|[^%]+/gi,
    (text, hex?: string) => Array.from(hex ? [parseInt(hex, 16)] : utf8(text), escapePathByte).join(""),
  );
}

/** Skips the pairs that have a semicolon or a bad escape, as Go does. */
function parseQuery(query: string): Map<string, string[]> {
  const pairs = query.split("&").filter((pair) => !/;|%(?![\da-f]{2})/i.test(pair));
  const values = new Map<string, string[]>();
  for (const [key, value] of new URLSearchParams(`?${pairs.join("&")}`)) {
    if (!values.has(key)) values.set(key, []);
    values.get(key)?.push(value);
  }
  return values;
}

export const urlFunctions: Functions = {
  "url": (args) => {
    const text = stringArgument(args, 0);
    if (matchesFormat("uri", text)) return new UrlValue(text.replace(/^[^:/]+:/, (it) => it.toLowerCase()));
    throw new CelError(
      `URL parse error during conversion from string: parse ${JSON.stringify(text)}: invalid URI for request`,
    );
  },
  "isURL": (args) => matchesFormat("uri", stringArgument(args, 0)),
  "_.getScheme": (args) => partsOf(args).scheme,
  "_.getHost": (args) => partsOf(args).host,
  "_.getHostname": (args) => partsOf(args).host.replace(/:\d*$/, "").replace(/^\[|\]$/g, ""),
  "_.getPort": (args) => /:(\d*)$/.exec(partsOf(args).host)?.[1] ?? "",
  "_.getEscapedPath": (args) => escapedPath(partsOf(args).path),
  "_.getQuery": (args) => parseQuery(partsOf(args).query),
};
