/** Takes the options and URL parameters from the store's tables, and shows the effect of each, or its warning. */
import assert from "node:assert/strict";
import type { Json } from "../../../api/json_value.ts";
import { searchOptions, type SearchPart, urlParameters } from "../core/options.ts";
import { bulkOf, sampleDocuments, sampleStartMs, testStore } from "../testing.ts";

/** A part of a search: how it is wrapped, its usual options, and for each option the changes that must show. */
type Example = readonly [wrap: (options: Json) => Json, usual: Json, changes: Readonly<Record<string, Change>>];
/** A value for the option, and further options that both requests need. */
type Change = readonly [value: unknown, beside?: Json];

const query = (kind: string, field?: string) => (options: Json) => ({
  query: { [kind]: field === undefined ? options : { [field]: options } },
});
const aggregation = (kind: string) => (options: Json) => ({ aggs: { a: { [kind]: options } } });
const warn = { term: { level: "warn" } };
const cached = { term: { cached: true } };
const sum = { a: { sum: { field: "n" } } };
const day = "2026-03-29";
const words = { query: "timed refused" };
const matching = { query: ["GET"], operator: ["and"], minimum_should_match: [2] } as const;
const pattern = { value: ["info"], case_insensitive: [true] } as const;

const examples: Readonly<Record<SearchPart, Example>> = {
  search: [(options) => options, { sort: "n" }, {
    query: [warn],
    from: [1],
    size: [1],
    sort: ["status"],
    search_after: [[3]],
    track_total_hits: [false],
    aggs: [sum],
    aggregations: [sum],
    _source: [false],
    fields: [["n"]],
    docvalue_fields: [["n"]],
    version: [true],
    seq_no_primary_term: [true],
  }],
  sort: [(n) => ({ sort: { n } }), {}, { order: ["desc"] }],
  bool: [query("bool"), {}, {
    must: [warn],
    filter: [warn],
    should: [warn],
    must_not: [warn],
    minimum_should_match: [2, { should: [warn, cached] }],
  }],
  constant_score: [query("constant_score"), { filter: warn }, { filter: [cached] }],
  term: [query("term", "level"), { value: "WARN" }, pattern],
  prefix: [query("prefix", "level"), { value: "WARN" }, pattern],
  wildcard: [query("wildcard", "level"), { value: "WARN" }, pattern],
  ids: [query("ids"), { values: [] }, { values: [["~1"]] }],
  exists: [query("exists"), { field: "n" }, { field: ["level"] }],
  range: [query("range", "@timestamp"), {}, {
    ...Object.fromEntries(["gt", "gte", "lt", "lte", "from", "to"].map((bound) => [bound, [day]])),
    include_lower: [false, { from: day }],
    include_upper: [false, { to: day }],
    format: ["epoch_second", { lt: sampleStartMs / 1000 + 86_400 }],
    time_zone: ["+12:00", { lt: day }],
  }],
  match: [query("match", "message"), words, matching],
  match_phrase: [query("match_phrase", "message"), words, { query: ["GET"] }],
  match_phrase_prefix: [query("match_phrase_prefix", "message"), words, { query: ["GE"] }],
  multi_match: [query("multi_match"), words, { ...matching, fields: [["level"]], type: ["phrase"] }],
  query_string: [query("query_string"), words, {
    query: ["GET"],
    default_field: ["level"],
    fields: [["level"]],
    default_operator: ["and"],
    time_zone: ["+12:00", { query: `@timestamp:<${day}` }],
  }],
  terms: [aggregation("terms"), { field: "level" }, {
    field: ["status"],
    size: [1],
    order: [{ _count: "asc" }],
    min_doc_count: [99],
    missing: ["none"],
  }],
  date_histogram: [aggregation("date_histogram"), { field: "@timestamp", interval: "1d" }, {
    field: ["n"],
    fixed_interval: ["7h", { interval: "2d" }],
    calendar_interval: ["1w"],
    interval: ["1w"],
    time_zone: ["+12:00"],
    min_doc_count: [99],
    extended_bounds: [{ max: "2026-04-09" }],
    format: ["epoch_millis"],
  }],
  cardinality: [aggregation("cardinality"), { field: "level" }, { field: ["n"] }],
};

/** Options whose effect is a refusal, or the lack of one. The value of `timeout` shows only in a slow search. */
const refusals: Readonly<Record<string, readonly [refused: Json, accepted: Json]>> = {
  "search.timeout": [{ timeout: "soon" }, { timeout: "1s" }],
  "search.script_fields": [{ script_fields: { a: {} } }, { script_fields: {} }],
  "search.runtime_mappings": [{ runtime_mappings: { a: {} } }, { runtime_mappings: {} }],
  ...Object.fromEntries(["match", "match_phrase", "match_phrase_prefix", "multi_match", "query_string"].map((kind) => {
    const search = (lenient: boolean) =>
      kind.startsWith("match")
        ? query(kind, "n")({ query: "x", lenient })
        : query(kind)({ query: "x", fields: ["n"], lenient });
    return [`${kind}.lenient`, [search(false), search(true)]];
  })),
};

/** A request, and the parameter's value that must change its response. */
const parameterExamples: Readonly<Record<string, readonly [request: string, value: string]>> = {
  q: ["GET /_count?", "timed"],
  df: ["GET /_count?q=timed&", "level"],
  default_operator: ["GET /_count?q=timed+refused&", "and"],
  ...Object.fromEntries(
    Object.entries({
      sort: "n",
      scroll: "1m",
      from: "1",
      size: "1",
      timeout: "soon",
      track_total_hits: "false",
      version: "true",
      seq_no_primary_term: "true",
      _source: "n",
      _source_includes: "n",
      _source_excludes: "n",
      rest_total_hits_as_int: "true",
    }).map(([name, value]) => [name, ["GET /_search?", value]]),
  ),
  ignore_unavailable: ["GET /absent/_count?", "true"],
  pipeline: ["POST /logs/_doc/~1?", "a"],
  format: ["GET /_cat/indices?", "json"],
  v: ["GET /_cat/indices?", ""],
  fields: ["GET /_field_caps?", "n"],
  create: ["PUT /_template/a?", "true"],
};

async function filledStore() {
  const test = await testStore();
  await test.ask("POST /logs/_bulk", bulkOf(sampleDocuments(40)));
  async function send(line: string, body?: unknown) {
    const [method = "", path = ""] = line.split(" ");
    const response = await test.fetch(path, { method, body: JSON.stringify(body) });
    const text = (await response.text()).replace(/"took":\d+/, "");
    return { status: response.status, text, warning: response.headers.get("warning") ?? "" };
  }
  return { send, [Symbol.asyncDispose]: () => test[Symbol.asyncDispose]() };
}

Deno.test("each option of a log search changes the response, or is named in its warning", async () => {
  await using store = await filledStore();
  const search = (body: Json) => store.send("POST /_search", body);
  for (const [part, [wrap, usual, changes]] of Object.entries(examples)) {
    const [used = [], ignored = []] = searchOptions[part as SearchPart].split("|").map((each) =>
      each.match(/\w+/g) ?? []
    );
    for (const option of used) {
      const name = `${part}.${option}`;
      const [value, beside] = changes[option] ?? [];
      const [first, second] = refusals[name] ??
        [wrap({ ...usual, ...beside }), wrap({ ...usual, ...beside, [option]: value })];
      const before = await search(first);
      const after = await search(second);
      assert.deepEqual([before.status, after.status, after.warning], [name in refusals ? 400 : 200, 200, ""], name);
      assert.notEqual(before.text, after.text, `${name} has no effect`);
    }
    for (const option of ignored) {
      const { status, warning } = await search(wrap({ ...usual, [option]: 1 }));
      assert.deepEqual([status, warning], [200, `299 log-store "these have no effect: ${part}.${option}"`]);
    }
  }
});

Deno.test("each URL parameter of the log store changes the response, and others are named in its warning", async () => {
  await using store = await filledStore();
  // The store needs no refresh, so that parameter is always honoured.
  for (const name of new Set(Object.values(urlParameters).join(" ").split(" ").filter((each) => each !== "refresh"))) {
    const [request, value] = parameterExamples[name] ?? assert.fail(`${name} needs an example`);
    const body = request.startsWith("GET") ? undefined : { index_patterns: "a" };
    const before = await store.send(request, body);
    const after = await store.send(`${request}${name}=${value}`, body);
    assert.equal(after.warning, "", name);
    assert.notEqual(before.text, after.text, `${name} has no effect`);
  }
  assert.match((await store.send("GET /_count?routing=a&%22%0A=1")).warning, /: \?routing, \?__"$/);
  const settings = { number_of_shards: 3, "index.lifecycle.name": "a" };
  const { warning } = await store.send("PUT /other", { settings, mappings: { properties: { a: { type: "long" } } } });
  assert.match(warning, /: settings\.number_of_shards"$/);
});
