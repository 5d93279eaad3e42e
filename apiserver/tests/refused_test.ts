import assert from "node:assert/strict";
import { kindOf } from "../../api/kinds/mod.ts";
import { start, storeUnchecked } from "../testing.ts";
import * as resources from "../../api/resources.ts";

/** The codes are those of kube-apiserver 1.34. */

const configMaps = "/api/v1/namespaces/default/configmaps";
const selector = { matchExpressions: [{ key: "a", operator: "in", values: ["b"] }] };
const webhook = {
  name: "a.example.com",
  admissionReviewVersions: ["v1"],
  sideEffects: "None",
  failurePolicy: "Ignore",
  clientConfig: { service: { name: "none", namespace: "default" } },
  rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["configmaps"] }],
};

Deno.test("DELETE with failed preconditions, invalid options or a protected target is rejected and deletes nothing", async () => {
  await using server = await start();
  await server.post("/api/v1/namespaces", { metadata: { name: "kept" } });
  await server.post(configMaps, { metadata: { name: "a" } });
  const classes = "/apis/scheduling.k8s.io/v1/priorityclasses";
  const cases: [number, string, object?][] = [
    [405, "/api/v1/namespaces"],
    [405, "/api/v1/namespaces/"],
    [409, `${configMaps}/a?uid=other`],
    [409, `${configMaps}/a?resourceVersion=1`],
    [409, `${configMaps}?uid=other`],
    [409, `${configMaps}/a`, { preconditions: { uid: "" } }],
    [409, `${configMaps}/a`, { preconditions: { resourceVersion: "" } }],
    [422, `${configMaps}/a?propagationPolicy=`],
    [400, `${configMaps}/a`, { apiVersion: "v1", kind: "Pod" }], // 500 upstream
    [403, `${classes}/system-node-critical`],
  ];
  for (const [code, path, body] of cases) assert.equal((await server.delete(path, body)).code, code, path);
  assert.equal((await server.get(`${configMaps}/a`)).code, 200);
  assert.equal((await server.get("/api/v1/namespaces/kept")).body.status.phase, "Active");
  assert.equal((await server.delete(classes)).code, 200);
  assert.equal((await server.get(classes)).body.items.length, 2);
});

Deno.test("invalid selectors, tolerations and conditions, and missing required lists, are rejected across kinds", async () => {
  await using server = await start();
  async function refusedAt(info: resources.ResourceInfo, fields: object, spec?: object): Promise<string> {
    const { example } = kindOf(info);
    const more = spec === undefined ? {} : { spec: { ...example["spec"] as object, ...spec } };
    const path = resources.pathOf(info, info.namespaced ? "default" : undefined);
    const { code, body } = await server.post(path, { metadata: { name: "x" }, ...example, ...fields, ...more });
    assert.equal(code, 422, info.kind);
    return body.details.causes.map(({ field }: { field: string }) => field).join();
  }
  const hooks = resources.validatingWebhookConfigurations;
  const operator = "matchExpressions[0].operator";
  assert.equal(
    await refusedAt(hooks, { webhooks: [{ ...webhook, objectSelector: selector }] }),
    `webhooks[0].objectSelector.${operator}`,
  );
  assert.equal(
    await refusedAt(resources.clusterRoles, { aggregationRule: { clusterRoleSelectors: [selector] } }),
    `aggregationRule.clusterRoleSelectors[0].${operator},aggregationRule.clusterRoleSelectors[0]`,
  );
  assert.equal(
    await refusedAt(resources.persistentVolumes, {}, { nodeAffinity: { required: { nodeSelectorTerms: [selector] } } }),
    `spec.nodeAffinity.required.nodeSelectorTerms[0].${operator}`,
  );
  assert.equal(
    await refusedAt(resources.runtimeClasses, { scheduling: { tolerations: [{ key: "a", operator: "in" }] } }),
    "scheduling.tolerations.tolerations[0].operator",
  );
  assert.match(await refusedAt(resources.customResourceDefinitions, {}, { versions: undefined }), /spec.versions/);

  const budgets = "/apis/policy/v1/namespaces/default/poddisruptionbudgets";
  await server.post(budgets, { metadata: { name: "b" }, spec: {} });
  assert.equal((await server.patch(`${budgets}/b/status`, { status: { conditions: [{ type: "A" }] } })).code, 422);
});

Deno.test("invalid webhook configurations already in storage block no write, and can be patched and deleted", async () => {
  await using server = await start();
  const path = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/old";
  const everything = { matchExpressions: [{ key: "a", operator: "NotIn" }] };
  await storeUnchecked(server.store, "/registry/validatingwebhookconfigurations/old", {
    apiVersion: "admissionregistration.k8s.io/v1",
    kind: "ValidatingWebhookConfiguration",
    metadata: { name: "old", uid: "u" },
    webhooks: [
      { ...webhook, namespaceSelector: selector },
      { ...webhook, name: "c.example.com", admissionReviewVersions: undefined },
      { ...webhook, name: "b.example.com", failurePolicy: "Fail", objectSelector: everything },
    ],
  });
  assert.equal((await server.post(configMaps, { metadata: { name: "a" } })).code, 201);
  assert.equal((await server.patch(path, { metadata: { labels: { a: "b" } } })).code, 200);
  assert.equal((await server.delete(path)).code, 200);
});

Deno.test("the first server-side apply to an object without managedFields assigns its status fields to no manager", async () => {
  await using server = await start();
  const path = "/api/v1/namespaces/default/persistentvolumeclaims";
  const { example } = kindOf(resources.persistentVolumeClaims);
  const claim = { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "c" }, ...example };
  await server.post(path, claim);
  await server.patch(`${path}/c`, { metadata: { managedFields: [{}] } });
  const headers = { "content-type": "application/apply-patch+yaml" };
  const { body } = await server.patch(`${path}/c?fieldManager=me`, claim, { headers });
  assert.match(JSON.stringify(body.metadata.managedFields), /before-first-apply/);
  assert.doesNotMatch(JSON.stringify(body.metadata.managedFields), /f:status/);
});
