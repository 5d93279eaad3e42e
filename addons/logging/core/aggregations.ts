import { asRecord, getPath, type Json, numberOrZero } from "../../../api/json_value.ts";
import * as limits from "../limits.ts";
import type { Field, Fields, FieldType, InclusiveRange, Line, Value } from "../types.ts";
import { calendarUnit, dateOptions, dateText, evaluateDateMath, intervalContaining, intervalMs } from "./dates.ts";
import {
  ElasticsearchError,
  expectCount,
  expectObject,
  expectSingleEntry,
  expectString,
  illegalArgument,
  oneOf,
  parsingError,
  toArray,
} from "./errors.ts";
import { findSortableField, initialFields, isString } from "./fields.ts";
import type { Filter } from "./filter.ts";
import { expectOptions, type Ignore } from "./options.ts";
import { compileQuery } from "./query.ts";

/** Receives every matching line, in any order. */
export interface Aggregator {
  add(line: Line): void;
  result(): Json;
}

/** A parsed aggregation. It creates a separate aggregator for each parent bucket. */
type AggregatorFactory = () => Aggregator;

interface Bucket extends Aggregator {
  count: number;
}

interface Context {
  readonly nowMs: number;
  readonly ignore: Ignore;
  /** `hold` counts a value against the memory limit, and `show` counts a bucket against the response limit. */
  hold(): void;
  show(): void;
}

/** Parses the `aggs` of a search. @throws ElasticsearchError, as do the returned aggregator's methods */
export function readAggregations(given: unknown, nowMs: number, ignore: Ignore): Aggregator {
  function counter(max: number): () => void {
    let count = 0;
    return () => {
      if (++count > max) {
        throw new ElasticsearchError(400, "too_many_buckets_exception", `more than ${max} buckets or values`);
      }
    };
  }
  return readAll(given, { nowMs, ignore, hold: counter(limits.heldValuesMax), show: counter(limits.bucketsMax) }, 0)();
}

function readAll(given: unknown, context: Context, depth: number): AggregatorFactory {
  if (depth > limits.depthMax) throw illegalArgument(`aggregations may be ${limits.depthMax} levels deep`);
  const named = Object.entries(expectObject(given ?? {}, "aggs"))
    .map(([name, each]) => ({ name, begin: readOne(expectObject(each, name), context, depth) }));
  return () => combine(named, context);
}

function combine(named: readonly { name: string; begin: AggregatorFactory }[], context: Context): Aggregator {
  named.forEach(context.hold);
  const all = named.map(({ name, begin }) => ({ name, aggregator: begin() }));
  return {
    add: (line) => all.forEach(({ aggregator }) => aggregator.add(line)),
    result: () => Object.fromEntries(all.map(({ name, aggregator }) => [name, aggregator.result()])),
  };
}

function readOne(
  { aggs, aggregations = aggs, meta, ...rest }: Json,
  context: Context,
  depth: number,
): AggregatorFactory {
  const [kind, body] = expectSingleEntry(rest, "aggregation");
  if (meta !== undefined) context.ignore("aggs.meta");
  const createInner = readAll(aggregations, context, depth + 1);
  function bucket(): Bucket {
    context.hold();
    const inner = createInner();
    let result: Json | undefined;
    return {
      count: 0,
      add(line) {
        this.count++;
        inner.add(line);
      },
      result() {
        if (result === undefined) context.show();
        return result ??= { doc_count: this.count, ...inner.result() };
      },
    };
  }
  switch (kind) {
    case "terms":
      return terms(
        expectOptions(body, kind, context.ignore),
        bucket,
        asRecord(aggregations),
      );
    case "date_histogram":
      return dateHistogram(expectOptions(body, kind, context.ignore), bucket, context);
    case "filter":
      return filtered(body, bucket, context);
    case "filters": {
      const named = Object.entries(expectObject(expectObject(body, kind, kind).filters, kind))
        .map(([name, query]) => ({ name, begin: filtered(query, bucket, context) }));
      return () => {
        const { add, result } = combine(named, context);
        return { add, result: () => ({ buckets: result() }) };
      };
    }
    case "cardinality":
      return cardinality(new Column(expectOptions(body, kind, context.ignore), "any"), context);
    case "value_count":
      return statistics(new Column(expectObject(body, kind, "field"), "any"), "count");
    case "min":
    case "max":
    case "sum":
    case "avg":
    case "stats":
      return statistics(new Column(expectObject(body, kind, "field"), "numbers"), kind);
    default:
      throw parsingError(`the aggregation [${kind}] is not supported`);
  }
}

/** Reads one field's values across indices that may have different mappings. */
class Column {
  /** The field's type in the last index that had it. */
  type: FieldType | undefined;
  readonly #fields = new Map<Fields, Field | undefined>();
  readonly #find: (fields: Fields) => Field | undefined;

  constructor(given: Json, wanted: "any" | "numbers") {
    const name = expectString(given.field, "field");
    this.#find = (fields) => {
      const field = findSortableField(fields, name);
      if (field && wanted === "numbers" && isString(field)) {
        throw illegalArgument(`[${name}] is neither a number nor a date`);
      }
      this.type = field?.type ?? this.type;
      return field;
    };
  }

  of(line: Line): readonly Value[] {
    const field = this.#fields.getOrInsertComputed(line.fields, this.#find);
    return field === undefined ? [] : line.values(field);
  }

  /** Formats a date or boolean value. Returns undefined for types that need no string form. */
  text(value: Value): string | undefined {
    if (typeof value === "string") return undefined;
    return this.type === "date" ? dateText(value) : this.type === "boolean" ? String(value === 1) : undefined;
  }
}

export function compareValues(a: Value, b: Value): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

function terms(given: Json, bucket: () => Bucket, inner: Json): AggregatorFactory {
  const column = new Column(given, "any");
  const size = expectCount(given.size ?? 10, "size");
  const least = expectCount(given.min_doc_count ?? 1, "min_doc_count");
  const missing = toArray(given.missing).map((each) => typeof each === "number" ? each : expectString(each, "missing"));
  type Keyed = readonly [Value, Bucket];
  const orders = [...toArray(given.order ?? { _count: "desc" }), { _key: "asc" }].map((each) => {
    const [by, direction] = expectSingleEntry(each, "order");
    const sign = oneOf(direction, "order", ["asc", "desc"]) === "asc" ? 1 : -1;
    const [name = "", part] = by.split(".");
    if (by !== "_key" && by !== "_count" && !Object.hasOwn(inner, name)) {
      throw illegalArgument(`cannot order by [${by}]`);
    }
    const metric = (result: Json) =>
      numberOrZero(getPath(result, name, part ?? "value") ?? getPath(result, name, "doc_count"));
    const rank = ([key, it]: Keyed) => by === "_key" ? key : by === "_count" ? it.count : metric(it.result());
    return (a: Keyed, b: Keyed) => sign * compareValues(rank(a), rank(b));
  });
  return () => {
    const buckets = new Map<Value, Bucket>();
    return {
      add(line) {
        const values = column.of(line);
        for (const key of values.length === 0 ? missing : new Set(values)) {
          buckets.getOrInsertComputed(key, bucket).add(line);
        }
      },
      result() {
        const sorted = [...buckets].filter(([, { count }]) => count >= least)
          .sort((a, b) => orders.reduce((found, order) => found || order(a, b), 0));
        return {
          doc_count_error_upper_bound: 0,
          sum_other_doc_count: sorted.slice(size).reduce((sum, [, { count }]) => sum + count, 0),
          buckets: sorted.slice(0, size).map(([key, it]) => ({ key, key_as_string: column.text(key), ...it.result() })),
        };
      },
    };
  };
}

function dateHistogram(given: Json, bucket: () => Bucket, { nowMs }: Context): AggregatorFactory {
  const column = new Column(given, "numbers");
  const dates = dateOptions(given);
  const calendar = calendarUnit(expectString(given.calendar_interval ?? given.interval ?? "", "calendar_interval"));
  const unit = calendar ?? intervalMs(given.fixed_interval ?? given.interval ?? "0s", "fixed_interval");
  if (unit === 0) {
    throw illegalArgument("[date_histogram] needs a fixed_interval such as 30s, or a calendar_interval such as 1d");
  }
  const minDocCount = expectCount(given.min_doc_count ?? 0, "min_doc_count");
  // Lines arrive in time order, so most fall in the same interval as the previous one.
  let span: InclusiveRange = { from: 1, to: 0 };
  const spanOf = (ms: number) =>
    ms >= span.from && ms <= span.to ? span : span = intervalContaining(ms, unit, dates.zone);
  const bounds = Object.values(expectObject(given.extended_bounds ?? {}, "extended_bounds", "min max"))
    .map((each) => spanOf(evaluateDateMath(expectString(each, "extended_bounds"), nowMs, dates)).from);
  const isNumeric = String(given.format).startsWith("epoch_");
  const keyText = (key: number) => isNumeric ? String(key / dates.numberMs) : dateText(key, dates.zone);
  return () => {
    const buckets = new Map<number, Bucket>();
    return {
      add(line) {
        const keys = column.of(line).map((each) => spanOf(Math.floor(Number(each))).from);
        for (const key of keys.length > 1 ? new Set(keys) : keys) buckets.getOrInsertComputed(key, bucket).add(line);
      },
      result() {
        const ends = minDocCount > 0 ? [] : [...buckets.keys(), ...bounds].sort(compareValues);
        for (let key = ends[0] ?? 1; key <= (ends.at(-1) ?? 0); key = spanOf(key).to + 1) {
          // result() counts against the bucket limit, which stops this loop on a huge range with a tiny interval.
          buckets.getOrInsertComputed(key, bucket).result();
        }
        const visibleBuckets = [...buckets].filter(([, { count }]) => count >= minDocCount).sort(([a], [b]) => a - b);
        return { buckets: visibleBuckets.map(([key, it]) => ({ key_as_string: keyText(key), key, ...it.result() })) };
      },
    };
  };
}

function filtered(query: unknown, bucket: () => Bucket, { nowMs, ignore }: Context): AggregatorFactory {
  const filters = new Map<Fields, Filter>();
  const compile = (fields: Fields) => compileQuery(query, fields, nowMs, ignore);
  // Compile once up front, so that an invalid query is reported even if no line matches.
  compile(initialFields());
  return () => {
    const matchedBucket = bucket();
    return {
      add: (line) => filters.getOrInsertComputed(line.fields, compile).test(line) ? matchedBucket.add(line) : undefined,
      result: () => matchedBucket.result(),
    };
  };
}

function cardinality(column: Column, context: Context): AggregatorFactory {
  return () => {
    const seen = new Map<Value, void>();
    return {
      add: (line) => column.of(line).forEach((value) => seen.getOrInsertComputed(value, context.hold)),
      result: () => ({ value: seen.size }),
    };
  };
}

function statistics(column: Column, wanted: "count" | "min" | "max" | "sum" | "avg" | "stats"): AggregatorFactory {
  return () => {
    let count = 0;
    let sum = 0;
    let min = Infinity;
    let max = -Infinity;
    return {
      add(line) {
        for (const value of column.of(line).map(Number)) {
          count++;
          sum += value;
          min = Math.min(min, value);
          max = Math.max(max, value);
        }
      },
      result() {
        const all = {
          count,
          sum,
          ...count === 0 ? { min: null, max: null, avg: null } : { min, max, avg: sum / count },
        };
        if (wanted === "stats") return all;
        const value = all[wanted];
        return value === null || wanted === "count" || wanted === "sum"
          ? { value }
          : { value, value_as_string: column.text(value) };
      },
    };
  };
}
