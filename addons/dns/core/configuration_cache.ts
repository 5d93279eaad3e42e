import * as limits from "../limits.ts";
import type { Directive } from "./corefile.ts";
import { readChoice, readDuration, readNumber, readZones } from "./directive_values.ts";
import { type Keyword, type Keywords, type Mutable, type Reading, readKeywords } from "./keywords.ts";
import type { CacheLimits, CacheSettings } from "./settings.ts";

type Draft = Mutable<Omit<CacheSettings, "success" | "denial">> & Record<"success" | "denial", Mutable<CacheLimits>>;

/** Reads `CAPACITY [TTL [MINTTL]]`. */
function limitsOption(kind: "success" | "denial"): Keyword<Draft> {
  return {
    maxArgs: 3,
    read(cache, option, reading) {
      const [first = "", second, third] = option.args;
      const capacity = readNumber(first, option);
      if (capacity > limits.maxCachedAnswers) {
        reading.ignore(option.line, first, `at most ${limits.maxCachedAnswers} responses are kept`);
      }
      cache[kind].capacity = Math.min(Math.max(capacity, limits.minCachedAnswers), limits.maxCachedAnswers);
      if (second !== undefined) cache[kind].maxSeconds = readNumber(second, option);
      if (third !== undefined) cache[kind].minSeconds = readNumber(third, option);
    },
  };
}

export const cacheOptions: Keywords<Draft> = {
  success: limitsOption("success"),
  denial: limitsOption("denial"),
  disable: {
    maxArgs: Infinity,
    read(cache, option) {
      const [kind, ...zones] = option.args;
      cache[readChoice(kind, option, ["success", "denial"])].disabled = readZones(zones, option.line, [[]]);
    },
  },
  servfail: { maxArgs: 1, read: (cache, option) => cache.failureSeconds = Math.min(readDuration(option) / 1000, 300) },
  serve_stale: {
    maxArgs: 2,
    read(cache, option, reading) {
      const [duration, mode = "immediate"] = option.args;
      cache.staleSeconds = duration === undefined ? 3600 : readDuration(option) / 1000;
      cache.verifiesStale = mode.toLowerCase() === "verify";
      if (!/^(immediate|verify)$/i.test(mode)) reading.ignore(option.line, mode, "the modes are immediate and verify");
    },
  },
};

/** Parses `cache [TTL] [ZONES...] { OPTIONS }`. */
export function parseCacheDirective(given: Directive, reading: Reading): CacheSettings {
  const { args, line } = given;
  const ttl = /^\d+$/.test(args[0] ?? "") ? readNumber(args[0], given) : null;
  const defaultLimits = (seconds: number) => ({
    capacity: limits.maxCachedAnswers,
    maxSeconds: ttl ?? seconds,
    minSeconds: 5,
    disabled: [],
  });
  return readKeywords(given, cacheOptions, {
    zones: readZones(ttl === null ? args : args.slice(1), line, reading.zones),
    success: defaultLimits(3600),
    denial: defaultLimits(1800),
    failureSeconds: 5,
    staleSeconds: 0,
    verifiesStale: false,
  }, reading);
}
