import { fromLatin1 } from "../../../base/bytes.ts";
import { type RequestHead, requestHeader } from "./message.ts";
import type { Match, PathPattern, Rule, ValueMatcher } from "./rule.ts";

/** A leading byte order mark is part of a value, so this decoder keeps it. */
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

/**
 * Matches requests against one host's rules in Gateway API precedence, which also suits Ingresses: exact path, then
 * rank; then method, header count, query parameter count; then input order.
 */
export class RuleTable {
  /** Rules that are shadowed by another object's rule with the same match. */
  readonly hidden: { readonly rule: Rule; readonly by: Rule }[] = [];
  readonly #exact = new Map<string, Rule[]>();
  readonly #prefixes = new Map<string, Rule[]>();
  readonly #patterns: (readonly [PathPattern, Rule])[] = [];
  #defaultRule: Rule | undefined;
  #longestPrefix = 0;

  constructor(rules: readonly Rule[]) {
    for (const rule of this.#withoutHidden(rules).sort((a, b) => precedence(a.match, b.match))) {
      const { path } = rule.match;
      if (path.type === "pattern") this.#patterns.push([path.pattern, rule]);
      else if (path.type === "rest") this.#defaultRule = rule;
      else (path.type === "exact" ? this.#exact : this.#prefixes).getOrInsert(path.value, []).push(rule);
      if (path.type === "prefix") this.#longestPrefix = Math.max(this.#longestPrefix, path.value.length);
    }
  }

  #withoutHidden(rules: readonly Rule[]): Rule[] {
    const first = new Map<string, Rule>();
    for (const rule of rules) {
      const { path, rank, method, headers, query } = rule.match;
      // An expression that stands in for an unreadable one may equal a catch-all, and differs from it by its rank.
      const place = path.type === "pattern" ? [path.pattern.source, rank] : path.value;
      const key = JSON.stringify([path.type, place, method, headers.map(String).sort(), query.map(String).sort()]);
      const by = first.getOrInsert(key, rule);
      if (by.source !== rule.source) this.hidden.push({ rule, by });
    }
    return [...first.values()];
  }

  /** @param query the query string including "?", or "" */
  find(head: RequestHead, path: string, query: string): Rule | undefined {
    let parameters: Map<string, string> | undefined;
    const matchesRequest = ({ match }: Rule) =>
      (match.method === undefined || match.method === head.method) &&
      match.headers.every((test) => matchesValue(test, requestHeader(head, test[0]))) &&
      match.query.every((test) => matchesValue(test, (parameters ??= readQuery(query)).get(test[0])));
    const exact = this.#exact.get(path)?.find(matchesRequest);
    if (exact !== undefined) return exact;
    let found: Rule | undefined;
    let end = path.length <= this.#longestPrefix ? path.length : path.lastIndexOf("/", this.#longestPrefix);
    for (; found === undefined && end >= 0; end = end === 0 ? -1 : path.lastIndexOf("/", end - 1)) {
      found = this.#prefixes.get(path.slice(0, end))?.find(matchesRequest);
    }
    for (const [pattern, rule] of this.#patterns) {
      if (found !== undefined && precedence(found.match, rule.match) < 0) break;
      if (pattern.exec(path) !== null && matchesRequest(rule)) return rule;
    }
    return found ?? this.#defaultRule;
  }
}

function precedence(a: Match, b: Match): number {
  return b.rank - a.rank || Number(b.method !== undefined) - Number(a.method !== undefined) ||
    b.headers.length - a.headers.length || b.query.length - a.query.length;
}

function matchesValue([, wanted]: ValueMatcher, value: string | undefined): boolean {
  if (value === undefined || typeof wanted === "string") return wanted === value;
  // The value consists of bytes, and an expression of characters.
  return wanted.test(/[\x80-\xff]/.test(value) ? decoder.decode(fromLatin1(value)) : value);
}

/** Returns the first value of each query parameter, percent-decoded to bytes. */
function readQuery(query: string): Map<string, string> {
  const decoded = (text: string) =>
    text.replaceAll("+", " ").replace(/%([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(parseInt(hex, 16)));
  const found = new Map<string, string>();
  for (const pair of query.slice(1).split("&")) {
    const [name = "", ...value] = pair.split("=");
    found.getOrInsert(decoded(name), decoded(value.join("=")));
  }
  return found;
}
