import assert from "node:assert/strict";
import { parseMetrics } from "../../platform/deno/test_metrics.ts";
import { createMetrics } from "../../platform/metrics.ts";
import type { Exchange } from "../exchange.ts";
import { recordRequestMetrics } from "./metrics.ts";

Deno.test("recordRequestMetrics() excludes webhook and queue waits from the SLI latency, and counts terminated requests", async () => {
  const metrics = createMetrics();
  let nowMs = 0;
  const filter = recordRequestMetrics(metrics, { now: () => nowMs, monotonic: () => nowMs });
  const peer = { commonName: "jane", organizations: [], expiresAtMs: 63_000 };
  // The filter reads no other field.
  const exchange = { info: { kind: "nonResource", method: "GET" }, context: { peer } } as unknown as Exchange;
  await filter(exchange, () => {
    nowMs += 3_000;
    Object.assign(exchange, { waitedMs: 2_500, isTerminated: true });
    return Promise.resolve(new Response(null, { status: 429 }));
  });
  const samples = parseMetrics(metrics.text());
  const values = (name: string) => [...samples.get(`apiserver_${name}`)?.values() ?? []];
  assert.deepEqual(values("request_duration_seconds_sum"), [3]);
  assert.deepEqual(values("request_sli_duration_seconds_sum"), [0.5]);
  assert.deepEqual(values("request_terminations_total"), [1]);
  assert.deepEqual(values("client_certificate_expiration_seconds_sum"), [60]);
});
