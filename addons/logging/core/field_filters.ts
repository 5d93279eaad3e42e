import type { Json } from "../../../api/json_value.ts";
import { tokenLengthMax } from "../limits.ts";
import type { Field, Fields, Line, Value } from "../types.ts";
import { dateMath, dateOptions } from "./dates.ts";
import { ElasticsearchError, textOf } from "./errors.ts";
import { arrivalField, isString, timeField, valueOf } from "./fields.ts";
import { type Filter, filterOf, matchAll, matchNone } from "./filter.ts";
import { tokenOf, unescaped, wildcard, wordsOf } from "./words.ts";

/** This module builds the filters on a single field. */

export interface Scope {
  readonly fields: Fields;
  readonly nowMs: number;
  spend(clauses: number): void;
}

/** Builds a term query: one unanalyzed word of a text field, or the whole value of any other field. */
export function term(field: Field, text: string, scope: Scope): Filter {
  scope.spend(1);
  if (field.type === "date") return range(field, { gte: text, lte: text }, scope);
  const termValue = typedValue(field, text);
  const test = someTerm(field, (each) => each === termValue);
  if (isIndexed(field, scope)) {
    return filterOf(test, `"${tokenOf(field, String(termValue))}"`, text.length < tokenLengthMax);
  }
  // Narrow the search with the full-text index, which holds the words of `NAME.keyword`.
  const words = field.id < 0 ? matchNone : phrase(field, text, false, scope);
  return words === matchNone ? filterOf(test) : filterOf(test, words.match);
}

/** @param isOpen treat the last word as a prefix */
export function phrase(field: Field, text: string, isOpen: boolean, scope: Scope): Filter {
  const words = wordsOf(text);
  if (words.length === 0) return matchNone;
  scope.spend(words.length);
  const wanted = ` ${words.join(" ")}${isOpen ? "" : " "}`;
  return filterOf(
    (line) => line.values(field).some((each) => ` ${wordsOf(String(each)).join(" ")} `.includes(wanted)),
    `"${words.map((word) => tokenOf(field, word)).join(" ")}"${isOpen ? "*" : ""}`,
    words.every((word) => word.length < tokenLengthMax),
  );
}

export function pattern(field: Field, given: string, ignoresCase: boolean, scope: Scope): Filter {
  scope.spend(1);
  if (!isString(field)) throw wrongType(field, given);
  const matches = wildcard(ignoresCase ? given.toLowerCase() : given);
  if (ignoresCase) return filterOf(someTerm(field, (each) => matches(String(each).toLowerCase())));
  const test = someTerm(field, (each) => matches(String(each)));
  const start = /^(\\.|[^*?\\])*/s.exec(given)?.[0] ?? "";
  if (start === "" || !isIndexed(field, scope)) return filterOf(test);
  return filterOf(
    test,
    `"${tokenOf(field, unescaped(start))}"*`,
    given === `${start}*` && start.length < tokenLengthMax,
  );
}

export function exists(field: Field): Filter {
  return filterOf((line) => line.values(field).length > 0);
}

export function range(field: Field, given: Json, { nowMs }: Scope): Filter {
  const bounds: Json = {
    [given.include_lower === false ? "gt" : "gte"]: given.from,
    [given.include_upper === false ? "lt" : "lte"]: given.to,
    ...given,
  };
  const [gt, gte, lt, lte] = ["gt", "gte", "lt", "lte"].map((key) => {
    if (bounds[key] === undefined || bounds[key] === null) return undefined;
    const text = textOf(bounds[key], key);
    if (field.type !== "date") return typedValue(field, text);
    return dateMath(text, nowMs, { ...dateOptions(given), roundsUp: key === "gt" || key === "lte" });
  });
  const test = someTerm(field, (each) =>
    (gt === undefined || each > gt) && (gte === undefined || each >= gte) &&
    (lt === undefined || each < lt) && (lte === undefined || each <= lte));
  if (field.id !== timeField.id && field.id !== arrivalField.id) return filterOf(test);
  const span = {
    from: Math.max(Math.floor(Number(gt ?? -Infinity)) + 1, Math.ceil(Number(gte ?? -Infinity))),
    to: Math.min(Math.ceil(Number(lt ?? Infinity)) - 1, Math.floor(Number(lte ?? Infinity))),
  };
  return { ...matchAll, test, ...field.id === timeField.id ? { time: span } : { arrivals: span } };
}

function someTerm(field: Field, holds: (term: Value) => boolean): (line: Line) => boolean {
  return (line) => line.values(field).some(field.type === "text" ? (text) => wordsOf(String(text)).some(holds) : holds);
}

function isIndexed({ id, name, type }: Field, { fields }: Scope): boolean {
  return id >= 0 && fields.get(name)?.type === type;
}

function typedValue(field: Field, text: string): Value {
  const value = valueOf(field.type === "long" ? "double" : field.type, text);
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
