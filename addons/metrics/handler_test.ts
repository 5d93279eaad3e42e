import assert from "node:assert/strict";
import type { PeerIdentity, RequestContext } from "../../platform/mod.ts";
import { VirtualTime } from "../../platform/testing.ts";
import { readExposition } from "./core/exposition.ts";
import {
  metricsUrlOf,
  type PodSeries,
  readSeries,
  scrapeAnnotationProblem,
  scrapeAnnotations,
} from "./core/pod_series.ts";
import { type NodeMeters, updateMeters } from "./core/usage.ts";
import { createHandler } from "./handler.ts";
import { queryParameters } from "./types.ts";

const pod = {
  metadata: { name: "web", namespace: "shop", uid: "u", labels: { app: "web" } },
  spec: { nodeName: "n", containers: [] },
};
const point = { atMs: 0, windowMs: 1, cores: 1, memoryBytes: 1 };
const proxy: PeerIdentity = { commonName: "proxy", organizations: [] };
const usage = "metrics.k8s.io/v1beta1/namespaces/shop/pods";

/** Ann may read everything, and nobody else anything. */
function server() {
  const meters = new Map<string, NodeMeters>();
  const series = new Map<string, PodSeries>();
  const handler = createHandler({
    view: {
      nodes: () => [],
      pods: () => [pod],
      metersOf: (node) => meters.get(node),
      series,
      history: { of: (key) => key === "shop/web" ? [point] : [] },
    },
    auth: {
      check: async ({ peer }) =>
        peer?.commonName === "ann" ? { allowed: true } : { allowed: false, status: 403, message: "no" },
    },
    clock: new VirtualTime(),
    proxyNames: ["proxy"],
    isReady: () => true,
  });
  return {
    handler,
    hear(text: string, atMs: number) {
      meters.set("n", updateMeters(readExposition(text, atMs), meters.get("n")));
      series.set("u", readSeries(readExposition(text, atMs), series.get("u"), atMs));
    },
    async get(path: string, by: Partial<RequestContext> = { proxyPeer: proxy }) {
      const request = new Request(`https://test/apis/${path}`, { headers: { "x-remote-user": "ann" } });
      return await (await handler(request, {
        peer: null,
        remoteAddress: "",
        upgradeWebSocket: () => assert.fail(),
        ...by,
      })).json();
    },
  };
}

function container(name: string, cpuSeconds: number, startedAt = 0): string {
  return Object.entries({
    cpu_usage_seconds_total: cpuSeconds,
    memory_working_set_bytes: 2048,
    start_time_seconds: startedAt,
  })
    .map(([metric, value]) => `container_${metric}{container="${name}",namespace="shop",pod="web"} ${value}\n`).join(
      "",
    );
}

Deno.test("metrics.k8s.io lists a pod only after two scrapes of each of its containers without a restart between them", async () => {
  const { hear, get } = server();
  hear(container("a", 1), 0);
  assert.equal((await get(`${usage}/web`)).message, 'podmetrics.metrics.k8s.io "shop/web" not found');
  for (const _repeated of [1, 2]) hear(container("a", 1.5), 2000);
  const { window, containers } = await get(`${usage}/web`);
  assert.deepEqual([window, containers], ["2s", [{ name: "a", usage: { cpu: "250m", memory: "2Ki" } }]]);
  assert.equal((await get(`${usage}?labelSelector=app=web`)).items.length, 1);
  assert.equal((await get(`${usage}?labelSelector=app=db`)).items.length, 0);
  hear(container("a", 2) + container("b", 1), 4000);
  assert.deepEqual((await get(usage)).items, []);
  hear(container("a", 3, 5) + container("b", 1), 6000);
  assert.deepEqual((await get(usage)).items, []);
});

Deno.test("custom metrics are sums of gauges and rates of counters, also across a counter reset", async () => {
  const { hear, get } = server();
  const value = async (metric: string) => {
    const { items, code } = await get(`custom.metrics.k8s.io/v1beta2/namespaces/shop/pods/%2A/${metric}`);
    return code ?? items[0].value;
  };
  hear('hits_total{code="200"} 10\nhits_total{code="500"} 9\nqueue 1.5', 0);
  assert.deepEqual([await value("hits"), await value("queue")], [404, "1500m"]);
  hear('hits_total{code="200"} 30\nhits_total{code="500"} 5', 5000);
  assert.deepEqual([await value("hits"), await value("hits?metricLabelSelector=code=500"), await value("queue")], [
    "5",
    "1",
    404,
  ]);
});

Deno.test("createHandler() trusts X-Remote-User only from the front proxy, and rejects invalid queries", async () => {
  const { get } = server();
  for (const by of [{}, { peer: proxy }, { proxyPeer: { ...proxy, commonName: "other" } }]) {
    assert.equal((await get(usage, by)).code, 403);
  }
  const wrong = {
    "?labelSelector=a in": 400,
    "?fieldSelector=a": 400,
    "?fieldSelector=a=b": 400,
    "/%ff": 400,
    "?watch=1": 405,
    "/web/log": 404,
  };
  for (const [rest, code] of Object.entries(wrong)) assert.equal((await get(usage + rest)).code, code, rest);
});

Deno.test("metricsUrlOf() always returns a scrape URL on the pod's IP, even if annotations try to inject another host", () => {
  const url = (port: string, path: string) => {
    const annotations = { "prometheus.io/scrape": "true", "prometheus.io/port": port, "prometheus.io/path": path };
    return metricsUrlOf({ metadata: { annotations }, status: { phase: "Running", podIP: "10.0.0.1" } });
  };
  assert.equal(url("80", "@other.test/"), "http://10.0.0.1:80/@other.test/");
  assert.equal(url("80@other.test", "/"), null);
});

Deno.test("a pod's usage history is served under its namespace, and is 404 through the nodes path", async () => {
  const { get } = server();
  assert.deepEqual((await get(`${usage}/web/history`)).points, [{
    timestamp: "1970-01-01T00:00:00Z",
    usage: { cpu: "1", memory: "1" },
  }]);
  assert.equal((await get("metrics.k8s.io/v1beta1/nodes/shop%2Fweb/history")).code, 404);
});

Deno.test("Heapster's model API lists names and returns series, only to users who may read metrics", async () => {
  const { hear, get } = server();
  for (const second of [1, 2]) hear(container("metrics", second / 4), second * 1000);
  const model = "../api/v1/model/namespaces/shop";
  const values = ({ metrics }: { metrics: { value: number }[] }) => metrics.map(({ value }) => value);
  assert.deepEqual([await get(`${model}/pods/`), await get(`${model}/pods/web/containers`)], [["web"], ["metrics"]]);
  assert.ok((await get(`${model}/metrics/`)).includes("cpu/usage_rate"));
  assert.deepEqual(values(await get(`${model}/metrics/cpu/usage_rate`)), [1000, 250]);
  assert.deepEqual(values(await get(`${model}/pods/web/metrics/cpu/usage_rate?start=1971-01-01T00:00:00Z`)), [250]);
  assert.deepEqual(values(await get(`${model}/pods/web/containers/metrics/metrics/memory/usage`)), [2048]);
  assert.deepEqual((await get(`${model}/pod-list/web,none/metrics/memory/usage`)).items.map(values), [[1, 2048], []]);
  const refused = [get(`${model}/metrics/memory/usage?end=soon`), get(`${model}/pods`, {}), get(`${model}/other`)];
  assert.deepEqual((await Promise.all(refused)).map(({ code }) => code), [400, 403, 404]);
});

Deno.test("metrics.k8s.io/v1 answers as v1beta1 does, under its own version", async () => {
  const { get } = server();
  const beta = await get(usage);
  const stable = await get(usage.replace("v1beta1", "v1"));
  assert.deepEqual(stable, { ...beta, kind: "PodMetricsList", apiVersion: "metrics.k8s.io/v1" });
});

Deno.test("each query parameter of the metrics add-on changes the response, and any other gets a warning", async () => {
  const { hear, handler } = server();
  for (const at of [0, 2000]) hear(`${container("a", at)}queue{code="1"} 1\n`, at);
  const context = {
    peer: { commonName: "ann", organizations: [] },
    remoteAddress: "",
    upgradeWebSocket: () => assert.fail(),
  };
  const get = async (path: string) => await handler(new Request(`https://test${path}`), context);
  const model = "/api/v1/model/namespaces/shop/pods/web/metrics/cpu/usage_rate";
  const examples = {
    labelSelector: [`/apis/${usage}`, "app=db"],
    fieldSelector: [`/apis/${usage}`, "metadata.name=db"],
    metricLabelSelector: ["/apis/custom.metrics.k8s.io/v1beta2/namespaces/shop/pods/*/queue", "code=2"],
    watch: [`/apis/${usage}`, "true"],
    start: [model, "2100-01-01T00:00:00Z"],
    end: [model, "1960-01-01T00:00:00Z"],
  } as const;
  for (const name of queryParameters) {
    const [path, value] = examples[name];
    const plain = await get(path);
    assert.deepEqual([plain.status, plain.headers.get("warning")], [200, null], name);
    assert.notEqual(await (await get(`${path}?${name}=${value}`)).text(), await plain.text(), name);
  }
  assert.match((await get(`${model}?limit=1&labels=a`)).headers.get("warning") ?? "", /labels has no effect/);
});

Deno.test("each prometheus.io annotation changes what is scraped, and any other gets a note", () => {
  const annotated = (key: string, value: string) => ({
    metadata: { annotations: { "prometheus.io/scrape": "true", [`prometheus.io/${key}`]: value } },
    spec: { containers: [{ name: "a", ports: [{ containerPort: 80 }] }] },
    status: { phase: "Running", podIP: "192.0.2.1" },
  });
  for (const key of scrapeAnnotations) {
    assert.notEqual(metricsUrlOf(annotated(key, "81")), metricsUrlOf(annotated("scrape", "true")), key);
    assert.equal(scrapeAnnotationProblem(annotated(key, "81")), undefined);
  }
  assert.match(scrapeAnnotationProblem(annotated("scheme", "https")) ?? "", /scheme has no effect/);
  assert.match(scrapeAnnotationProblem(annotated("port", "web")) ?? "", /not scraped/);
  const finished = { ...annotated("port", "81"), status: { phase: "Succeeded", podIP: "192.0.2.1" } };
  assert.equal(scrapeAnnotationProblem(finished), undefined);
});
