import { isRecord, type Json } from "../../../api/json_value.ts";
import * as limits from "../limits.ts";
import type { Line, Value } from "../types.ts";
import { type Aggregator, compareValues, readAggregations } from "./aggregations.ts";
import { defaultDateOptions, evaluateDateMath, intervalMs } from "./dates.ts";
import {
  expectCount,
  expectObject,
  expectSingleEntry,
  expectString,
  illegalArgument,
  oneOf,
  toArray,
} from "./errors.ts";
import { findSortableField, initialFields, sequenceNumberField, timeField } from "./fields.ts";
import { expectOptions, type Ignore } from "./options.ts";
import { compileQuery } from "./query.ts";

interface SortKey {
  readonly name: string;
  readonly sign: 1 | -1;
}

/** A line's sort values. Null marks a missing field and sorts last. */
type SortValues = readonly (Value | null)[];

export interface Hit {
  readonly line: Line;
  readonly rank: SortValues;
}

/** The state of one search. It receives matching lines, keeps the top hits, and reports when scanning can stop. */
export class Search {
  readonly query: unknown;
  readonly timeoutMs: number;
  /** The time order in which lines should be scanned. */
  readonly direction: 1 | -1;
  readonly #keys: readonly SortKey[];
  readonly #searchAfter: SortValues | null;
  readonly #from: number;
  readonly #window: number;
  /** The limit up to which hits are counted, or -1 if no total is requested. */
  readonly #totalHitsLimit: number;
  readonly #aggregator: Aggregator | null;
  #topHits: Hit[] = [];
  /** The lowest-ranked hit of a full window, as of the last sort. */
  #cutoffHit: Hit | undefined;
  #total = 0;

  /** @throws ElasticsearchError */
  constructor(request: Json, nowMs: number, ignore: Ignore = () => {}) {
    const { query = { match_all: {} }, aggs, aggregations = aggs, track_total_hits: counts = limits.totalHitsMax } =
      expectOptions(request, "search", ignore);
    for (const key of ["script_fields", "runtime_mappings"]) {
      if (Object.keys(expectObject(request[key] ?? {}, key)).length > 0) {
        throw illegalArgument(`[${key}] are not supported`);
      }
    }
    // Compile now, so that an invalid query is reported even if no index exists.
    compileQuery(this.query = query, initialFields(), nowMs, ignore);
    this.timeoutMs = Math.min(limits.searchTimeoutMs, intervalMs(request.timeout ?? "1d", "timeout"));
    this.#from = expectCount(request.from ?? 0, "from");
    this.#window = this.#from + expectCount(request.size ?? 10, "size");
    if (this.#window > limits.resultWindowMax) {
      throw illegalArgument(`from + size may be ${limits.resultWindowMax}: page with search_after`);
    }
    const keys = toArray(request.sort).map((each) => readSortKey(each, ignore));
    if (keys.length > limits.depthMax) throw illegalArgument(`a search may be sorted by ${limits.depthMax} fields`);
    this.#keys = keys.length > 0 ? keys : [{ name: timeField.name, sign: -1 }];
    this.direction = keys[0]?.sign ?? -1;
    this.#searchAfter = request.search_after === undefined
      ? null
      : readAfter(toArray(request.search_after), keys, nowMs);
    this.#totalHitsLimit = counts === true ? Infinity : counts === false ? -1 : expectCount(counts, "track_total_hits");
    this.#aggregator = aggregations === undefined ? null : readAggregations(aggregations, nowMs, ignore);
  }

  /** Returns whether lines at `timeMs`, or beyond it in `direction`, can still affect the hits or aggregations. */
  wantsLines(timeMs: number): boolean {
    if (this.#aggregator !== null) return true;
    if (this.#cutoffHit === undefined || this.#keys[0]?.name !== timeField.name) return this.#window > 0;
    return this.direction * (timeMs - this.#cutoffHit.line.timeMs) <= 0;
  }

  /** The number of further matches that still need to be counted. */
  get uncounted(): number {
    return Math.max(0, this.#totalHitsLimit + 1 - this.#total);
  }

  /** Adds matches to the total without examining their lines. */
  count(matches: number): void {
    this.#total += matches;
  }

  offer(line: Line): void {
    this.#total++;
    this.#aggregator?.add(line);
    if (this.#window === 0) return;
    const hit = { line, rank: this.#keys.map((key) => rankOf(line, key)) };
    if (this.#searchAfter !== null && this.#compareRanks(hit.rank, this.#searchAfter) <= 0) return;
    if (this.#cutoffHit !== undefined && this.#compare(hit, this.#cutoffHit) > 0) return;
    if (this.#topHits.push(hit) % this.#window === 0) this.#trim();
  }

  result(): { hits: Hit[]; total: { value: number; relation: string } | undefined; aggregations: Json | undefined } {
    this.#trim();
    const total = {
      value: Math.min(this.#total, this.#totalHitsLimit),
      relation: this.#total > this.#totalHitsLimit ? "gte" : "eq",
    };
    return {
      hits: this.#topHits.slice(this.#from),
      total: this.#totalHitsLimit < 0 ? undefined : total,
      aggregations: this.#aggregator?.result(),
    };
  }

  #trim(): void {
    this.#topHits = this.#topHits.sort((a, b) => this.#compare(a, b)).slice(0, this.#window);
    this.#cutoffHit = this.#topHits[this.#window - 1];
  }

  #compare(a: Hit, b: Hit): number {
    return this.#compareRanks(a.rank, b.rank) || this.direction * (a.line.arrival - b.line.arrival);
  }

  #compareRanks(a: SortValues, b: SortValues): number {
    for (const [at, { sign }] of this.#keys.entries()) {
      const x = a[at] ?? null;
      const y = b[at] ?? null;
      if (x !== y) return x === null ? 1 : y === null ? -1 : sign * compareValues(x, y);
    }
    return 0;
  }
}

function readSortKey(given: unknown, ignore: Ignore): SortKey {
  const [name, how] = typeof given === "string" ? [given, {}] : expectSingleEntry(given, "sort");
  const { order = "asc" } = isRecord(how) ? expectOptions(how, "sort", ignore) : { order: how };
  return {
    name: name === "_doc" || name === "_shard_doc" ? sequenceNumberField.name : name,
    sign: oneOf(order, "order", ["asc", "desc"]) === "asc" ? 1 : -1,
  };
}

function readAfter(values: readonly unknown[], keys: readonly SortKey[], nowMs: number): SortValues {
  if (values.length !== keys.length) throw illegalArgument("[search_after] must have a value for each field of [sort]");
  return values.map((value, at) => {
    if (value === null || typeof value === "number") return value;
    const text = expectString(value, "search_after");
    return keys[at]?.name === timeField.name ? evaluateDateMath(text, nowMs, defaultDateOptions) : text;
  });
}

/** Returns the value that a line is sorted by: among several, the one that sorts first. */
function rankOf(line: Line, { name, sign }: SortKey): Value | null {
  const field = findSortableField(line.fields, name);
  const values = field === undefined ? [] : line.values(field);
  return values.length === 0 ? null : values.reduce((a, b) => sign * compareValues(a, b) <= 0 ? a : b);
}
