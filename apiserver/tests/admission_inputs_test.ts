import assert from "node:assert/strict";
import type { Json } from "../../api/json_value.ts";
import { featuresOf, type KubernetesVersion } from "../../api/versions/mod.ts";
import { start } from "../testing.ts";

const admission = "/apis/admissionregistration.k8s.io/v1";
const group = "rbac.authorization.k8s.io";
const roles = `/apis/${group}/v1/namespaces/default/roles`;
const rules = [{ apiGroups: [group], apiVersions: ["v1"], operations: ["CREATE"], resources: ["roles"] }];
const metadata = { name: "a" };

Deno.test("a policy sees null in an unset field that Go writes as null", async () => {
  await using server = await start();
  const validations = [{ expression: "object.rules == null" }];
  const spec = { matchConstraints: { resourceRules: rules }, validations };
  await server.post(`${admission}/validatingadmissionpolicies`, { metadata, spec });
  const binding = { metadata, spec: { policyName: "a", validationActions: ["Deny"] } };
  await server.post(`${admission}/validatingadmissionpolicybindings`, binding);
  const create = async (name: string, fields: Json) =>
    (await server.post(roles, { metadata: { name }, ...fields })).code;
  assert.equal(await create("unset", {}), 201);
  assert.equal(await create("set", { rules: [{ apiGroups: [""], resources: ["pods"], verbs: ["get"] }] }), 422);
});

async function codeIn(kubernetesVersion: KubernetesVersion, failurePolicy: string, fields: Json): Promise<number> {
  await using server = await start({
    config: { features: featuresOf({ kubernetesVersion }) },
    postHttps({ body }) {
      const { request: { uid }, ...head } = JSON.parse(body);
      const response = { uid, allowed: true, ...fields };
      return Promise.resolve(Response.json({ ...head, response }));
    },
  });
  const webhooks = [{
    name: "a.example.com",
    admissionReviewVersions: ["v1"],
    sideEffects: "None",
    failurePolicy,
    clientConfig: { url: "https://hook.example.com/" },
    rules,
  }];
  await server.post(`${admission}/mutatingwebhookconfigurations`, { metadata, webhooks });
  return (await server.post(roles, { metadata })).code;
}

Deno.test("the failurePolicy Ignore covers a webhook's undecodable patch only from 1.34 on", async () => {
  const garbled = { patchType: "JSONPatch", patch: btoa("{") };
  assert.deepEqual([await codeIn("1.33", "Ignore", garbled), await codeIn("1.34", "Ignore", garbled)], [500, 201]);
});

Deno.test("a webhook's response with a field of the wrong type is a failed call", async () => {
  for (
    const fields of [{ status: "ok" }, { status: { code: "200" } }, { warnings: "w" }, { auditAnnotations: { a: 1 } }]
  ) {
    assert.equal(await codeIn("1.34", "Fail", fields), 500);
  }
  assert.equal(await codeIn("1.34", "Fail", { status: null, warnings: null }), 201);
});
