import assert from "node:assert/strict";
import type { Json } from "../../api/json_value.ts";
import { validateClientConfig } from "../../api/rules/webhook_client.ts";
import { featuresOf, type KubernetesVersion } from "../../api/versions/mod.ts";
import { start, type TestServer } from "../testing.ts";

const admission = "/apis/admissionregistration.k8s.io/v1";
const group = "rbac.authorization.k8s.io";
const roles = `/apis/${group}/v1/namespaces/default/roles`;
const rules = [{ apiGroups: [group], apiVersions: ["v1"], operations: ["CREATE"], resources: ["roles"] }];
const metadata = { name: "a" };

async function enforce(server: TestServer, resource: string, expression: string): Promise<void> {
  const resourceRules = [{ apiGroups: ["*"], apiVersions: ["v1"], operations: ["*"], resources: [resource] }];
  const spec = { matchConstraints: { resourceRules }, validations: [{ expression }] };
  assert.equal((await server.post(`${admission}/validatingadmissionpolicies`, { metadata, spec })).code, 201);
  const binding = { metadata, spec: { policyName: "a", validationActions: ["Deny"] } };
  await server.post(`${admission}/validatingadmissionpolicybindings`, binding);
}

Deno.test("a policy sees a list that Go never omits as null if it is unset, and as empty if it was sent so", async () => {
  await using server = await start();
  await enforce(server, "roles", "!has(object.rules) || object.rules.all(r, false)");
  assert.equal((await server.post(roles, { metadata, rules: [] })).code, 201);
  assert.equal((await server.patch(`${roles}/a`, { rules: [] })).code, 200);
  assert.equal((await server.put(`${roles}/b`, { metadata: { name: "b" }, rules: [] })).code, 201);
  assert.match((await server.post(roles, { metadata: { name: "c" } })).body.message, /got 'types.Null', expected iter/);
});

Deno.test("an unlabelled Job gets its generated labels only after admission", async () => {
  await using server = await start();
  await enforce(server, "jobs", "!has(object.metadata.labels)");
  const template = { spec: { restartPolicy: "Never", containers: [{ name: "c", image: "i" }] } };
  const { body } = await server.post("/apis/batch/v1/namespaces/default/jobs", { metadata, spec: { template } });
  assert.equal(body.metadata.labels?.["job-name"], "a");
});

Deno.test("a policy sees a namespace without its kind and managedFields", async () => {
  await using server = await start();
  await server.patch("/api/v1/namespaces/default", { metadata: { labels: { a: "b" } } });
  await enforce(server, "roles", "has(dyn(namespaceObject).kind) || has(dyn(namespaceObject.metadata).managedFields)");
  assert.match((await server.post(roles, { metadata })).body.message, /failed expression/);
});

async function codeIn(
  kubernetesVersion: KubernetesVersion,
  failurePolicy: string,
  fields: Json,
  status = 200,
): Promise<number> {
  await using server = await start({
    config: { features: featuresOf({ kubernetesVersion }) },
    postHttps({ body }) {
      const { request: { uid }, ...head } = JSON.parse(body);
      const response = { uid, allowed: true, ...fields };
      return Promise.resolve(Response.json({ ...head, response }, { status }));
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
  await enforce(server, "roles", "object.rules != null");
  return (await server.post(roles, { metadata, rules: [] })).code;
}

Deno.test("the failurePolicy Ignore covers a webhook's undecodable patch only from 1.34 on", async () => {
  const garbled = { patchType: "JSONPatch", patch: btoa("{") };
  assert.deepEqual([await codeIn("1.33", "Ignore", garbled), await codeIn("1.34", "Ignore", garbled)], [500, 201]);
});

Deno.test("a webhook's response with a field of the wrong type is a failed call", async () => {
  const mistyped = [
    { status: "ok" },
    { status: { code: "200" } },
    { status: { details: "a" } },
    { status: { details: { causes: {} } } },
    { status: { code: 2 ** 40 } },
    { warnings: "w" },
    { auditAnnotations: { a: 1 } },
    { allowed: "true" },
    { patch: [{ op: "add" }] },
  ];
  for (const fields of mistyped) {
    assert.equal(await codeIn("1.34", "Fail", fields), 500);
  }
  assert.equal(await codeIn("1.34", "Fail", { status: null, warnings: null }), 201);
});

Deno.test("a webhook may respond with a code up to 206, and with line breaks in its base64", async () => {
  const wrapped = { patchType: "JSONPatch", patch: "W1\r\n0=\n" };
  assert.deepEqual([await codeIn("1.34", "Fail", wrapped, 206), await codeIn("1.34", "Fail", wrapped, 207)], [
    201,
    500,
  ]);
});

Deno.test("an empty list outlasts a webhook's patch, unless that makes it null", async () => {
  const adding = (path: string, value: unknown) =>
    codeIn("1.34", "Fail", { patchType: "JSONPatch", patch: btoa(JSON.stringify([{ op: "add", path, value }])) });
  assert.deepEqual([await adding("/metadata/labels", { a: "b" }), await adding("/rules", null)], [201, 422]);
});

Deno.test("a webhook's URL may not have an invalid escape", () => {
  const errors = (path: string) => validateClientConfig({ url: `https://hook.example.com/${path}` }, "clientConfig");
  assert.deepEqual(errors("%2f"), []);
  assert.match(JSON.stringify(errors("%zz")), /invalid URL escape/);
});

Deno.test("a pod that is removed at once is admitted again after it is marked, except in a dry run", async () => {
  await using server = await start();
  const pods = "/api/v1/namespaces/default/pods";
  await server.post("/api/v1/namespaces/default/serviceaccounts", { metadata: { name: "default" } });
  await server.post(pods, { metadata, spec: { containers: [{ name: "c", image: "i" }] } });
  await enforce(server, "pods", "!has(oldObject.metadata.deletionTimestamp)");
  assert.equal((await server.delete(`${pods}/a?dryRun=All`)).code, 200);
  assert.equal((await server.delete(`${pods}/a`)).code, 422);
  assert.equal((await server.get(`${pods}/a`)).body.metadata.deletionGracePeriodSeconds, 0);
});

Deno.test("a policy sees parameters of a built-in kind without their managedFields", async () => {
  await using server = await start();
  await server.post("/api/v1/namespaces/default/configmaps", { metadata, data: { a: "b" } });
  await enforce(server, "roles", "true");
  await server.patch(`${admission}/validatingadmissionpolicies/a`, {
    spec: {
      paramKind: { apiVersion: "v1", kind: "ConfigMap" },
      validations: [{ expression: "params.data.a != 'b' || has(params.metadata.managedFields)" }],
    },
  });
  const paramRef = { name: "a", parameterNotFoundAction: "Deny" };
  await server.patch(`${admission}/validatingadmissionpolicybindings/a`, { spec: { paramRef } });
  assert.match((await server.post(roles, { metadata })).body.message, /failed expression/);
});

Deno.test("a quantity may have spaces around it, but no white space that JSON escapes", async () => {
  await using server = await start();
  for (const [cpu, code] of [[" 1\u00a0", 201], ["1\n", 400], ["\t1", 400], ["1\ufeff", 400]]) {
    const quota = { metadata, spec: { hard: { cpu } } };
    assert.equal((await server.post("/api/v1/namespaces/default/resourcequotas?dryRun=All", quota)).code, code);
  }
});

Deno.test("CEL's authorizer refuses a blank resource or path, and an invalid ServiceAccount", async () => {
  for (
    const [query, message] of [
      ["group('').resource(' ')", /resource must not be empty$/],
      ["path('')", /path must not be empty$/],
      ["serviceAccount('a', 'b:c').path('/')", /Invalid service account name$/],
      ["serviceAccount('a.b', 'c').path('/')", /Invalid service account namespace$/],
    ] as const
  ) {
    await using server = await start();
    await enforce(server, "roles", `!authorizer.${query}.check('get').errored()`);
    assert.match((await server.post(roles, { metadata })).body.message, message);
  }
});

Deno.test("audit annotations and messages have no authorizer, not even through a variable", async () => {
  await using server = await start();
  await enforce(server, "roles", "true");
  const variables = [{ name: "may", expression: "authorizer.path('/').check('get').allowed()" }];
  const refusalWith = async (fields: Json) => {
    await server.patch(`${admission}/validatingadmissionpolicies/a`, { spec: { variables, ...fields } });
    return (await server.post(roles, { metadata })).body.message;
  };
  const auditAnnotations = [{ key: "a", valueExpression: "string(variables.may)" }];
  assert.match(await refusalWith({ auditAnnotations }), /no such attribute\(s\): authorizer$/);
  const validations = [{ expression: "!variables.may", messageExpression: "string(variables.may)" }];
  assert.match(await refusalWith({ validations }), /failed expression: !variables.may$/);
});

/** An authorization check costs 350,000, and the search about 900,000. */
const checks = (count: number) => Array<string>(count).fill("authorizer.path('/').check('get').allowed()");
const search = `string('${"a".repeat(30_000)}'.matches('${"b".repeat(1_200)}'))`;
const conditions = (all: string[]) => ({
  matchConditions: all.map((expression, i) => ({ name: `c${i}`, expression })),
});
const validationsOf = (all: string[]) => all.map((expression) => ({ expression }));

for (
  const [what, spec, refusal] of [
    ["allows seven checks in match conditions", conditions(checks(7)), undefined],
    [
      "covers match conditions after a false one",
      conditions(["false", ...checks(8)]),
      /request: validation failed due/,
    ],
    [
      "voids all validations under Ignore once it is exceeded",
      { failurePolicy: "Ignore", validations: validationsOf(["false", ...checks(29)]) },
      undefined,
    ],
    [
      "covers the message of a validation that passes",
      { validations: [...validationsOf(checks(28)), { expression: "true", messageExpression: search }] },
      /failed messageExpression: validation failed due/,
    ],
  ] as const
) {
  Deno.test(`a policy's cost budget ${what}`, async () => {
    await using server = await start();
    await enforce(server, "roles", "true");
    assert.equal((await server.patch(`${admission}/validatingadmissionpolicies/a`, { spec })).code, 200);
    const { code, body } = await server.post(roles, { metadata });
    assert.equal(code, refusal === undefined ? 201 : 422);
    if (refusal !== undefined) assert.match(body.message, refusal);
  });
}
