/** The options that the store's API accepts. Each has an effect, or is named in a warning. */
import type { Json } from "../../../api/json_value.ts";
import { expectObject } from "./errors.ts";

/** Receives each part of a request that has no effect. */
export type Ignore = (what: string) => void;

const scoring = "boost _name";

/** The options of each part of a search, space-separated. Those after `|` are ignored, because clients always send them. */
export const searchOptions = {
  search:
    "query from size sort search_after track_total_hits aggs aggregations timeout _source fields docvalue_fields " +
    "version seq_no_primary_term script_fields runtime_mappings | highlight stored_fields track_scores",
  sort: "order | unmapped_type format",
  bool: `must filter should must_not minimum_should_match | adjust_pure_negative ${scoring}`,
  constant_score: `filter | ${scoring}`,
  term: `value case_insensitive | ${scoring}`,
  ids: `values | ${scoring}`,
  prefix: `value case_insensitive | rewrite ${scoring}`,
  wildcard: `value case_insensitive | rewrite ${scoring}`,
  exists: `field | ${scoring}`,
  range: `gt gte lt lte from to include_lower include_upper format time_zone | ${scoring}`,
  match: `query operator minimum_should_match lenient | ${scoring}`,
  match_phrase: `query lenient | operator minimum_should_match ${scoring}`,
  match_phrase_prefix: `query lenient | operator minimum_should_match ${scoring}`,
  multi_match: `query fields type operator minimum_should_match lenient | ${scoring}`,
  query_string: `query default_field fields default_operator lenient time_zone | analyze_wildcard ${scoring}`,
  terms: "field size order min_doc_count missing | shard_size",
  date_histogram: "field fixed_interval calendar_interval interval time_zone min_doc_count extended_bounds format |",
  cardinality: "field | precision_threshold",
} as const;

export type SearchPart = keyof typeof searchOptions;

/** Checks the options of a part of a search. @throws ElasticsearchError for an unknown one */
export function expectOptions(value: unknown, part: SearchPart, ignore: Ignore): Json {
  const [used = "", ignored = ""] = searchOptions[part].split("|");
  const given = expectObject(value, part, `${used} ${ignored}`.trim().replace(/ +/g, " "));
  ignoreOthers(given, part, used, ignore);
  return given;
}

/** Reports the keys of an object that are not among the space-separated `used`. */
export function ignoreOthers(given: Json, part: string, used: string, ignore: Ignore): void {
  for (const key of Object.keys(given)) if (!used.split(" ").includes(key)) ignore(`${part}.${key}`);
}

/** The URL parameters that have an effect, by the kind of route. All others are ignored. */
export const urlParameters = {
  search: "q df default_operator sort scroll from size timeout track_total_hits version seq_no_primary_term _source " +
    "_source_includes _source_excludes rest_total_hits_as_int ignore_unavailable",
  count: "q df default_operator timeout scroll ignore_unavailable",
  // Every write is searchable at once, which is all that `refresh` asks for.
  write: "pipeline refresh",
  indices: "ignore_unavailable",
  list: "format v ignore_unavailable",
  fields: "fields ignore_unavailable",
  template: "create",
} as const;
