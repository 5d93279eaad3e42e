import assert from "node:assert/strict";
import { must } from "../../../base/assert.ts";
import { prng } from "../../../base/prng.ts";
import { coerceToFieldType, flatten } from "../core/fields.ts";
import { compileQuery } from "../core/query.ts";
import { bulkOf, sampleDocuments, sampleQueries, testStore } from "../testing.ts";
import type { Line } from "../types.ts";

Deno.test("an indexed log search agrees with a scan of every line, for seeded queries, orders and sizes", async () => {
  await using test = await testStore({ maxBytes: 1024 ** 2 });
  const documents = sampleDocuments(700);
  await test.ask("POST /a/_bulk", bulkOf(documents));
  const index = must(test.store().catalogue.indices.get("a"), "it was written to");
  assert.ok(test.store().segmentsOf(index).length > 1);
  const lines = documents.map((document, arrival): Line => {
    const flat = flatten({ ...document, _seq_no: arrival });
    const values: Line["values"] = ({ name, type }) =>
      flat.get(name)?.map((each) => coerceToFieldType(type, each)) ?? [];
    return {
      index: "a",
      fields: index.fields,
      arrival,
      timeMs: Date.parse(document["@timestamp"]),
      values,
      stored: () => assert.fail(),
    };
  });
  const random = prng(7);
  function draw(depth: number): unknown {
    if (random.int(12) === 0) return { range: { _seq_no: { [random.int(2) ? "gt" : "lt"]: random.int(700) } } };
    if (depth === 0) return sampleQueries[random.int(sampleQueries.length)];
    const some = (most: number) => Array.from({ length: random.int(most + 1) }, () => draw(random.int(depth)));
    return { bool: { must: some(1), should: some(3), must_not: some(1), minimum_should_match: random.int(5) >> 1 } };
  }
  for (const query of [...sampleQueries, ...Array.from({ length: 80 }, () => draw(2))]) {
    const sign = random.int(2) ? 1 : -1;
    const size = random.int(30);
    const counted = random.int(800);
    const wanted = lines.filter(compileQuery(query, index.fields, 0).test).sort((a, b) =>
      sign * (a.timeMs - b.timeMs || a.arrival - b.arrival)
    );
    const sort = { "@timestamp": sign > 0 ? "asc" : "desc" };
    const { hits } = await test.ask("POST /_search", { query, size, sort, track_total_hits: counted });
    assert.deepEqual(
      [hits.total, hits.hits.map((hit: { _source: { n: number } }) => hit._source.n)],
      [
        { value: Math.min(counted, wanted.length), relation: wanted.length > counted ? "gte" : "eq" },
        wanted.slice(0, size).map(({ arrival }) => arrival),
      ],
      JSON.stringify(query),
    );
  }
});

Deno.test("a user who may read one namespace's logs sees none of another's, through any endpoint", async () => {
  await using test = await testStore();
  await test.ask(
    "POST /a/_bulk",
    bulkOf(["web", "web-2", "WEB", undefined].map((namespace_name) => ({ kubernetes: { namespace_name } }))),
  );
  const ask = (line: string, body?: unknown) => test.ask(line, body, "web");
  const { aggregations } = await ask("POST /_search?q=*", { aggs: { a: { terms: { field: "ns", missing: "none" } } } });
  assert.deepEqual(aggregations.a.buckets, [{ key: "web", doc_count: 1 }]);
  assert.equal((await ask("GET /_count?q=NOT+ns:web")).count, 0);
  assert.equal((await ask("POST /_msearch", "{}\n{}\n")).responses[0].hits.total.value, 1);
  assert.deepEqual([(await ask("GET /a/_doc/~0")).found, (await ask("GET /a/_doc/~1")).found], [true, false]);
  for (const line of ["GET /_cat/indices", "GET /a/_mapping", "POST /a/_doc", "DELETE /a", "PUT /_template/t"]) {
    assert.equal((await ask(line)).status, 403, line);
  }
  assert.equal((await test.ask("GET /_search", undefined, "shop")).status, 403);
  const asText = { mappings: { properties: { "kubernetes.namespace_name": { type: "text" } } } };
  assert.match((await test.ask("PUT /b", asText)).error.reason, /cannot be changed/);
});

Deno.test("the log store rejects malformed or unsupported search requests with the reason", async () => {
  await using test = await testStore();
  await test.ask("POST /a/_bulk", bulkOf(sampleDocuments(20)));
  const q = (query: string) => ({ query: { query_string: { query } } });
  const refused: [unknown, RegExp][] = [
    ["{", /not JSON/],
    [q("level:(error"), /\) is missing at character 13/],
    [q("a AND"), /word is missing/],
    [q("GET /api"), /\/ needs quotes/],
    [q("(".repeat(10_000)), /too many parentheses/],
    [q("a ".repeat(5_000)), /4096 clauses/],
    [q("status:many"), /\[status\] of type \[double\]/],
    [q("@timestamp:>yesterday"), /failed to parse date/],
    [{ query: { fuzzy: { a: "b" } } }, /\[fuzzy\] is not supported/],
    [{ post_filter: {} }, /not support \[post_filter\]/],
    [{ size: 10_001 }, /search_after/],
    [{ sort: "message" }, /message\.keyword/],
    [
      { aggs: { a: { date_histogram: { field: "@timestamp", fixed_interval: "1h", time_zone: "Mars" } } } },
      /time zone/,
    ],
    [{ aggs: { a: { date_histogram: { field: "@timestamp", fixed_interval: "1ms" } } } }, /more than 65536 buckets/],
    [" ".repeat(2 ** 20 + 1), /may have 1048576 bytes/],
  ];
  for (const [body, reason] of refused) assert.match((await test.ask("POST /_search", body)).error.reason, reason);
  assert.equal((await test.ask("GET /b/_search")).error.type, "index_not_found_exception");
  assert.equal((await test.ask("GET /%ff/_search")).status, 400);
  const deepest = `${"(refused OR NOT ".repeat(20)}users${")".repeat(20)}`;
  assert.equal((await test.ask("POST /_search", q(deepest))).error, undefined);
});
