/** Objects as commit 9da5d0b stored them, which today's rules would refuse or default otherwise. */
import assert from "node:assert/strict";
import { apiVersionOf, pathOf, type ResourceInfo } from "../../api/resources.ts";
import { start, storeUnchecked, type TestServer } from "../testing.ts";
import * as resources from "../../api/resources.ts";

const labels = { app: "web" };
const containers = [{ name: "c", image: "web:1" }];

async function stored(server: TestServer, info: ResourceInfo, fields: object): Promise<string> {
  const namespace = info.namespaced ? "default" : undefined;
  const metadata = { name: "old", namespace, uid: "u", generation: 1, finalizers: ["no-domain"] };
  const key = ["/registry", info.resource, namespace, "old"].filter((part) => part !== undefined).join("/");
  await storeUnchecked(server.store, key, { apiVersion: apiVersionOf(info), kind: info.kind, metadata, ...fields });
  return `${pathOf(info, namespace)}/old`;
}

const invalidObjects: readonly [ResourceInfo, object][] = [
  [resources.pods, { spec: { containers, hostAliases: [{ ip: "010.0.0.1" }], volumes: [{ name: "v", nfs: {} }] } }],
  [resources.jobs, {
    spec: {
      manualSelector: true,
      selector: { matchLabels: labels },
      backoffLimitPerIndex: 1,
      template: { metadata: { labels }, spec: { containers, restartPolicy: "Never" } },
    },
    status: { active: 1, conditions: [{ type: "Complete", status: "True" }] },
  }],
  [resources.resourceQuotas, { spec: { hard: { "request.cpu": "1" }, scopes: ["Typo"] } }],
  [resources.limitRanges, { spec: { limits: [{ type: "container", min: { cpu: "2" }, max: { cpu: "1" } }] } }],
  [resources.persistentVolumes, { spec: { accessModes: ["ReadWriteOnce"], csi: { driver: "Bad name" } } }],
  [resources.endpointSlices, { addressType: "IPv4", endpoints: [{ addresses: ["::1"] }] }],
];

Deno.test("a stored object that fails today's validation can still be read, updated in other fields and deleted", async () => {
  await using server = await start();
  await server.post("/api/v1/namespaces/default/serviceaccounts", { metadata: { name: "default" } });
  for (const [info, fields] of invalidObjects) {
    const collection = pathOf(info, info.namespaced ? "default" : undefined);
    assert.equal((await server.post(collection, { metadata: { name: "new" }, ...fields })).code, 422, info.kind);
    const path = await stored(server, info, fields);
    const read = await server.get(path);
    assert.equal((await server.put(path, read.body)).code, 200, info.kind);
    assert.equal((await server.patch(path, { metadata: { labels: { a: "b" } } })).code, 200, info.kind);
    assert.equal((await server.patch(path, { metadata: { labels: { "bad key": "" } } })).code, 422, info.kind);
    assert.equal((await server.delete(path)).code, 200, info.kind);
    assert.equal((await server.patch(path, { metadata: { finalizers: null } })).code, 200, info.kind);
    assert.equal((await server.get(path)).code, 404, info.kind);
  }
});

Deno.test("adding the defaults and zero values that a stored Deployment lacks does not increment its generation", async () => {
  await using server = await start();
  const path = await stored(server, resources.deployments, {
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } },
  });
  const { code, body } = await server.patch(path, { metadata: { labels: { a: "b" } } });
  assert.deepEqual([code, body.metadata.generation], [200, 1]);
});

Deno.test("pods are still admitted when the stored default PriorityClass has an invalid preemptionPolicy", async () => {
  await using server = await start();
  await server.post("/api/v1/namespaces/default/serviceaccounts", { metadata: { name: "default" } });
  await stored(server, resources.priorityClasses, { value: 7, globalDefault: true, preemptionPolicy: "never" });
  const { body } = await server.post(pathOf(resources.pods, "default"), {
    metadata: { name: "p" },
    spec: { containers },
  });
  assert.deepEqual([body.spec?.priority, body.spec?.preemptionPolicy], [7, "PreemptLowerPriority"]);
});
