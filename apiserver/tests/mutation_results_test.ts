import assert from "node:assert/strict";
import { start } from "../testing.ts";

const admission = "/apis/admissionregistration.k8s.io/v1";
const services = "/api/v1/namespaces/default/services";
const metadata = { name: "a" };
const service = { metadata, spec: { ports: [{ port: 80 }] } };

/** Creates a Service, and then updates it under a mutating policy. */
async function updateUnder(expression: string) {
  await using server = await start();
  await server.post(services, service);
  const mutation = expression.startsWith("[")
    ? { patchType: "JSONPatch", jsonPatch: { expression } }
    : { patchType: "ApplyConfiguration", applyConfiguration: { expression } };
  const resourceRules = [{ apiGroups: [""], apiVersions: ["v1"], operations: ["UPDATE"], resources: ["services"] }];
  const spec = { matchConstraints: { resourceRules }, reinvocationPolicy: "Never", mutations: [mutation] };
  assert.equal((await server.post(`${admission}/mutatingadmissionpolicies`, { metadata, spec })).code, 201);
  await server.post(`${admission}/mutatingadmissionpolicybindings`, { metadata, spec: { policyName: "a" } });
  return await server.patch(`${services}/a`, { metadata: { labels: { a: "b" } } });
}

for (
  const [what, expression, message] of [
    ["a misspelt field", "Object{spec: Object.spec{tipe: 'a'}}", /\.spec\.tipe: field not declared in schema/],
    [
      "a repeated key",
      "Object{spec: Object.spec{ports: [1, 1].map(p, Object.spec.ports{port: p})}}",
      /duplicate entries/,
    ],
    ["a test below a missing field", "[JSONPatch{op: 'test', path: '/spec/a/b', value: 1}]", /is missing path/],
    [
      "a wrong type name",
      "[JSONPatch{op: 'add', path: '/status', value: Object.status{loadBalancer: Object.a{}}}]",
      /unexpected type name "Object.a"/,
    ],
    [
      "a map literal in a list",
      "Object{spec: Object.spec{ports: [{'port': 80}]}}",
      /\.spec\.ports: .*Object\.spec\.ports\{/,
    ],
    ["a map literal in a map literal", "Object{metadata: {'labels': {'a': 'c'}}}", /\.metadata\.labels: /],
    ["a uint", "Object{spec: Object.spec{ports: [Object.spec.ports{port: 80u}]}}", /\.port: .*uint/],
    ["null", "Object{spec: Object.spec{sessionAffinityConfig: null}}", /\.sessionAffinityConfig: .*null/],
    ["a stale version", "Object{metadata: Object.metadata{resourceVersion: '1'}}", /has been modified/],
    ["another namespace", "Object{metadata: Object.metadata{namespace: 'b'}}", /does not match the namespace/],
  ] as const
) {
  Deno.test(`a mutation with ${what} is refused`, async () => {
    assert.match((await updateUnder(expression)).body.message, message);
  });
}

Deno.test("the server restores its own metadata after a mutation has removed it from an update", async () => {
  for (const field of ["creationTimestamp", "namespace", "uid"]) {
    const { code, body } = await updateUnder(`[JSONPatch{op: 'remove', path: '/metadata/${field}'}]`);
    assert.deepEqual([code, field in body.metadata], [200, true]);
  }
});

Deno.test("an apply configuration may nest the maps of its input, and an optional stands for its value", async () => {
  const { body } = await updateUnder(`Object{
    metadata: {'annotations': object.metadata.labels},
    spec: Object.spec{ports: [object.spec.ports[0]], sessionAffinity: optional.of('ClientIP')}
  }`);
  assert.deepEqual([body.metadata.annotations, body.spec.sessionAffinity], [{ a: "b" }, "ClientIP"]);
});
