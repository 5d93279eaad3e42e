import { ContainerLog, containerLogMetadata } from "../../addons/logging/core/container_log.ts";
import { protocols } from "../../addons/logging/mod.ts";
import { askBy, sampleMappings, sampleStartMs, testStore } from "../../addons/logging/testing.ts";
import { prng } from "../../base/prng.ts";
import { CliError, exitCode } from "../../cluster/system/errors.ts";
import { run } from "../../tests/e2e/harness.ts";
import { startOpenSearch } from "../../tests/long/opensearch.ts";
import type { Figures } from "./figures.ts";
import { requires } from "../../platform/deno/test_tools.ts";

export interface SearchOptions {
  readonly lines: number;
  readonly rounds: number;
  readonly against: "opensearch" | undefined;
}

const pods = 200;
const batchLines = 1_000;
const dayMs = 86_400_000;
const newest = (query: string) => ({ query: { query_string: { query } }, size: 100, sort: { "@timestamp": "desc" } });
const errorsOf = (round: number) => `kubernetes.namespace_name:ns-${round % 20} AND level:error`;

/** Each round uses a different query, so that results are not served from a cache. */
const searches: Record<string, (round: number) => { request: object; grep?: string }> = {
  "namespace and level": (round) => ({ request: newest(errorsOf(round)), grep: ` ns-${round % 20} ERROR ` }),
  "a rare word": (round) => ({ request: newest(`u${round}x`), grep: `u${round}x` }),
  "a phrase in an hour": (round) => {
    const from = sampleStartMs + round % 24 * dayMs / 24;
    return { request: newest(`message:"timed out" AND @timestamp:[${from} TO ${from + dayMs / 24}]`) };
  },
  "errors by time": (round) => ({
    request: {
      ...newest(errorsOf(round)),
      aggs: { a: { date_histogram: { field: "@timestamp", fixed_interval: "30m" } } },
    },
  }),
  "errors by pod": (round) => ({
    request: { ...newest(errorsOf(round)), aggs: { a: { terms: { field: "kubernetes.pod_name" } } } },
  }),
};

/** Searches a day's logs of 200 pods in our store, with grep, and in OpenSearch. The hit counts must agree. */
export async function benchSearch(
  { lines, rounds, against }: SearchOptions,
  figures: Figures,
  signal: AbortSignal,
): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const missing = against && requires("opensearch");
  if (missing) throw new CliError(exitCode.usage, missing);
  // The lines fill about half of this limit.
  const store = stack.use(await testStore({ maxBytes: Math.max(1024 ** 3, 1_000 * lines) }));
  const server = stack.use(
    Deno.serve(
      { hostname: "127.0.0.1", port: 0, onListen() {} },
      (request) => store.fetch(new URL(request.url).pathname, { method: request.method, body: request.body }),
    ),
  );
  const targets = [{
    name: "ours",
    ask: askBy((path, init) => fetch(`http://127.0.0.1:${server.addr.port}${path}`, init)),
  }];
  if (against) targets.push({ name: against, ...await startOpenSearch(stack, ["-Xms2g", "-Xmx2g"]) });
  const file = `${store.directory}/plain.txt`;

  for (const { name, ask } of targets) {
    await ask("PUT /_index_template/t", { index_patterns: ["logstash-*"], template: { mappings: sampleMappings } });
    let ms = 0;
    let written = 0;
    for (const { bulk, plain, count } of batches(lines)) {
      signal.throwIfAborted();
      if (name === "ours") await Deno.writeTextFile(file, plain, { append: true });
      const startedAt = performance.now();
      if ((await ask("POST /_bulk", bulk)).errors !== false) {
        throw new CliError(exitCode.violated, `${name} refuses lines`);
      }
      ms += performance.now() - startedAt;
      if ((written += count) < lines / 10) continue;
      figures.add(`lines stored, ${name}`, "a second", 1000 * written / ms);
      ms = 0;
      written = 0;
    }
    await ask("POST /_refresh");
  }
  const [index] = await store.ask("GET /_cat/indices?format=json");
  figures.add("a stored line, ours", "bytes", parseInt(index["store.size"]) / lines);

  for (const [what, make] of Object.entries(searches)) {
    for (let round = 0; round < rounds; round++) {
      signal.throwIfAborted();
      const { request, grep } = make(round);
      const totals: number[] = [];
      for (const { name, ask } of targets) {
        totals.push(
          (await figures.time(`${what}, ${name}`, () => ask("POST /logstash-*/_search", request))).hits.total.value,
        );
      }
      if (grep !== undefined) {
        const { stdout } = await figures.time(
          `${what}, grep`,
          () => run("grep", ["-cF", grep, file], { env: { LC_ALL: "C" } }),
        );
        totals.push(Math.min(10_000, Number(stdout)));
      }
      if (new Set(totals).size > 1) throw new CliError(exitCode.violated, `${what}: the counts differ: ${totals}`);
    }
  }
}

/** Generates log batches in the collectors' bulk format. Every call yields the same data. */
function* batches(lines: number): Generator<{ bulk: string; plain: string; count: number }> {
  const random = prng(1);
  const logs = Array.from({ length: pods }, (_, n) => {
    const metadata = {
      namespace: `ns-${n % 20}`,
      name: `web-${n}`,
      uid: `${n}`.padEnd(36, "a"),
      labels: { app: "web" },
    };
    const pod = { metadata, spec: { nodeName: `worker-${n % 3}`, containers: [] } };
    return new ContainerLog(metadata.uid, containerLogMetadata(pod, { name: "web", image: "example.test/web:1" }));
  });
  for (let first = 0; first < lines; first += batchLines) {
    const count = Math.min(batchLines, lines - first);
    let plain = "";
    const entries = Array.from({ length: count }).flatMap((_, at) => {
      const time = new Date(sampleStartMs + (first + at) * dayMs / lines).toISOString();
      const pod = random.int(pods);
      const [level, end] = random.int(50) === 0 ? ["ERROR", "upstream timed out"] : ["INFO", "status=200"];
      const text = `${level} GET /api/orders/${random.int(1e6)} user=u${random.int(50_000)}x took ${
        random.int(900)
      } ms ${end}\n`;
      plain += `${time} web-${pod} ns-${pod % 20} ${text}`;
      return logs[pod]?.push(`${time} ${text}`) ?? [];
    });
    yield { bulk: protocols.elasticsearch.body(entries, sampleStartMs + dayMs), plain, count };
  }
}
