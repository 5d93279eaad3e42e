import assert from "node:assert/strict";
import { prng } from "../../base/prng.ts";
import { silentLog } from "../../client/testing.ts";
import { openDatabase } from "../../platform/deno/database.ts";
import { createDenoPlatform } from "../../platform/deno/mod.ts";
import type { RequestAuth } from "../common/extension_server.ts";
import * as limits from "./limits.ts";
import { createHandler } from "./store/handler.ts";
import { LogStore, type StoreDeps, type StoreOptions } from "./store/store.ts";

/** A fake authorizer: the token names the one namespace that may be read, and no token allows everything. */
const requestAuth: RequestAuth = {
  proxyNames: [],
  auth: {
    async check({ request }, { resourceAttributes }) {
      const token = request.headers.get("authorization")?.slice("Bearer ".length);
      return !token || token === resourceAttributes?.namespace
        ? { allowed: true }
        : { allowed: false, status: 403, message: "no" };
    },
  },
};

/** The day before daylight saving time starts in Europe. */
export const sampleStartMs = Date.parse("2026-03-28T00:00:00Z");

/** Opens a store on real SQLite in a temporary directory, with a frozen wall clock and a client for its handler. */
export async function testStore(options: Partial<StoreOptions> = {}, replaced: Partial<StoreDeps> = {}) {
  const platform = createDenoPlatform({ component: "test" });
  const directory = options.directory ?? await Deno.makeTempDir({ prefix: "sauropod-logs-" });
  const time = { nowMs: sampleStartMs };
  const warnings = new Array<string>();
  const clock = { ...platform.clock, now: () => time.nowMs };
  const warn = (reason: string, message: string) => void warnings.push(`${reason} ${message}`);
  const deps = { ...platform, clock, log: silentLog, openDatabase, warn, ...replaced };
  const open = () =>
    LogStore.open({ maxBytes: limits.storeBytesMax, retentionMs: limits.retentionMs, ...options, directory }, deps);
  let store = await open();
  const context = { peer: null, remoteAddress: "", upgradeWebSocket: () => assert.fail() };
  const fetch = async (path: string, init: RequestInit) =>
    await createHandler(store, requestAuth, deps)(new Request(`http://test${path}`, init), context);
  return {
    directory,
    time,
    warnings,
    fetch,
    ask: askBy(fetch),
    store: () => store,
    async reopen(meanwhile = async () => {}) {
      await store.close();
      await meanwhile();
      store = await open();
    },
    async [Symbol.asyncDispose]() {
      await store.close();
      await Deno.remove(directory, { recursive: true });
    },
  };
}

/** Returns a client for which `ask("POST /_search", {...})` resolves to the parsed response. */
export function askBy(fetch: (path: string, init: RequestInit) => Promise<Response>) {
  return async (line: string, given?: unknown, token?: string) => {
    const [method = "", path = ""] = line.split(" ");
    const headers = { "content-type": "application/json", ...token && { authorization: `Bearer ${token}` } };
    return await (await fetch(path, {
      method,
      headers,
      body: typeof given === "string" ? given : JSON.stringify(given),
    })).json();
  };
}

export function bulkOf(documents: readonly object[]): string {
  return documents.map((each) => `{"create":{}}\n${JSON.stringify(each)}\n`).join("");
}

export const sampleMessages = [
  "GET /api/v1/users?id=7 took 12.5ms",
  "connection to db.local:5432 timed out",
  "Connection refused by 10.0.0.1",
  "user O'Brien can't log in: bad_password",
  "数据库 连接 失败",
  "Größe überschritten für web-1",
  'say "NOT all" (none) OR *',
  "out timed",
  "",
];

/** Generates documents with unordered timestamps over three days. */
export function sampleDocuments(count: number, seed = 1) {
  const random = prng(seed);
  const pick = <T>(...choices: T[]) => choices[random.int(choices.length)];
  return Array.from({ length: count }, (_, n) => ({
    "@timestamp": new Date(sampleStartMs + random.int(3 * 144) * 600_000).toISOString(),
    n,
    message: pick(...sampleMessages),
    level: pick("info", "info", "warn", "error", "Error", undefined),
    status: pick(200, 404, 500, 503, undefined),
    cached: pick(true, false),
    tags: pick(["red apple", "green pear"], ["apple green"], []),
    kubernetes: { namespace_name: pick("web", "web-2", "shop"), pod_name: `pod-${random.int(12)}` },
  }));
}

/** The mappings that our store assumes by default. */
export const sampleMappings = {
  properties: {
    level: { type: "keyword" },
    kubernetes: { properties: { namespace_name: { type: "keyword" }, pod_name: { type: "keyword" } } },
  },
};

const queryStrings = String.raw`*
timed out
"timed out"
level:error AND kubernetes.namespace_name:web
level:error OR level:warn AND status:500
level:error AND status:500 OR refused
level:(error OR warn) -status:200
+connection refused
refused OR +users
NOT level:info
refused OR NOT level:info
refused OR (NOT level:info)
(refused || users) && !cached:true
status:>=500
status:[404 TO 503}
status:{404 TO *]
503
Conn*
message:*fused
kubernetes.pod_name:pod-1?
kubernetes.\*:shop
_exists_:status
level:*
10.0.0.1
db.local
local
web-1
message:\/api\/v1^2
o'brien
password
"连接"
größe
tags:"apple green"
@timestamp:["2026-03-29T01:00:00Z" TO 2026-03-29]
missing:x`.split("\n");

export const sampleQueries: readonly object[] = [
  ...["and", "or"].flatMap((default_operator) =>
    queryStrings.map((query) => ({ query_string: { query, default_operator } }))
  ),
  ...sampleMessages.flatMap((text) => [{ term: { "message.keyword": text } }, { match_phrase: { message: text } }]),
  { term: { level: "Error" } },
  { term: { level: { value: "ERROR", case_insensitive: true } } },
  { term: { message: "Connection" } },
  { term: { cached: false } },
  { terms: { status: [404, "500"] } },
  { terms: { level: [] } },
  { prefix: { "kubernetes.namespace_name": "web" } },
  { prefix: { "message.keyword": "Conn" } },
  { wildcard: { "message.keyword": "*OR \\*" } },
  { exists: { field: "tags" } },
  { exists: { field: "kubernetes" } },
  { match: { message: { query: "connection timed refused", minimum_should_match: 2 } } },
  { match: { message: { query: "out connection", operator: "AND" } } },
  { match_phrase_prefix: { message: "connection ref" } },
  { multi_match: { query: "pear refused", fields: ["message^2", "tags"] } },
  { multi_match: { query: "timed out", type: "phrase", lenient: true } },
  { range: { level: { gt: "error", lte: "info" } } },
  { range: { status: { from: 404, to: null, include_lower: false } } },
  { range: { "@timestamp": { gt: "2026-03-28", lte: "2026-03-29", time_zone: "Europe/Berlin" } } },
  { range: { "@timestamp": { gte: "2026-02-28T10:30:00Z||+1M/h", lte: "2026-03-28||/w" } } },
  { range: { "@timestamp": { lt: sampleStartMs / 1000 + 36_000, format: "epoch_second" } } },
  { bool: {} },
  { bool: { filter: { term: { cached: true } }, should: { term: { level: "warn" } } } },
  {
    bool: {
      should: [{ term: { cached: true } }, { term: { level: "warn" } }, { term: { status: 200 } }],
      minimum_should_match: "-34%",
    },
  },
  { constant_score: { filter: { match_none: {} } } },
];

const byTime = (options: object) => ({ date_histogram: { field: "@timestamp", ...options } });

export const sampleAggregations: readonly object[] = [
  { terms: { field: "kubernetes.pod_name", size: 3 } },
  {
    terms: { field: "level", missing: "none", order: { _key: "desc" } },
    aggs: { a: byTime({ fixed_interval: "12h" }) },
  },
  { terms: { field: "tags.keyword", order: { a: "desc" } }, aggs: { a: { avg: { field: "n" } } } },
  { terms: { field: "cached" }, aggs: { a: { terms: { field: "status" } } } },
  ...["1h", "day", "1w", "1M", "quarter", "1y"].map((calendar_interval) =>
    byTime({ calendar_interval, time_zone: "Europe/Berlin" })
  ),
  ...["30m", "3h", "1d"].map((fixed_interval) =>
    byTime({ fixed_interval, time_zone: "Europe/Berlin", min_doc_count: 1 })
  ),
  byTime({ fixed_interval: "7h", time_zone: "+05:30" }),
  byTime({
    fixed_interval: "1d",
    format: "epoch_millis",
    extended_bounds: { min: sampleStartMs - 2e8, max: sampleStartMs + 4e8 },
  }),
  { filters: { filters: { bad: { range: { status: { gte: 500 } } }, slow: { match: { message: "timed" } } } } },
  { filter: { match_none: {} }, aggs: { a: { stats: { field: "n" } } } },
  ...["stats", "sum", "min", "value_count", "cardinality"].map((kind) => ({ [kind]: { field: "status" } })),
  { max: { field: "@timestamp" } },
];

/** Complete search requests whose results have a deterministic order. */
export const sampleSearches: readonly object[] = [
  ...sampleQueries.map((query) => ({ query, sort: ["n"], size: 500, _source: false })),
  ...sampleAggregations.map((a) => ({ size: 0, aggs: { a } })),
  { sort: [{ "@timestamp": { order: "desc", unmapped_type: "boolean" } }, "n"], from: 3, track_total_hits: 20 },
  {
    sort: ["@timestamp", "n"],
    search_after: [sampleStartMs + 6e6, 0],
    track_total_hits: false,
    _source: ["kubernetes.pod*", "n"],
  },
  {
    sort: [{ level: "desc" }, "tags.keyword", "n"],
    size: 500,
    _source: { includes: "kubernetes", excludes: "*.pod_name" },
  },
  { sort: "n", _source: false, fields: ["kubernetes.*", "cached", { field: "@timestamp", format: "epoch_millis" }] },
];
