import assert from "node:assert/strict";
import { Shipper } from "../../addons/logging/collector/shipper.ts";
import { ContainerLog, containerLogMetadata } from "../../addons/logging/core/container_log.ts";
import { protocols } from "../../addons/logging/mod.ts";
import { bulkOf, sampleDocuments, sampleMappings, sampleSearches, testStore } from "../../addons/logging/testing.ts";
import { createTransport } from "../../client/mod.ts";
import { cliPlatform } from "../../cluster/mod.ts";
import { startOpenSearch } from "../long/opensearch.ts";
import { testWith } from "../../platform/deno/test_tools.ts";

testWith(["opensearch"], "logs beside a real OpenSearch", async (t) => {
  await using stack = new AsyncDisposableStack();
  const theirs = await startOpenSearch(stack, ["-Xms512m", "-Xmx512m", "-XX:TieredStopAtLevel=1"]);

  await t.step(`the log store answers ${sampleSearches.length} searches like OpenSearch`, async () => {
    await using ours = await testStore({ maxBytes: 1024 ** 2 });
    for (const { ask } of [ours, theirs]) {
      await ask("PUT /_index_template/t", { index_patterns: ["sample"], template: { mappings: sampleMappings } });
      assert.equal((await ask("POST /sample/_bulk?refresh=true", bulkOf(sampleDocuments(500)))).errors, false);
    }
    const differences: string[] = [];
    for (const search of sampleSearches) {
      const [a, b] = await Promise.all([ours, theirs].map(async ({ ask }) => {
        const { error, hits, aggregations } = await ask("POST /sample/_search", search);
        assert.equal(error, undefined, JSON.stringify([search, error]));
        return { total: hits.total, aggregations, hits: hits.hits.map((hit: object) => ({ ...hit, _id: "" })) };
      }));
      try {
        assert.deepEqual(a, b);
      } catch (error) {
        differences.push(
          `${JSON.stringify(search)}: ${a?.total?.value} and ${b?.total?.value} hits\n${String(error).slice(0, 600)}`,
        );
      }
    }
    assert.ok(differences.length === 0, differences.join("\n"));
  });

  await t.step("OpenSearch gets each collected line once, even if it rejects the line's fields", async () => {
    const platform = cliPlatform();
    const transport = stack.adopt(
      createTransport({ endpoints: [theirs.url], http2: false }, platform),
      (it) => it.close(),
    );
    const life = stack.adopt(new AbortController(), (it) => it.abort());
    stack.adopt(setTimeout(() => life.abort(), 120_000), clearTimeout);
    const shipper = new Shipper({ protocol: protocols.elasticsearch, transport }, life.signal, platform);
    const pod = { metadata: { namespace: "web", labels: { app: "a", "app.kubernetes.io/name": "a" } } };
    const text = ["same", "same", '{"at":"2026-01-01"}', '{"at":"no date"}'].map((each) =>
      `${new Date().toISOString()} ${each}\n`
    ).join("");
    for (const _twice of [1, 2]) {
      await shipper.ship(new ContainerLog("k", containerLogMetadata(pod, { name: "c" })).push(text), () => {});
    }
    await shipper.idle();
    await theirs.ask("POST /_refresh");
    assert.equal((await theirs.ask("GET /logstash-*/_count?q=kubernetes.namespace_name:web")).count, 4);
    assert.equal(
      (await theirs.ask("GET /logstash-*/_count?q=kubernetes.labels.app_kubernetes_io\\/name:a")).count,
      3,
    );
  });
});
