import assert from "node:assert/strict";
import type { Json } from "../../api/json_value.ts";
import * as r from "../../api/resources.ts";
import { pathOf } from "../../api/resources.ts";
import { gatedFields } from "../../api/rules/gated_fields.ts";
import { schemaOf } from "../../api/schema.ts";
import { featuresOf, kubernetesVersions, type VersionSettings } from "../../api/versions/mod.ts";
import { start, storeUnchecked, type TestResponse, type TestServer } from "../testing.ts";

const templates = pathOf(r.podTemplates, "default");
const container = { name: "c", image: "i" };

function startAt(settings: VersionSettings): Promise<TestServer> {
  return start({ config: { features: featuresOf(settings) } });
}

function templateOf(spec: Json): Json {
  return { metadata: { name: "t" }, template: { spec: { containers: [container], ...spec } } };
}

function definitionOf(field: Json): Json {
  const schema = { openAPIV3Schema: { type: "object", properties: { a: field } } };
  return {
    metadata: { name: "things.example.com" },
    spec: {
      group: "example.com",
      scope: "Cluster",
      names: { plural: "things", kind: "Thing" },
      versions: [{ name: "v1", served: true, storage: true, schema }],
    },
  };
}

function ruleOf(rule: string): Json {
  return definitionOf({ type: "boolean", "x-kubernetes-validations": [{ rule }] });
}

Deno.test("every feature-gated field exists in its API type", () => {
  for (const field of Object.values(gatedFields).flat()) {
    const dot = field.lastIndexOf(".");
    assert.ok(schemaOf(`io.k8s.api.${field.slice(0, dot)}`).fields.has(field.slice(dot + 1)), field);
  }
});

Deno.test("each Kubernetes version accepts and rejects the same objects as its upstream release", async () => {
  const selector = { matchLabels: { a: "b" } };
  const set = { selector, template: { metadata: { labels: { a: "b" } }, spec: { containers: [{ name: "c!" }] } } };
  const services = pathOf(r.services, "default");
  const definitions = pathOf(r.customResourceDefinitions);
  const ports = [{ port: 80 }];
  // Each row has the status codes of 1.33 to 1.37.
  const cases: readonly [string, Json, string][] = [
    [services, { metadata: { name: "1st" }, spec: { ports } }, "422 422 422 201 201"],
    [services, { metadata: { name: "s" }, spec: { ports, externalIPs: ["010.0.0.1"] } }, "201 201 201 422 422"],
    [services, { metadata: { name: "s" }, spec: { ports, externalIPs: ["0169.254.0.1"] } }, "422 422 422 422 422"],
    [
      services,
      { metadata: { name: "s" }, spec: { ports, trafficDistribution: "PreferSameNode" } },
      "422 201 201 201 201",
    ],
    [templates, templateOf({ containers: [{ ...container, restartPolicy: "Never" }] }), "422 201 201 201 201"],
    [pathOf(r.statefulSets, "default"), { metadata: { name: "s" }, spec: set }, "201 422 422 422 422"],
    [definitions, ruleOf("isSemver('1.0.0')"), "422 201 201 201 201"],
    [definitions, ruleOf("[2, 1].sort() == [1, 2]"), "422 422 201 201 201"],
    [definitions, definitionOf({ type: "string", format: "k8s-short-name", default: "A" }), "201 201 422 422 422"],
    [definitions, definitionOf({ type: "integer", format: "int32", default: 2 ** 31 }), "201 201 201 422 422"],
  ];
  const codes = cases.map((): number[] => []);
  for (const kubernetesVersion of kubernetesVersions) {
    await using server = await startAt({ kubernetesVersion });
    for (const [i, [path, body]] of cases.entries()) {
      codes[i]?.push((await server.post(`${path}?dryRun=All`, body)).code);
    }
  }
  assert.deepEqual(codes.map((row) => row.join(" ")), cases.map(([, , expected]) => expected));
});

Deno.test("disabled feature gates drop image volumes with their mounts, and container restart policies except a sidecar's", async () => {
  await using server = await startAt({ kubernetesVersion: "1.34" });
  const { body } = await server.post(
    templates,
    templateOf({
      volumes: [{ name: "image", image: { reference: "data" } }, { name: "scratch" }],
      initContainers: [{ name: "sidecar", image: "i", restartPolicy: "Always" }],
      containers: [{ ...container, restartPolicy: "Never", volumeMounts: [{ name: "image", mountPath: "/data" }] }],
    }),
  );
  const { volumes, initContainers, containers } = body.template.spec;
  assert.deepEqual(volumes, [{ name: "scratch", emptyDir: {} }]);
  assert.equal(initContainers[0].restartPolicy, "Always");
  assert.deepEqual([containers[0].restartPolicy, containers[0].volumeMounts], [undefined, undefined]);
});

Deno.test("an update keeps a feature-gated field whose gate is off only if the stored object already uses it", async () => {
  await using server = await startAt({ kubernetesVersion: "1.34" });
  const template = templateOf({ hostnameOverride: "h" });
  await server.post(templates, template);
  assert.equal((await server.put(`${templates}/t`, template)).body.template.spec.hostnameOverride, undefined);

  const metadata = { name: "old", namespace: "default", uid: "u" };
  await storeUnchecked(server.store, "/registry/podtemplates/default/old", {
    apiVersion: "v1",
    kind: "PodTemplate",
    ...template,
    metadata,
  });
  await server.get(`${templates}/old`);
  const updated = await server.put(`${templates}/old`, { ...templateOf({ hostnameOverride: "other" }), metadata });
  assert.equal(updated.body.template.spec.hostnameOverride, "other");
});

Deno.test("an earlier Kubernetes version uses its own validation wording, without rewriting the quoted user value", async () => {
  await using server = await startAt({ kubernetesVersion: "1.34" });
  const value = `${"a".repeat(64)} must be no more than 63 bytes`;
  const { body } = await server.post(pathOf(r.configMaps, "default"), {
    metadata: { name: "c", labels: { a: value } },
  });
  assert.equal(body.details.causes[0].message, `Invalid value: "${value}": must be no more than 63 characters`);
});

Deno.test("an allocated cluster IP cannot be allocated again by writing it with leading zeros or as IPv4-mapped IPv6", async () => {
  await using server = await startAt({ kubernetesVersion: "1.35" });
  const create = (name: string, clusterIP?: string): Promise<TestResponse> =>
    server.post(pathOf(r.services, "default"), { metadata: { name }, spec: { ports: [{ port: 80 }], clusterIP } });
  const address = (await create("first")).body.spec.clusterIP;
  for (const spelling of [`0${address}`, `::ffff:${address}`]) {
    assert.match((await create("second", spelling)).body.message, /provided IP is already allocated/);
  }
});

Deno.test("an empty map or list is refused where Kubernetes refuses it, also in an update", async () => {
  await using server = await startAt({});
  const claims = await server.post(templates, templateOf({ resources: { claims: [] } }));
  assert.match(claims.body.message, /claims may not be set for Resources at pod-level/);
  const configMaps = pathOf(r.configMaps, "default");
  const immutable = { metadata: { name: "c" }, immutable: true };
  assert.equal((await server.post(configMaps, { ...immutable, binaryData: {} })).code, 201);
  assert.equal((await server.put(`${configMaps}/c`, { ...immutable, binaryData: {} })).code, 422);
});

Deno.test("a non-standard IP address in a status gets a warning", async () => {
  await using server = await startAt({ kubernetesVersion: "1.35" });
  const services = pathOf(r.services, "default");
  await server.post(services, { metadata: { name: "s" }, spec: { type: "LoadBalancer", ports: [{ port: 80 }] } });
  const status = { loadBalancer: { ingress: [{ ip: "0192.0.2.2" }] } };
  const { headers } = await server.patch(`${services}/s/status`, { status });
  assert.match(headers.get("warning") ?? "", /status\.loadBalancer\.ingress\[0\]: non-standard IP address/);
});

Deno.test("a CEL function of the next Kubernetes release is reported at its rule, also if the schema has a default", async () => {
  await using server = await startAt({ kubernetesVersion: "1.34" });
  const field = { type: "boolean", default: true, "x-kubernetes-validations": [{ rule: "[2, 1].sort() == [1, 2]" }] };
  const { body } = await server.post(pathOf(r.customResourceDefinitions), definitionOf(field));
  assert.match(body.details.causes[0].field, /x-kubernetes-validations\[0\]\.rule$/);
});

Deno.test("a TokenRequest with a mismatched UID is 409, or only gets a warning if the feature gate is off", async () => {
  const accounts = pathOf(r.serviceAccounts, "default");
  const requestToken = async (settings: VersionSettings) => {
    await using server = await startAt(settings);
    await server.post(accounts, { metadata: { name: "a" } });
    const { code, headers } = await server.post(`${accounts}/a/token`, { metadata: { uid: "other" } });
    return [code, /does not match the UID/.test(headers.get("warning") ?? "")];
  };
  const featureGates = ["TokenRequestServiceAccountUIDValidation=false"] as const;
  assert.deepEqual(await requestToken({ kubernetesVersion: "1.34" }), [409, false]);
  assert.deepEqual(await requestToken({ kubernetesVersion: "1.34", featureGates }), [201, true]);
  assert.deepEqual(await requestToken({ kubernetesVersion: "1.33" }), [201, false]);
});

Deno.test("only Kubernetes 1.33 serves a pod template's creationTimestamp as null, and writing it back is a no-op", async () => {
  for (const [kubernetesVersion, expected] of [["1.33", { creationTimestamp: null }], ["1.34", {}]] as const) {
    await using server = await startAt({ kubernetesVersion });
    const { body: created } = await server.post(templates, templateOf({}));
    assert.deepEqual(created.template.metadata, expected);
    assert.deepEqual((await server.get(`${templates}/t?pretty=true`)).body, created);
    assert.deepEqual((await server.put(`${templates}/t`, created)).body, created);
  }
});

Deno.test("Kubernetes 1.33 formats the values in validation errors in Go syntax", async () => {
  await using server = await startAt({ kubernetesVersion: "1.33" });
  const spec = { selector: {}, template: { metadata: { labels: { a: "b" } }, spec: { containers: [container] } } };
  const messageFor = async (selector: Json) =>
    (await server.post(pathOf(r.deployments, "default"), { metadata: { name: "d" }, spec: { ...spec, selector } })).body
      .message;
  assert.match(await messageFor({ matchLabels: { a: "c" } }), /Invalid value: map\[string\]string\{"a":"b"\}: /);
  assert.match(await messageFor({}), /v1.LabelSelector\{MatchLabels:map\[string\]string\(nil\), MatchExpressions:/);
});

Deno.test("create and update can set a ServiceCIDR's status before Kubernetes 1.36, and ignore it from 1.36 on", async () => {
  const path = pathOf(r.serviceCidrs);
  const statusOf = (reason: string) => ({
    conditions: [{ type: "Ready", status: "True", reason, message: "", lastTransitionTime: "2025-01-01T00:00:00Z" }],
  });
  for (const [kubernetesVersion, expected] of [["1.35", [statusOf("A"), statusOf("B")]], ["1.36", [{}, {}]]] as const) {
    await using server = await startAt({ kubernetesVersion });
    const created = await server.post(path, {
      metadata: { name: "c" },
      spec: { cidrs: ["10.9.0.0/24"] },
      status: statusOf("A"),
    });
    const patched = await server.patch(`${path}/c`, { status: statusOf("B") });
    assert.deepEqual([created.body.status, patched.body.status], expected);
  }
});
