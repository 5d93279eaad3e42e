/** The store loses its quorum after each write of a request in turn. Clients repeat a request that gets a Retry-After. */
import assert from "node:assert/strict";
import { fromUtf8 } from "../../base/bytes.ts";
import { StoreError } from "../../store/types.ts";
import { limits } from "../limits.ts";
import { start, type TestResponse, type TestServer } from "../testing.ts";

const pods = "/api/v1/namespaces/default/pods";
const budgets = "/apis/policy/v1/namespaces/default/poddisruptionbudgets";
const labels = { app: "web" };
const spec = { nodeName: "n1", containers: [{ name: "c", image: "i" }] };
const atOnce = { gracePeriodSeconds: 0 };
const eviction = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name: "a" } };

const requests: Record<string, (api: TestServer) => Promise<TestResponse>> = {
  "a creation": (api) => api.post(pods, { metadata: { name: "c" }, spec }),
  "a patch": (api) => api.patch(`${pods}/a`, { metadata: { labels: { more: "x" } } }),
  "a graceful deletion": (api) => api.delete(`${pods}/a`),
  "a forced deletion": (api) => api.delete(`${pods}/a`, atOnce),
  "a deletion of a collection": (api) => api.delete(pods),
  "a forced deletion of a collection": (api) => api.delete(pods, atOnce),
  "an eviction": (api) => api.post(`${pods}/a/eviction`, eviction),
  "a forced eviction": (api) => api.post(`${pods}/a/eviction`, { ...eviction, deleteOptions: atOnce }),
  "an eviction without a budget": (api) => api.post(`${pods}/b/eviction`, { ...eviction, metadata: { name: "b" } }),
};

async function addPods(api: TestServer): Promise<void> {
  await api.post("/api/v1/namespaces/default/serviceaccounts", { metadata: { name: "default" } });
  for (const metadata of [{ name: "a", labels }, { name: "b" }]) {
    await api.post(pods, { metadata, spec });
    const status = { phase: "Running", conditions: [{ type: "Ready", status: "True" }] };
    await api.patch(`${pods}/${metadata.name}/status`, { status });
  }
  await api.post(budgets, { metadata: { name: "web" }, spec: { minAvailable: 0, selector: { matchLabels: labels } } });
  await api.patch(`${budgets}/web/status`, { status: { disruptionsAllowed: 1, observedGeneration: 1 } });
}

for (const [name, send] of Object.entries(requests)) {
  Deno.test(`${name} that loses the store gets a Retry-After only if it has written nothing`, async () => {
    for (let writesMax = 0;; writesMax++) {
      await using api = await start();
      await addPods(api);
      const txn = api.store.txn.bind(api.store);
      let writes = 0;
      api.store.txn = (request) =>
        writes++ < writesMax ? txn(request) : Promise.reject(new StoreError("NoLeader", "There is no quorum"));
      let response: TestResponse | undefined;
      void send(api).then((received) => response = received);
      while (response === undefined) await api.time.advance(limits.storeRetryForMs / 4);
      api.store.txn = txn;
      const { code, headers } = response;
      if (code < 300) return assert.ok(writesMax > 0, "the request has written");
      const expected = writesMax === 0 ? [503, true] : [504, false];
      assert.deepEqual([code, headers.has("retry-after")], expected, `after ${writesMax} writes`);
    }
  });
}

Deno.test("a deletion of a collection gets 504 if one write is refused and the outcome of a later one is unknown", async () => {
  await using api = await start();
  await addPods(api);
  api.store.txn = ({ compare }) => {
    const isFirst = compare.some(({ key }) => fromUtf8(key).endsWith("/a"));
    return Promise.reject(new StoreError(isFirst ? "NoLeader" : "Unavailable", "There is no quorum"));
  };
  const response = api.delete(pods);
  await api.time.advance(2 * limits.storeRetryForMs);
  assert.equal((await response).code, 504);
});
