import { depthMax } from "../limits.ts";
import type { InclusiveRange, Line } from "../types.ts";
import { allTime } from "./dates.ts";
import { matchAllToken } from "./words.ts";

type Test = (line: Line) => boolean;

/**
 * A compiled query for one index, in two forms: a predicate on lines and an index lookup. Invariant: `test` is true
 * exactly for the lines that `match` finds within `time` and `arrivals` and that pass `rest`.
 */
export interface Filter {
  readonly test: Test;
  /** An FTS5 MATCH expression. */
  readonly match: string;
  readonly time: InclusiveRange;
  readonly arrivals: InclusiveRange;
  /** The residual predicate, or null if the index lookup is exact. */
  readonly rest: Test | null;
}

const allArrivals: InclusiveRange = { from: 0, to: Infinity };

export const matchAll: Filter = {
  test: () => true,
  match: matchAllToken,
  time: allTime,
  arrivals: allArrivals,
  rest: null,
};
export const matchNone: Filter = { ...matchAll, test: () => false, match: "none" };

/** @param match must find a superset of the lines that pass `test` @param isExact it finds exactly those lines */
export function filterOf(test: Test, match = matchAllToken, isExact = false): Filter {
  return { ...matchAll, test, match, rest: isExact ? null : test };
}

export function allOf(filters: readonly Filter[]): Filter {
  if (filters.includes(matchNone)) return matchNone;
  if (filters.length < 2) return filters[0] ?? matchAll;
  const matches = filters.map(({ match }) => match).filter((each) => each !== matchAllToken);
  const residualTests = filters.flatMap(({ rest }) => rest ?? []);
  return {
    test: (line) => filters.every(({ test }) => test(line)),
    match: matches.length === 0 ? matchAllToken : `(${matches.join(" AND ")})`,
    time: filters.map(({ time }) => time).reduce(intersectSpans),
    arrivals: filters.map(({ arrivals }) => arrivals).reduce(intersectSpans),
    rest: residualTests.length === 0 ? null : (line) => residualTests.every((rest) => rest(line)),
  };
}

export function anyOf(given: readonly Filter[], atLeast = 1): Filter {
  const filters = given.filter((each) => each !== matchNone);
  if (atLeast <= 0) return matchAll;
  if (atLeast >= filters.length) return atLeast === filters.length ? allOf(filters) : matchNone;
  function test(line: Line): boolean {
    let passed = 0;
    return filters.some((each) => each.test(line) && ++passed === atLeast);
  }
  return filterOf(
    test,
    `(${filters.map(({ match }) => match).join(" OR ")})`,
    atLeast === 1 && filters.every(isMatchAlone),
  );
}

export function not(filter: Filter): Filter {
  const test = (line: Line) => !filter.test(line);
  return isMatchAlone(filter) ? filterOf(test, `(${matchAllToken} NOT ${filter.match})`, true) : filterOf(test);
}

/** Falls back to a full scan if the filter is nested too deeply: FTS5's parser handles about 30 parentheses. */
export function limitDepth(filter: Filter): Filter {
  let depth = 0;
  const isDeep = filter.match.match(/[()]/g)?.some((each) => (depth += each === "(" ? 1 : -1) > depthMax);
  return isDeep ? { ...filter, match: matchAllToken, rest: filter.test } : filter;
}

export function intersectSpans(a: InclusiveRange, b: InclusiveRange): InclusiveRange {
  return { from: Math.max(a.from, b.from), to: Math.min(a.to, b.to) };
}

export function spanContains(outer: InclusiveRange, inner: InclusiveRange): boolean {
  return outer.from <= inner.from && outer.to >= inner.to;
}

function isMatchAlone({ rest, time, arrivals }: Filter): boolean {
  return rest === null && spanContains(time, allTime) && spanContains(arrivals, allArrivals);
}
