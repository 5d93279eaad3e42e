import assert from "node:assert/strict";
import { asRecord, getPath } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { createRestClient } from "../../client/mod.ts";
import { deployment, manifestText } from "../../tests/kit/objects.ts";
import { dumpText, listCluster, nameOf, readCluster, readObjects } from "./mod.ts";

const password = "hunter2";

function withPassword(name: string, value: string): object {
  const container = {
    name: "c",
    image: "a",
    args: [`--password=${value}`],
    env: [{ name: "PASSWORD", value }],
    readinessProbe: { httpGet: { port: 80, httpHeaders: [{ name: "Authorization", value }] } },
    lifecycle: { preStop: { exec: { command: ["sh", "-c", `notify ${value}; sleep 15`] } } },
  };
  const object = deployment(name, { containers: [container] });
  const annotations = {
    "kubectl.kubernetes.io/last-applied-configuration": JSON.stringify(object),
    team: "shop",
    "kubernetes.io/change-cause": `kubectl set env PASSWORD=${value} --record`,
  };
  return { ...object, metadata: { name, annotations } };
}

async function objectsOf(objects: readonly object[]): Promise<KubeObject[]> {
  return (await readCluster({ file: "dump.yaml", text: manifestText(objects) })).objects.map(({ object }) => object);
}

Deno.test("readCluster() and dumpText() keep no password, while templates that differed still differ", async () => {
  const given = [
    withPassword("a", password),
    withPassword("b", password),
    withPassword("c", `${password}-new`),
    {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { name: "s" },
      data: { a: btoa(password) },
      stringData: { b: password },
    },
    { apiVersion: "db.example/v1", kind: "Database", metadata: { name: "d" }, spec: { password } },
  ];
  const objects = await objectsOf(given);
  for (const text of [JSON.stringify(objects), dumpText(given)]) {
    assert.doesNotMatch(text, RegExp(`${password}|${btoa(password)}`));
    assert.match(text, /sleep 15/);
  }
  // A scheduler plug-in may read any annotation, but no file gets it.
  assert.match(JSON.stringify(objects), /shop/);
  assert.doesNotMatch(dumpText(given), /shop/);
  const [a, b, c] = objects.map((each) => getPath(each, "spec", "template", "spec"));
  assert.deepEqual(a, b);
  assert.notDeepEqual(a, c);
  assert.deepEqual((await readCluster({ file: "again", text: dumpText(objects) })).objects.length, given.length);
});

Deno.test("readCluster() keeps objects with a newer version's fields, and lists each such field once", async () => {
  const text = manifestText(["a", "b", "c"].map((name) => deployment(name, { future: true })));
  const { objects, assumptions } = await readCluster({ file: "dump.yaml", text });
  assert.equal(objects.length, 3);
  assert.deepEqual(assumptions.map(({ field }) => field), ["spec.template.spec.future"]);
  assert.match(assumptions[0]?.assumed ?? "", /here and in 2 more/);
});

Deno.test("readCluster() turns a file of up into Nodes with its labels, taints, zones and sizes", async () => {
  const text = "apiVersion: sauropod.dev/v1alpha1\nkind: Cluster\nzones: 2\n" +
    "nodes: [{ count: 2, cpus: 8, labels: { pool: big }, taints: [{ key: a, effect: NoSchedule }] }]\n";
  const { objects } = await readCluster({ file: "up.yaml", text });
  const facts = objects.map(({ object }) => [
    object.metadata?.labels?.["pool"],
    object.metadata?.labels?.["topology.kubernetes.io/zone"],
    getPath(object, "status", "allocatable", "cpu"),
    getPath(object, "spec", "taints"),
  ]);
  const taints = [{ key: "a", effect: "NoSchedule" }];
  assert.deepEqual(facts, [["big", "zone-a", "8000m", taints], ["big", "zone-b", "8000m", taints]]);
});

Deno.test("listCluster() only lists, follows pages, asks for no Secret, and names the kinds that it may not read", async () => {
  const requests: string[] = [];
  const client = createRestClient(async (path, { method }) => {
    requests.push(`${method} ${path}`);
    if (path.includes("/priorityclasses")) return Response.json({ kind: "Status", code: 403 }, { status: 403 });
    if (!path.includes("/pods?")) return Response.json({ items: [], metadata: {} });
    const isLast = path.includes("continue=next");
    return Response.json({
      items: [{ metadata: { name: isLast ? "b" : "a" } }],
      metadata: isLast ? {} : { continue: "next" },
    });
  }, { encoding: "json", userAgent: "test" });
  const { objects, assumptions } = await listCluster(client);
  assert.deepEqual(objects.map(nameOf), ["pod/a", "pod/b"]);
  assert.deepEqual(assumptions.map(({ object }) => object), ["priorityclasses"]);
  assert.deepEqual(requests.filter((each) => !/^GET .*limit=500/.test(each) || /secrets|configmaps/.test(each)), []);
});

Deno.test("listCluster() asks for CRDs and roles only for an installation, and has no gap without them", async () => {
  const client = createRestClient(async (path) => {
    if (path.includes("/clusterroles")) return Response.json({ kind: "Status", code: 403 }, { status: 403 });
    return Response.json({ items: path.includes("/customresourcedefinitions") ? [{ metadata: { name: "a" } }] : [] });
  }, { encoding: "json", userAgent: "test" });
  assert.deepEqual((await listCluster(client)).objects, []);
  const { objects, gaps } = await listCluster(client, { isForInstallation: true });
  assert.deepEqual([objects.map(nameOf), gaps], [["customresourcedefinition/a"], []]);
});

Deno.test("listCluster() reads webhooks, and Gateway routes in an older version, and names the routes without a CRD", async () => {
  const client = createRestClient(async (path) => {
    const hasOne = /validatingwebhookconfigurations|v1beta1\/httproutes/.test(path);
    if (!hasOne && path.includes("gateway")) return new Response("404 page not found", { status: 404 });
    return Response.json({ items: hasOne ? [{ metadata: { name: "a" } }] : [] });
  }, { encoding: "json", userAgent: "test" });
  const { objects, assumptions } = await listCluster(client);
  assert.deepEqual(objects.map(({ kind }) => kind), ["ValidatingWebhookConfiguration", "HTTPRoute"]);
  assert.deepEqual(assumptions.map(({ assumed }) => assumed), [
    "The cluster has no CRD for grpcroutes, tlsroutes, tcproutes, udproutes, so it has no such routes.",
  ]);
});

Deno.test("dumpText() keeps no password of a volume's mount options or a class's parameters", () => {
  const mountOptions = [`password=${password}`];
  const given = [
    { apiVersion: "v1", kind: "PersistentVolume", metadata: { name: "v" }, spec: { mountOptions } },
    {
      apiVersion: "storage.k8s.io/v1",
      kind: "StorageClass",
      metadata: { name: "c" },
      provisioner: "kubernetes.io/glusterfs",
      parameters: { restuserkey: password },
      mountOptions,
    },
  ];
  assert.doesNotMatch(dumpText(given), RegExp(password));
});

Deno.test("dumpText() keeps the status and the annotations that are read, and revisions that differ by another", async () => {
  const revisionOf = (checksum: string): Record<string, unknown> => {
    const object = deployment(`with-${checksum.length}`);
    const annotations = { "checksum/config": checksum, "sauropod.dev/start-time": "5s" };
    Object.assign(asRecord(getPath(object, "spec", "template", "metadata")), { annotations });
    return { ...object, status: { conditions: [{ type: "Available", status: "True", message: "It is." }] } };
  };
  const given = [password, `${password}-new`].map(revisionOf);
  const text = dumpText(given);
  assert.doesNotMatch(text, RegExp(password));
  const [a, b] = (await readCluster({ file: "dump.yaml", text })).objects.map(({ object }) => object);
  const annotationsOf = (object: unknown) => asRecord(getPath(object, "spec", "template", "metadata", "annotations"));
  assert.notDeepEqual(annotationsOf(a), annotationsOf(b));
  assert.equal(annotationsOf(a)["sauropod.dev/start-time"], "5s");
  assert.deepEqual(getPath(a, "status"), given[0]?.status);
});

Deno.test("dumpText() keeps a CRD's schema, and keeps the length of a sleep that has a unit", async () => {
  const schema = { type: "object", properties: { options: { type: "string" } } };
  const definition = {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: "routes.a.example" },
    spec: {
      group: "a.example",
      scope: "Namespaced",
      names: { kind: "Route", plural: "routes" },
      versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: schema } }],
    },
  };
  const lifecycle = { preStop: { exec: { command: ["sh", "-c", "sleep 30s"] } } };
  const text = dumpText([definition, deployment("web", { containers: [{ name: "c", image: "a", lifecycle }] })]);
  const { objects: [first] } = await readObjects([{ name: "piped.yaml", text }]);
  assert.deepEqual(getPath(first?.object, "spec", "versions"), definition.spec.versions);
  assert.match(text, /sleep 30\b/);
});

Deno.test("dumpText() drops the message of a waiting container, which may quote the command of its hook", () => {
  const state = { waiting: { reason: "PostStartHookError", message: `redis-cli -a ${password} failed` } };
  const pod = { apiVersion: "v1", kind: "Pod", metadata: { name: "a" }, status: { containerStatuses: [{ state }] } };
  assert.match(dumpText([pod]), /PostStartHookError/);
  assert.doesNotMatch(dumpText([pod]), RegExp(password));
});

Deno.test("readCluster() keeps no annotation of a Secret but those of its release", async () => {
  const release = { "meta.helm.sh/release-name": "shop" };
  const secrets = [{ ...release, password }, { password }].map((annotations, i) => ({
    apiVersion: "v1",
    kind: "Secret",
    metadata: { name: `s${i}`, annotations },
  }));
  assert.deepEqual((await objectsOf(secrets)).map(({ metadata }) => metadata?.annotations), [release, undefined]);
});

Deno.test("a listing has the admission policies whatever the question is, and its dump keeps them whole", async () => {
  const resourceRules = [{ operations: ["CREATE"], apiGroups: [""], apiVersions: ["v1"], resources: ["pods"] }];
  const specs = {
    validatingadmissionpolicies: {
      matchConstraints: { resourceRules },
      variables: [{ name: "env", expression: "object.spec.containers[0].env" }],
      validations: [{ expression: "size(variables.env) == 0", message: "No variables." }],
    },
    validatingadmissionpolicybindings: { policyName: "a", validationActions: ["Deny"] },
  };
  const client = createRestClient(async (path) => {
    const own = Object.entries(specs).filter(([resource]) => path.includes(`/${resource}?`));
    return Response.json({ items: own.map(([, spec]) => ({ metadata: { name: "a" }, spec })), metadata: {} });
  }, { encoding: "json", userAgent: "test" });
  const { objects, ...completeness } = await listCluster(client);
  const file = await Deno.makeTempFile({ suffix: ".yaml" });
  try {
    await Deno.writeTextFile(file, dumpText(objects, completeness));
    const read = await readCluster({ file });
    assert.partialDeepStrictEqual(read.objects, Object.values(specs).map((spec) => ({ object: { spec } })));
    assert.equal(read.arePoliciesListed, true);
  } finally {
    await Deno.remove(file);
  }
});
