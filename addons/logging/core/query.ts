import { asRecord, isRecord, type Json } from "../../../api/json_value.ts";
import { clausesMax, depthMax } from "../limits.ts";
import type { Field, Fields } from "../types.ts";
import {
  ElasticsearchError,
  expectObject,
  expectSingleEntry,
  expectString,
  illegalArgument,
  oneOf,
  parsingError,
  resultOrError,
  toArray,
} from "./errors.ts";
import {
  existsFilter,
  phraseFilter,
  type QueryContext,
  rangeFilter,
  termFilter,
  wildcardFilter,
} from "./field_filters.ts";
import { findField, idField } from "./fields.ts";
import { allOf, anyOf, type Filter, limitDepth, matchAll, matchNone, not } from "./filter.ts";
import { expectOptions, type Ignore, ignoreOthers, type SearchPart } from "./options.ts";
import { type Clause, type Expression, parseQueryString } from "./query_string.ts";
import { compileWildcard, wordsOf } from "./words.ts";

/** Compiles Query DSL to a filter on one index. Nothing is scored, so boosts are ignored. @throws ElasticsearchError */
export function compileQuery(query: unknown, fields: Fields, nowMs: number, ignore: Ignore = () => {}): Filter {
  let clauses = 0;
  function countClauses(more: number): void {
    if ((clauses += more) > clausesMax) {
      throw illegalArgument(`a query may have ${clausesMax} clauses: name the fields to search`);
    }
  }
  return limitDepth(compile(query, { fields, nowMs, spend: countClauses, ignore }, 0));
}

function compile(query: unknown, scope: QueryContext & { readonly ignore: Ignore }, depth: number): Filter {
  if (depth > depthMax) throw illegalArgument(`a query may be ${depthMax} levels deep`);
  scope.spend(1);
  const [kind, body] = expectSingleEntry(query, "query");
  const options = (part: SearchPart, of = body) => expectOptions(of, part, scope.ignore);
  const inner = (queries: unknown) => toArray(queries).map((each) => compile(each, scope, depth + 1));

  /** Parses `{FIELD: VALUE}` or `{FIELD: {KEY: VALUE, ...}}`. */
  function ofField(key: string, part: SearchPart, make: (field: Field, text: string, given: Json) => Filter): Filter {
    const [name, value] = expectSingleEntry(body, kind);
    const given = options(part, isRecord(value) ? value : { [key]: value });
    const text = expectString(given[key], key);
    return inFields([name], given, scope, (field) => make(field, text, given));
  }

  switch (kind) {
    case "match_all":
    case "match_none":
      ignoreOthers(asRecord(body), kind, "", scope.ignore);
      return kind === "match_all" ? matchAll : matchNone;
    case "bool": {
      const given = options(kind);
      const must = [...inner(given.must), ...inner(given.filter)];
      return bool(must, inner(given.should), inner(given.must_not), given.minimum_should_match);
    }
    case "constant_score":
      return compile(options(kind).filter, scope, depth + 1);
    case "term":
      return ofField(
        "value",
        kind,
        (field, text, { case_insensitive }) =>
          case_insensitive === true
            ? wildcardFilter(field, escapeWildcards(text), true, scope)
            : termFilter(field, text, scope),
      );
    case "terms": {
      const { boost: _boost, _name, ...rest } = expectObject(body, kind);
      const [name, values] = expectSingleEntry(rest, kind);
      ignoreOthers(asRecord(body), kind, name, scope.ignore);
      return inFields([name], {}, scope, (field) => terms(field, values, scope));
    }
    case "ids":
      return terms(idField, options(kind).values, scope);
    case "prefix":
    case "wildcard":
      return ofField(
        "value",
        kind,
        (field, text, { case_insensitive }) =>
          wildcardFilter(
            field,
            kind === "prefix" ? `${escapeWildcards(text)}*` : text,
            case_insensitive === true,
            scope,
          ),
      );
    case "exists":
      return inFields([options(kind).field], {}, scope, existsFilter);
    case "range": {
      const [name, bounds] = expectSingleEntry(body, kind);
      const given = options(kind, bounds);
      return inFields([name], {}, scope, (field) => rangeFilter(field, given, scope));
    }
    case "match":
    case "match_phrase":
    case "match_phrase_prefix":
      return ofField(
        "query",
        kind,
        (field, text, given) => match(field, text, { ...given, type: kind.slice("match_".length) }, scope),
      );
    case "multi_match": {
      const given = options(kind);
      const type = oneOf(given.type ?? "best_fields", "type", [
        "best_fields",
        "most_fields",
        "phrase",
        "phrase_prefix",
      ]);
      const text = expectString(given.query, "query");
      return inFields(toArray(given.fields), given, scope, (field) => match(field, text, { ...given, type }, scope));
    }
    case "query_string": {
      const given = options(kind);
      const operator = oneOf(given.default_operator ?? "or", "default_operator", ["and", "or"]);
      return ofExpression(
        parseQueryString(expectString(given.query, "query"), operator),
        { ...given, operator },
        scope,
      );
    }
    default:
      throw parsingError(`the query [${kind}] is not supported`);
  }
}

function ofExpression(expression: Expression, given: Json, scope: QueryContext): Filter {
  scope.spend(1);
  if (expression.kind === "group") {
    const clausesWith = (occur: Clause["occur"]) =>
      expression.clauses.filter((each) => each.occur === occur).map((each) =>
        ofExpression(each.expression, given, scope)
      );
    return expression.clauses.length === 0
      ? matchNone
      : bool(clausesWith("must"), clausesWith("should"), clausesWith("must_not"));
  }
  const names = toArray(expression.field ?? given.fields ?? given.default_field);
  const inEach = (make: (field: Field) => Filter) => inFields(names, given, scope, make);
  if (expression.kind === "range") {
    return inEach((field) => rangeFilter(field, { ...expression.bounds, time_zone: given.time_zone }, scope));
  }
  const { kind, text } = expression;
  if (expression.field === "_exists_") return inFields([text], given, scope, existsFilter);
  if (kind !== "pattern") return inEach((field) => match(field, text, { ...given, type: kind }, scope));
  if (text === "*") return (names[0] ?? "*") === "*" ? matchAll : inEach(existsFilter);
  return inEach((field) => wildcardFilter(field, field.type === "text" ? text.toLowerCase() : text, false, scope));
}

function bool(must: Filter[], should: Filter[], mustNot: Filter[], minimum: unknown = 0): Filter {
  const atLeast = Math.max(requiredMatches(minimum, should.length), must.length === 0 && should.length > 0 ? 1 : 0);
  return allOf([...must, anyOf(should, atLeast), ...mustNot.map(not)].filter((each) => each !== matchAll));
}

function terms(field: Field, values: unknown, scope: QueryContext): Filter {
  return anyOf(toArray(values).map((each) => termFilter(field, expectString(each, "terms"), scope)));
}

function match(field: Field, text: string, given: Json, scope: QueryContext): Filter {
  const { type, operator = "or", minimum_should_match = 1 } = given;
  if (field.type !== "text") return termFilter(field, text, scope);
  if (type === "phrase" || type === "phrase_prefix") return phraseFilter(field, text, type !== "phrase", scope);
  const words = wordsOf(text).map((word) => termFilter(field, word, scope));
  const needsAll = oneOf(operator, "operator", ["and", "or"]) === "and";
  return anyOf(words, Math.max(1, needsAll ? words.length : requiredMatches(minimum_should_match, words.length)));
}

/** Matches in any of the named fields, or in all if none is named. Wildcard matches of the wrong type are skipped. */
function inFields(
  names: readonly unknown[],
  { lenient }: Json,
  scope: QueryContext,
  make: (field: Field) => Filter,
): Filter {
  function tryIn(field: Field): Filter {
    const filter = resultOrError(() => make(field));
    scope.spend(0);
    return filter instanceof ElasticsearchError ? matchNone : filter;
  }
  return anyOf((names.length === 0 ? ["*"] : names).flatMap((each) => {
    scope.spend(1);
    const [name = ""] = expectString(each, "field").split("^");
    const field = findField(scope.fields, name);
    if (field !== undefined) return lenient === true ? tryIn(field) : make(field);
    // An `exists` query on an object field matches if any of its subfields exists.
    const isNamed = compileWildcard(make === existsFilter && !name.includes("*") ? `${name}.*` : name);
    // Skip date fields: a number would also parse as a date and force a full scan.
    const matchesField = ({ name, type }: Field) => isNamed(name) && (type !== "date" || make === existsFilter);
    return [...scope.fields.values()].filter(matchesField).map(tryIn);
  }));
}

/** Evaluates a `minimum_should_match` value such as `2`, `-1` or `75%`. */
function requiredMatches(minimum: unknown, of: number): number {
  const [, minus, number, percent] = /^(-?)(\d+)(%?)$/.exec(expectString(minimum, "minimum_should_match")) ?? [];
  if (number === undefined) {
    throw illegalArgument(`[minimum_should_match] must be a number or a percentage, not [${minimum}]`);
  }
  const count = percent ? Math.floor(of * Number(number) / 100) : Number(number);
  return minus ? of - count : count;
}

function escapeWildcards(text: string): string {
  return text.replace(/[*?\\]/g, "\\$&");
}
