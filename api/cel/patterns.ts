/**
 * Matches untrusted regular expressions with RE2, which runs in linear time. JavaScript's backtracking engine would let
 * one pattern hang the server. RE2 also has Go's syntax, so it accepts the same patterns as upstream.
 */
import { errorMessage } from "../../base/errors.ts";

export type Matcher = (text: string) => boolean;

export interface RegexEngine {
  /** @throws PatternError */
  compile(pattern: string): Matcher;
  /** Returns the matches in order: at most `max`, or all if that is negative. @throws PatternError */
  findAll(pattern: string, text: string, max: number): string[];
}

/** An invalid pattern. The message matches Go's: `error parsing regexp: missing closing ): ...`. */
export class PatternError extends Error {
  override readonly name = "PatternError";
}

/** Limits of the compiled pattern cache. CRDs repeat a few patterns (durations, quantities) hundreds of times. */
const cacheLimits = { count: 512, length: 1_024 };

// deno-lint-ignore sauropod/no-module-state -- a browser takes real time for each import(), while virtual time runs on
let library: Promise<typeof import("re2js")> | undefined;

/** Loads the regex engine lazily and returns it with a cache of compiled patterns. */
export async function loadRegexEngine(): Promise<RegexEngine> {
  const { RE2JS } = await (library ??= import("re2js"));
  const cache = new Map<string, ReturnType<typeof RE2JS.compile>>();
  const compiled = (pattern: string) => {
    let it = cache.get(pattern);
    if (it !== undefined) return it;
    try {
      it = RE2JS.compile(pattern);
    } catch (error) {
      throw new PatternError(errorMessage(error), { cause: error });
    }
    if (pattern.length > cacheLimits.length) return it;
    if (cache.size >= cacheLimits.count) cache.delete(cache.keys().next().value ?? "");
    cache.set(pattern, it);
    return it;
  };
  return {
    compile(pattern) {
      const it = compiled(pattern);
      return (text) => it.matcher(text).find();
    },
    findAll(pattern, text, max) {
      const found: string[] = [];
      const matcher = compiled(pattern).matcher(text);
      while ((max < 0 || found.length < max) && matcher.find()) found.push(matcher.group() ?? "");
      return found;
    },
  };
}
