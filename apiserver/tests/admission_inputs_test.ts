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

Deno.test("the failurePolicy Ignore covers a webhook's undecodable patch only from 1.34 on", async () => {
  async function codeIn(kubernetesVersion: KubernetesVersion): Promise<number> {
    await using server = await start({
      config: { features: featuresOf({ kubernetesVersion }) },
      postHttps({ body }) {
        const { request: { uid }, ...head } = JSON.parse(body);
        const response = { uid, allowed: true, patchType: "JSONPatch", patch: btoa("{") };
        return Promise.resolve(Response.json({ ...head, response }));
      },
    });
    const webhooks = [{
      name: "a.example.com",
      admissionReviewVersions: ["v1"],
      sideEffects: "None",
      failurePolicy: "Ignore",
      clientConfig: { url: "https://hook.example.com/" },
      rules,
    }];
    await server.post(`${admission}/mutatingwebhookconfigurations`, { metadata, webhooks });
    return (await server.post(roles, { metadata })).code;
  }
  assert.deepEqual([await codeIn("1.33"), await codeIn("1.34")], [500, 201]);
});
