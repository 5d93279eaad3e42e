import assert from "node:assert/strict";
import {
  apiVersionOf,
  customResourceDefinitions,
  flowSchemas,
  namespaces,
  pathOf,
  persistentVolumeClaims,
  persistentVolumes,
  type ResourceInfo,
  validatingAdmissionPolicies,
  volumeAttributesClasses,
} from "../../api/resources.ts";
import { gatedKinds } from "../../api/kinds/gated.ts";
import { kinds } from "../../api/kinds/mod.ts";
import { isServed } from "../../api/versions/apis.ts";
import { featuresOf } from "../../api/versions/mod.ts";
import { start, type TestResponse, type TestServer, until } from "../testing.ts";

const strategic = { headers: { "content-type": "application/strategic-merge-patch+json" } };

const selfReporting = [customResourceDefinitions, flowSchemas, validatingAdmissionPolicies];

function minimal(info: ResourceInfo): Record<string, unknown> & { metadata: { name: string } } {
  const { metadata, ...rest } = [...kinds, ...gatedKinds.flat()].find((kind) => kind.info === info)?.example ?? {};
  return {
    apiVersion: apiVersionOf(info),
    kind: info.kind,
    metadata: { name: `least-${info.singular}`, ...(metadata ?? {}) },
    ...rest,
  };
}

function good(answer: TestResponse, code: number, what: string): TestResponse {
  assert.equal(answer.code, code, `${what}: ${JSON.stringify(answer.body)}`);
  return answer;
}

/** Create, read, list, table, watch, both kinds of patch, update, status, delete. */
async function live(server: TestServer, info: ResourceInfo): Promise<void> {
  const object = minimal(info);
  const { name } = object.metadata;
  const what = `${apiVersionOf(info)} ${info.kind}`;
  const collection = pathOf(info, info.namespaced ? "default" : undefined);
  const path = `${collection}/${encodeURIComponent(name)}`;
  const watch = await server.watch(`${collection}?watch=true&fieldSelector=metadata.name=${name}`);

  let created = good(await server.post(`${collection}?fieldValidation=Strict`, object), 201, `create ${what}`).body;
  if (selfReporting.includes(info)) {
    created = (await until(() =>
      server.get(path), ({ body: { status } }) => Boolean(status.conditions ?? status.typeChecking))).body;
  }
  assert.equal(created.kind, info.kind);
  assert.equal(created.apiVersion, apiVersionOf(info));
  assert.match(created.metadata.uid, /^[0-9a-f-]{36}$/);
  good(await server.post(collection, object), 409, `create ${what} twice`);
  assert.deepEqual(good(await server.get(path), 200, `get ${what}`).body, created);

  const list = good(await server.get(collection), 200, `list ${what}`).body;
  assert.equal(list.kind, `${info.kind}List`);
  assert.ok(list.items.some((it: { metadata: { name: string } }) => it.metadata.name === name));
  const accept = "application/json;as=Table;v=v1;g=meta.k8s.io,application/json";
  const table = good(await server.get(path, { headers: { accept } }), 200, `table of ${what}`).body;
  assert.equal(table.kind, "Table");
  assert.ok(table.rows[0].cells.length >= table.columnDefinitions.length, `columns of ${what}`);

  const merged = good(await server.patch(path, { metadata: { labels: { m: "1" } } }), 200, `merge ${what}`).body;
  assert.equal(merged.metadata.labels.m, "1");
  // An EndpointSlice's labels say whose it is.
  const generation = created.kind === "EndpointSlice" ? 2 : created.metadata.generation;
  assert.equal(merged.metadata.generation, generation, `${what}: the generation after a new label`);
  const patched = good(
    await server.patch(path, { metadata: { annotations: { s: "1" } } }, strategic),
    200,
    `strategic merge ${what}`,
  ).body;
  assert.deepEqual([patched.metadata.labels.m, patched.metadata.annotations.s], ["1", "1"]);
  const replaced = good(
    await server.put(path, { ...patched, metadata: { ...patched.metadata, labels: { u: "1" } } }),
    200,
    `update ${what}`,
  ).body;
  assert.deepEqual(replaced.metadata.labels, info === namespaces ? replaced.metadata.labels : { u: "1" });
  good(await server.put(path, { ...patched }), 409, `update ${what} of an old version`);

  // The server itself writes the status of these, against all others.
  if (info.subresources.includes("status") && !selfReporting.includes(info)) {
    const condition = {
      type: info.kind === "PodCertificateRequest" ? "Denied" : "T",
      status: "True",
      reason: "R",
      message: "m",
      lastTransitionTime: "2026-01-01T00:00:00Z",
    };
    const marked = good(
      await server.patch(`${path}/status`, { spec: { bogus: 1 }, status: { conditions: [condition] } }, strategic),
      200,
      `status of ${what}`,
    ).body;
    assert.deepEqual(marked.spec, replaced.spec, `${what}: /status leaves the spec`);
    assert.deepEqual(good(await server.get(`${path}/status`), 200, `get status of ${what}`).body, marked);
    const spoiled = good(await server.patch(path, { status: null }), 200, `patch of ${what} with a status`).body;
    assert.deepEqual(spoiled.status, marked.status, `${what}: the object's own path leaves the status`);
  }
  if (info.subresources.includes("scale")) {
    const scaled = good(await server.patch(`${path}/scale`, { spec: { replicas: 3 } }), 200, `scale ${what}`).body;
    assert.equal(scaled.spec.replicas, 3);
    assert.equal(scaled.status.selector, "a=b", `${what}: the scale's selector`);
    assert.equal((await server.get(path)).body.spec.replicas, 3);
  }

  // Claims and volumes are kept for whoever uses them, until a controller says that nobody does.
  if ([persistentVolumeClaims, persistentVolumes, volumeAttributesClasses].includes(info)) {
    good(await server.patch(path, { metadata: { finalizers: null } }), 200, `let ${what} go`);
  }
  good(await server.delete(path, { gracePeriodSeconds: 0, propagationPolicy: "Background" }), 200, `delete ${what}`);
  if (info === namespaces) {
    await watch.cancel();
    return;
  }
  // A definition waits for its instances.
  const isGone = (it: TestResponse) => info !== customResourceDefinitions || it.code === 404;
  good(await until(() => server.get(path), isGone), 404, `get of the deleted ${what}`);
  assert.equal((await watch.next()).type, "ADDED");
  let event = await watch.next();
  while (event.type === "MODIFIED") event = await watch.next();
  assert.equal(event.type, "DELETED", `watch of ${what}`);
  await watch.cancel();
}

Deno.test("every served kind supports create, get, list, table, watch, patch, update, status, scale and delete", async (t) => {
  await using server = await start();
  good(await server.post("/api/v1/namespaces/default/serviceaccounts", { metadata: { name: "default" } }), 201, "sa");
  for (const { info } of kinds) await t.step(`${info.resource}.${info.group}`, () => live(server, info));
});

Deno.test("every served kind, with a few exceptions, rejects an empty object", async () => {
  await using server = await start();
  good(await server.post("/api/v1/namespaces/default/serviceaccounts", { metadata: { name: "default" } }), 201, "sa");
  // Upstream accepts objects of these resources with nothing but a name.
  const free = new Set([
    ...["configmaps", "secrets", "serviceaccounts", "namespaces", "nodes", "leases", "roles", "clusterroles"],
    ...["limitranges", "resourcequotas", "endpoints", "podtemplates", "controllerrevisions", "priorityclasses"],
    ...["mutatingwebhookconfigurations", "validatingwebhookconfigurations", "networkpolicies", "csidrivers"],
    ...["csinodes", "poddisruptionbudgets", "deviceclasses", "resourceclaims", "resourceclaimtemplates", "events"],
  ]);
  const taken: string[] = [];
  for (const { info } of kinds) {
    if (free.has(info.resource)) continue;
    const { apiVersion, kind, metadata } = minimal(info);
    const answer = await server.post(pathOf(info, "default"), { apiVersion, kind, metadata });
    if (answer.code !== 422) taken.push(`${info.resource}: ${answer.code}`);
  }
  assert.deepEqual(taken, []);
});

for (const kubernetesVersion of ["1.36", "1.37"] as const) {
  Deno.test(`every feature-gated kind of Kubernetes ${kubernetesVersion} can be created, read, printed, changed and deleted`, async () => {
    const featureGates = [
      "ClusterTrustBundle",
      "GenericWorkload",
      "PodCertificateRequest",
      "StorageVersionMigrator",
    ] as const;
    const features = featuresOf({ kubernetesVersion, featureGates });
    await using server = await start({ config: { features } });
    const served = gatedKinds.flat().filter(({ info }) => isServed(features, info));
    assert.equal(served.length, kubernetesVersion === "1.36" ? 5 : 9);
    for (const { info } of served) await live(server, info);
  });
}
