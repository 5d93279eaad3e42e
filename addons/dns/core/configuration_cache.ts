import * as limits from "../limits.ts";
import { CorefileError, type Directive } from "./corefile.ts";
import { readDuration, readNumber, readZones } from "./directive_values.ts";
import type { Name } from "./names.ts";
import type { CacheSettings } from "./settings.ts";

const maxSeconds = 86_400;

export function parseCacheDirective({ args, block, line, name }: Directive, own: readonly Name[]): CacheSettings {
  const ttl = /^\d+$/.test(args[0] ?? "") ? readNumber(args[0], { args, block, line, name }, maxSeconds) : null;
  const zones = readZones(ttl === null ? args : args.slice(1), line, own);
  const defaultLimits = (seconds: number) => ({
    capacity: limits.maxCachedAnswers,
    maxSeconds: ttl ?? seconds,
    minSeconds: 0,
    disabled: [] as readonly Name[],
  });
  const cache = {
    zones,
    success: defaultLimits(3600),
    denial: defaultLimits(1800),
    failureSeconds: 5,
    staleSeconds: 0,
  };
  for (const option of block) {
    const [first, second, third] = option.args;
    if (option.name === "success" || option.name === "denial") {
      const target = cache[option.name];
      target.capacity = Math.min(readNumber(first, option, 1_000_000_000), limits.maxCachedAnswers);
      if (second !== undefined) target.maxSeconds = readNumber(second, option, maxSeconds);
      if (third !== undefined) target.minSeconds = readNumber(third, option, maxSeconds);
    } else if (option.name === "disable") {
      if (first !== "success" && first !== "denial") {
        throw new CorefileError(option.line, `disable success or denial, not "${first ?? ""}"`);
      }
      cache[first].disabled = readZones(option.args.slice(1), option.line, zones);
    } else if (option.name === "servfail") cache.failureSeconds = Math.min(readDuration(option) / 1000, 300);
    else if (option.name === "serve_stale") {
      cache.staleSeconds = first === undefined ? 3600 : readDuration({ ...option, args: [first] }) / 1000;
    } else throw new CorefileError(option.line, `cache has no "${option.name}" here`);
  }
  return cache;
}
