import type { Json } from "../../../api/json_value.ts";
import { tokenLengthMax } from "../limits.ts";
import type { Field, Fields, Line, Value } from "../types.ts";
import { dateOptions, evaluateDateMath } from "./dates.ts";
import { ElasticsearchError, expectString } from "./errors.ts";
import { coerceToFieldType, isString, sequenceNumberField, timeField } from "./fields.ts";
import { type Filter, filterOf, matchAll, matchNone } from "./filter.ts";
import { compileWildcard, ftsToken, removeBackslashEscapes, wordsOf } from "./words.ts";

/** This module builds the filters on a single field. */

export interface QueryContext {
  readonly fields: Fields;
  readonly nowMs: number;
  spend(clauses: number): void;
}

/** Builds a term query: one unanalyzed word of a text field, or the whole value of any other field. */
export function termFilter(field: Field, text: string, scope: QueryContext): Filter {
  scope.spend(1);
  if (field.type === "date") return rangeFilter(field, { gte: text, lte: text }, scope);
  const termValue = typedValue(field, text);
  const test = someTerm(field, (each) => each === termValue);
  if (isIndexed(field, scope)) {
    return filterOf(test, `"${ftsToken(field, String(termValue))}"`, text.length < tokenLengthMax);
  }
  // Narrow the search with the full-text index, which holds the words of `NAME.keyword`.
  const words = field.id < 0 ? matchNone : phraseFilter(field, text, false, scope);
  return words === matchNone ? filterOf(test) : filterOf(test, words.match);
}

/** @param isOpen treat the last word as a prefix */
export function phraseFilter(field: Field, text: string, isOpen: boolean, scope: QueryContext): Filter {
  const words = wordsOf(text);
  if (words.length === 0) return matchNone;
  scope.spend(words.length);
  const wanted = ` ${words.join(" ")}${isOpen ? "" : " "}`;
  return filterOf(
    (line) => line.values(field).some((each) => ` ${wordsOf(String(each)).join(" ")} `.includes(wanted)),
    `"${words.map((word) => ftsToken(field, word)).join(" ")}"${isOpen ? "*" : ""}`,
    words.every((word) => word.length < tokenLengthMax),
  );
}

export function wildcardFilter(field: Field, given: string, ignoresCase: boolean, scope: QueryContext): Filter {
  scope.spend(1);
  if (!isString(field)) throw wrongType(field, given);
  const matches = compileWildcard(ignoresCase ? given.toLowerCase() : given);
  if (ignoresCase) return filterOf(someTerm(field, (each) => matches(String(each).toLowerCase())));
  const test = someTerm(field, (each) => matches(String(each)));
  const start = /^(\\.|[^*?\\])*/s.exec(given)?.[0] ?? "";
  if (start === "" || !isIndexed(field, scope)) return filterOf(test);
  return filterOf(
    test,
    `"${ftsToken(field, removeBackslashEscapes(start))}"*`,
    given === `${start}*` && start.length < tokenLengthMax,
  );
}

export function existsFilter(field: Field): Filter {
  return filterOf((line) => line.values(field).length > 0);
}

export function rangeFilter(field: Field, given: Json, { nowMs }: QueryContext): Filter {
  const bounds: Json = {
    [given.include_lower === false ? "gt" : "gte"]: given.from,
    [given.include_upper === false ? "lt" : "lte"]: given.to,
    ...given,
  };
  const [gt, gte, lt, lte] = ["gt", "gte", "lt", "lte"].map((key) => {
    if (bounds[key] === undefined || bounds[key] === null) return undefined;
    const text = expectString(bounds[key], key);
    if (field.type !== "date") return typedValue(field, text);
    return evaluateDateMath(text, nowMs, { ...dateOptions(given), roundsUp: key === "gt" || key === "lte" });
  });
  const test = someTerm(field, (each) =>
    (gt === undefined || each > gt) && (gte === undefined || each >= gte) &&
    (lt === undefined || each < lt) && (lte === undefined || each <= lte));
  if (field.id !== timeField.id && field.id !== sequenceNumberField.id) return filterOf(test);
  const span = {
    from: Math.max(Math.floor(Number(gt ?? -Infinity)) + 1, Math.ceil(Number(gte ?? -Infinity))),
    to: Math.min(Math.ceil(Number(lt ?? Infinity)) - 1, Math.floor(Number(lte ?? Infinity))),
  };
  return { ...matchAll, test, ...field.id === timeField.id ? { time: span } : { arrivals: span } };
}

function someTerm(field: Field, holds: (term: Value) => boolean): (line: Line) => boolean {
  return (line) => line.values(field).some(field.type === "text" ? (text) => wordsOf(String(text)).some(holds) : holds);
}

function isIndexed({ id, name, type }: Field, { fields }: QueryContext): boolean {
  return id >= 0 && fields.get(name)?.type === type;
}

function typedValue(field: Field, text: string): Value {
  const value = coerceToFieldType(field.type === "long" ? "double" : field.type, text);
  if (Number.isNaN(value)) throw wrongType(field, text);
  return value;
}

function wrongType({ name, type }: Field, text: string): ElasticsearchError {
  return new ElasticsearchError(
    400,
    "query_shard_exception",
    `field [${name}] of type [${type}] cannot be matched with [${text}]`,
  );
}
