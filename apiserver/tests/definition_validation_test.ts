/** These cases come from the differential suite `definitions`, and need no kube-apiserver. */
import assert from "node:assert/strict";
import { type AnyJson, start, storeUnchecked, type TestResponse, type TestServer, until } from "../testing.ts";

const definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
const things = "/apis/example.com/v1/things";
const text = { type: "string" };
const integer = { type: "integer" };

function definition(spec: AnyJson, version: AnyJson = {}, status: AnyJson = { type: "object" }): AnyJson {
  const schema = { openAPIV3Schema: { type: "object", properties: { spec, status } } };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "things.example.com" },
    spec: {
      group: "example.com",
      scope: "Cluster",
      names: { plural: "things", singular: "thing", kind: "Thing", listKind: "ThingList" },
      versions: [{ name: "v1", served: true, storage: true, schema, ...version }],
    },
  };
}

function object(properties: AnyJson, more: AnyJson = {}): AnyJson {
  return { type: "object", properties, ...more };
}

function ruled(schema: AnyJson, rule: string, more: AnyJson = {}): AnyJson {
  return { ...schema, "x-kubernetes-validations": [{ rule, ...more }] };
}

function thing(spec: AnyJson): AnyJson {
  return { apiVersion: "example.com/v1", kind: "Thing", metadata: { name: "a" }, spec };
}

function outcome({ code, body }: TestResponse): string {
  return code < 400 ? "accepted" : body.message;
}

async function define(server: TestServer, body: AnyJson): Promise<void> {
  assert.equal(outcome(await server.post(definitions, body)), "accepted");
  await until(() => server.get(things), ({ code }) => code === 200);
}

Deno.test("a CRD's rules, defaults, list keys, columns and selectable fields are checked against its schema", async () => {
  await using server = await start();
  const sized = object({ size: integer });
  const list = (items: AnyJson, more: AnyJson = {}) => ({ type: "array", items, ...more });
  const column = { name: "a", type: "string", jsonPath: ".spec[?(@.a!=1)]" };
  const cases: readonly [AnyJson, RegExp][] = [
    [definition(ruled(sized, "self.siez > 0")), /rule: Invalid value: .*undefined field 'siez'/],
    [definition(ruled(sized, "self.size")), /must evaluate to a bool/],
    [definition(ruled(sized, "true", { messageExpression: "self.size" })), /must evaluate to a string/],
    [definition(ruled(sized, "true", { fieldPath: ".other" })), /must be a valid path/],
    [definition(list(ruled(integer, "self == oldSelf"))), /uncorrelatable portion/],
    [definition(list(ruled(text, "self.contains('a')"))), /estimated rule cost exceeds budget/],
    [definition(list(ruled(text, "self.contains('a')"), { maxItems: 10 })), /^accepted/],
    [definition(ruled({ ...integer, default: 0 }, "self > 0")), /default: Invalid value: 0: failed rule/],
    [definition({ ...sized, default: { other: 1 } }), /must not have unknown fields/],
    [
      definition(list(sized, { "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["size"] })),
      /or be a required/,
    ],
    [definition(sized, { subresources: { status: true } }), /cannot unmarshal bool/],
    [definition(list({ ...text, maxLength: "1" })), /cannot unmarshal string/],
    [definition(object({ a: text }, { additionalProperties: true, oneOf: [{ properties: { b: {} } }] })), /^accepted/],
    [definition(sized, { selectableFields: [{ jsonPath: ".spec.other" }] }), /does not refer to a valid field/],
    [definition(sized, { additionalPrinterColumns: [{ ...column, format: "name" }] }), /format: Invalid value/],
    [definition(sized, { additionalPrinterColumns: [column] }), /^accepted/],
  ];
  for (const [body, wanted] of cases) {
    assert.match(outcome(await server.post(`${definitions}?dryRun=All`, body)), wanted);
  }
});

Deno.test("custom resources support typed CEL rules, embedded metadata, scale, apply, and status defaults in a dry run", async () => {
  await using server = await start();
  const spec = object({
    replicas: { ...integer, default: 1 },
    note: text,
    at: ruled({ ...text, format: "date-time" }, "self > timestamp('2000-01-01T00:00:00Z')"),
    tags: ruled({ "type": "array", "items": text, "x-kubernetes-list-type": "set" }, "self == ['a', 'b']"),
    labels: { type: "object", additionalProperties: text },
    inner: object({ data: text }, { "x-kubernetes-embedded-resource": true }),
  });
  const scale = { specReplicasPath: ".spec.replicas", statusReplicasPath: ".status.replicas" };
  await define(
    server,
    definition(spec, { subresources: { status: {}, scale } }, object({ n: integer }, { default: { n: 1 } })),
  );
  const { managedFields } = (await server.get(`${definitions}/things.example.com`)).body.metadata;
  assert.ok(managedFields.some((it: AnyJson) => it.manager === "kube-apiserver" && it.subresource === "status"));
  const create = (fields: AnyJson) => server.post(`${things}?dryRun=All`, thing(fields));
  const made = await create({ at: "2001-01-01T00:00:00Z", tags: ["b", "a"], labels: { a: null } });
  assert.deepEqual([made.body.spec.labels, made.body.status], [{}, { n: 1 }]);
  assert.match(outcome(await create({ replicas: -1 })), /\.spec\.replicas: .*non-negative/);
  const inner = { apiVersion: "v1", kind: "Pod", metadata: { name: "a/b" } };
  assert.match(outcome(await create({ inner })), /spec\.inner\.metadata\.name: .*may not contain/);

  const headers = { "content-type": "application/apply-patch+yaml" };
  const apply = (fields: AnyJson) => server.patch(`${things}/a?fieldManager=m`, thing(fields), { headers });
  assert.match(outcome(await apply({ note: null })), /must be of type string: "null"/);
  const { body } = await apply({ note: "a" });
  assert.deepEqual([body.spec.replicas, body.metadata.managedFields[0].fieldsV1], [1, { "f:spec": { "f:note": {} } }]);
  const wanted = { apiVersion: "autoscaling/v1", kind: "Scale", metadata: { name: "a" }, spec: { replicas: 3 } };
  assert.equal((await server.put(`${things}/a/scale`, wanted)).body.spec.replicas, 3);
});

Deno.test("a new CRD validation rule that an unchanged value fails gives only a warning", async () => {
  await using server = await start();
  await define(server, definition(object({ a: integer, b: integer })));
  await server.post(things, thing({ a: 0 }));
  await server.patch(
    `${definitions}/things.example.com`,
    definition(object({ a: ruled(integer, "self > 0"), b: integer })),
  );
  await until(() => server.patch(`${things}/a?dryRun=All`, { spec: { a: -1 } }), ({ code }) => code === 422);
  const { code, headers } = await server.patch(`${things}/a`, { spec: { b: 1 } });
  assert.equal(code, 200);
  assert.match(headers.get("warning") ?? "", /spec\.a: Invalid value: 0: failed rule/);
});

Deno.test("a CRD that an earlier release stored and that is now invalid is served, updated and deleted", async () => {
  await using server = await start();
  const path = `${definitions}/things.example.com`;
  const at = ruled({ ...text, format: "date-time" }, "self.startsWith('2001') && math.least(1, 2) == 1");
  const selectable = { selectableFields: [{ jsonPath: ".spec.absent" }] };
  const stored = definition(object({ at }), selectable);
  stored.metadata = { ...stored.metadata, uid: "1", generation: 1 };
  stored.status = { storedVersions: ["v1"] };
  await storeUnchecked(
    server.store,
    "/registry/apiextensions.k8s.io/customresourcedefinitions/things.example.com",
    stored,
  );
  await until(() => server.get(things), ({ code }) => code === 200);
  assert.equal(outcome(await server.post(things, thing({ at: "2001-01-01T00:00:00Z" }))), "accepted");
  assert.match(outcome(await server.patch(`${things}/a`, { spec: { at: "2002-01-01T00:00:00Z" } })), /failed rule/);

  assert.equal(outcome(await server.patch(path, { spec: { names: { shortNames: ["th"] } } })), "accepted");
  assert.equal(outcome(await server.patch(path, definition(object({ at, more: text }), selectable))), "accepted");
  const worse = definition(object({ at, more: ruled(text, "self > 1") }), selectable);
  assert.match(outcome(await server.patch(path, worse)), /^[^[]*\[spec\]\.properties\[more\]/);
  await server.delete(path);
  assert.equal((await until(() => server.get(path), ({ code }) => code === 404)).code, 404);
});

Deno.test("the expressions of device selectors and policies are type-checked when they are stored", async () => {
  await using server = await start();
  const create = async (path: string, spec: AnyJson) =>
    outcome(await server.post(`/apis/${path}?dryRun=All`, { metadata: { name: "a" }, spec }));
  const selector = (expression: string) =>
    create("resource.k8s.io/v1/deviceclasses", { selectors: [{ cel: { expression } }] });
  assert.match(await selector("device.drivr == 'a'"), /undefined field 'drivr'/);
  assert.match(await selector("device.driver"), /must evaluate to bool or the unknown type, not string/);
  assert.match(await selector(`${"device.attributes.all(a, ".repeat(4)}true))))`), /too complex/);
  assert.equal(await selector("cel.bind(it, device.attributes['a'], it.fast)"), "accepted");

  const resourceRules = [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] }];
  const policy = (expression: string) =>
    create("admissionregistration.k8s.io/v1/validatingadmissionpolicies", {
      matchConstraints: { resourceRules },
      variables: [{ name: "n", expression: "1" }],
      validations: [{ expression }],
    });
  assert.match(await policy("variables.m > 0"), /undefined field 'm'/);
  assert.match(await policy("params.a == 1"), /undeclared reference to 'params'/);
  assert.match(await policy("object.spec.enabled"), /must evaluate to bool but got dyn/);
  assert.match(await policy(" "), /expression is not specified/);
  assert.equal(
    await policy("variables.n > 0 && authorizer.serviceAccount('a', 'b').path('/').check('get').allowed()"),
    "accepted",
  );
});
