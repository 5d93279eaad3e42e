import assert from "node:assert/strict";

/**
 * Elastic's and Fluentd's own clients, unchanged, against the add-on. Run without the project's deno.json, and they are
 * named by variables: whatever its lock file holds is fetched by everybody's first `up`. argv: the settings as JSON.
 */

const packages = ["npm:@elastic/elasticsearch@9.5.1", "npm:@fluent-org/logger@1.0.10"];
const [elastic, fluent] = await Promise.all(packages.map((name) => import(name)));
if (Deno.args[0] === undefined) Deno.exit(0);
const { node, tls, tokens, proxied, forward, guarded } = JSON.parse(Deno.args[0]);
const connect = (auth?: object) =>
  new elastic.Client({ node, tls, auth, compression: true, maxRetries: 0, requestTimeout: 60_000 });
const admin = connect({ bearer: tokens.admin });
const viewer = connect({ username: "any", password: tokens.viewer });

assert.equal(await admin.ping(), true);
await admin.ilm.putLifecycle({
  name: "day",
  policy: { phases: { delete: { min_age: "1d", actions: { delete: {} } } } },
});
const template = { settings: { lifecycle: { name: "day" } }, mappings: { properties: { user: { type: "keyword" } } } };
await admin.indices.putIndexTemplate({ name: "app", index_patterns: ["app-*"], template });
assert.equal(await admin.indices.existsIndexTemplate({ name: "app" }), true);
const index = "app-1";
const datasource = Array.from(
  { length: 120 },
  (_, n) => ({ "@timestamp": new Date(1.8e12 + n * 60_000), user: `U${n % 3}`, message: `paid order ${n}` }),
);
assert.equal(
  (await admin.helpers.bulk({
    datasource,
    onDocument: () => ({ index: { _index: index } }),
    refreshOnCompletion: true,
  })).successful,
  120,
);
const { hits, aggregations } = await admin.search({
  index: "app-*",
  query: {
    bool: { must: { match: { message: "PAID" } }, filter: { range: { "@timestamp": { gte: 1.8e12 + 30 * 60_000 } } } },
  },
  sort: [{ "@timestamp": "desc" }],
  aggs: {
    hours: {
      date_histogram: { field: "@timestamp", calendar_interval: "hour" },
      aggs: { users: { terms: { field: "user" } } },
    },
  },
});
assert.deepEqual([hits.total.value, hits.hits[0]._source.message], [90, "paid order 119"]);
assert.deepEqual(aggregations.hours.buckets[1].users.buckets[0], { key: "U0", doc_count: 20 });
assert.equal(
  (await admin.msearch({ searches: [{ index }, { query: { term: { user: "U1" } } }] })).responses[0].hits.total.value,
  40,
);
assert.equal((await admin.fieldCaps({ index, fields: ["user"] })).fields.user.keyword.aggregatable, true);
await admin.create({ index, id: "a/b", document: { user: "ann" } });
await assert.rejects(admin.create({ index, id: "a/b", document: {} }), { statusCode: 409 });
assert.deepEqual((await admin.get({ index, id: "a/b" }))._source, { user: "ann" });
assert.equal(
  (await new elastic.Client({ node: proxied, Connection: elastic.HttpConnection }).count({ index })).count,
  121,
);

assert.equal((await viewer.count({ index })).count, 0);
assert.ok((await viewer.count({ q: "ns:web" })).count > 0);
await assert.rejects(viewer.index({ index, document: {} }), { statusCode: 403 });
await assert.rejects(viewer.indices.delete({ index }), { statusCode: 403 });
await assert.rejects(connect().search(), { statusCode: 401 });
await admin.indices.delete({ index });
assert.equal(await admin.indices.exists({ index }), false);

/** Resolves with the acknowledgements, so the lines must be found at once. */
async function send(tag: string, options: object): Promise<void> {
  const logger = new fluent.FluentClient(tag, {
    ack: { ackTimeout: 60_000 },
    flushInterval: 20,
    milliseconds: true,
    ...options,
  });
  await Promise.all(
    [1, 2, 3].map((n) => logger.emit("test", { message: "größe", n, kubernetes: { namespace_name: "web" } })),
  );
  await logger.disconnect();
  assert.equal((await admin.count({ q: `tag:${tag}.test AND größe AND n:>1` })).count, 2, tag);
}
for (const eventMode of ["Message", "Forward", "PackedForward", "CompressedPackedForward"]) {
  await send(eventMode, { socket: forward, eventMode });
}
assert.equal((await viewer.count({ index: "fluentd-*" })).count, 0);
const withKey = (sharedKey: string) => ({ socket: guarded, security: { clientHostname: "test", sharedKey } });
await send("known", withKey("secret"));
assert.equal((await viewer.count({ index: "fluentd-*" })).count, 3);
const refusal = await new Promise((heard) =>
  new fluent.FluentClient("stranger", withKey("wrong")).socketOn("error", heard)
);
assert.match(String(refusal), /shared_key mismatch/);
Deno.exit(0);
