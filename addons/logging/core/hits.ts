import { isRecord, type Json } from "../../../api/json_value.ts";
import { depthMax, fieldsMax } from "../limits.ts";
import type { Field, Line, Value } from "../types.ts";
import { dateText } from "./dates.ts";
import { expectObject, expectString, illegalArgument, toArray } from "./errors.ts";
import { compileWildcard } from "./words.ts";

/** Returns a function that formats a hit according to the search's `_source`, `fields` and related options. */
export function hitFormatter(request: Json): (line: Line, stored: ReturnType<Line["stored"]>) => Json {
  const { _source = true } = request;
  const { includes, excludes } = isRecord(_source)
    ? expectObject(_source, "_source", "includes excludes")
    : { includes: typeof _source === "boolean" ? [] : _source, excludes: [] };
  const wanted = patternsOf(includes);
  const unwanted = patternsOf(excludes);
  const requestedFields = [...toArray(request.fields), ...toArray(request.docvalue_fields)]
    .map((each) => isRecord(each) ? each : { field: each });
  const isListed = patternsOf(requestedFields.map(({ field }) => field));

  /** Applies the `_source` includes and excludes. Returns undefined if nothing remains. */
  function filterSource(value: unknown, path: readonly string[], isInside: boolean): unknown {
    const name = path.join(".");
    if (path.length > depthMax || unwanted.some((is) => is(name))) return undefined;
    const isIncluded = isInside || wanted.some((is) => is(name));
    if (typeof value !== "object" || value === null || JsonText.isRawJSON(value)) return isIncluded ? value : undefined;
    const includedEntries = Object.entries(value)
      .map(([key, each]) => [key, filterSource(each, Array.isArray(value) ? path : [...path, key], isIncluded)])
      .filter(([, each]) => each !== undefined);
    if (includedEntries.length === 0 && !isIncluded) return undefined;
    return Array.isArray(value) ? includedEntries.map(([, each]) => each) : Object.fromEntries(includedEntries);
  }

  function fieldsOf(line: Line): Json {
    return Object.fromEntries(
      line.fields.values().flatMap((field) => {
        const fieldRequest = requestedFields[isListed.findLastIndex((is) => is(field.name))];
        const values = fieldRequest === undefined
          ? []
          : line.values(field).map((each) => formatValue(each, field, fieldRequest.format));
        return values.length === 0 ? [] : [[field.name, values]];
      }),
    );
  }

  const isUnfiltered = wanted.length + unwanted.length === 0;
  const sourceOf = (text: string) =>
    isUnfiltered ? parseLossless(text) : filterSource(parseLossless(text), [], wanted.length === 0) ?? {};
  return (line, { id, source }) => ({
    _index: line.index,
    _id: id,
    ...request.version === true ? { _version: 1 } : {},
    ...request.seq_no_primary_term === true ? { _seq_no: line.arrival, _primary_term: 1 } : {},
    ..._source === false ? {} : { _source: sourceOf(source) },
    ...requestedFields.length === 0 ? {} : { fields: fieldsOf(line) },
  });
}

/** Types for JSON.rawJSON, which V8 supports but TypeScript's library does not declare. */
const JsonText = JSON as JSON & { rawJSON(text: string): unknown; isRawJSON(value: unknown): boolean };

/** Parses JSON without losing the precision of 64-bit integers. */
function parseLossless(source: string): unknown {
  if (!/\d{16}/.test(source)) return JSON.parse(source);
  return JSON.parse(
    source,
    (_key, value, context?: { source: string }) =>
      typeof value === "number" && context ? JsonText.rawJSON(context.source) : value,
  );
}

function formatValue(value: Value, { type }: Field, format: unknown): unknown {
  if (type === "date") return format === "epoch_millis" ? String(value) : dateText(Number(value));
  return type === "boolean" ? value === 1 : value;
}

function patternsOf(names: unknown): ((name: string) => boolean)[] {
  if (toArray(names).length > fieldsMax) throw illegalArgument(`a search may name ${fieldsMax} fields`);
  return toArray(names).map((each) => compileWildcard(expectString(each, "fields")));
}
