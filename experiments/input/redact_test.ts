import assert from "node:assert/strict";
import { getPath } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { localProvisioner } from "../../api/volume_binding.ts";
import { objectOf } from "../../tests/kit/objects.ts";
import { Redactor } from "./redact.ts";

const containers = [{
  name: "c",
  image: "public",
  env: [{ name: "A", value: "hunter2" }],
  readinessProbe: { httpGet: { path: "/?a=hunter2" } },
}];
const cases: [apiVersion: string, kind: string, fields: object][] = [
  ["v1", "Secret", { data: { public: "hunter2" }, dta: "hunter2" }],
  ["v1", "ConfigMap", { data: { public: "hunter2" }, dta: "hunter2" }],
  ["v1", "Event", { reason: "public", message: "hunter2" }],
  ["v1", "Pod", { spec: { containers, volumes: [{ nfs: { server: "hunter2" } }] } }],
  ["v1", "Service", {
    metadata: { labels: { a: "public" }, annotations: { "a": "hunter2", "prometheus.io/path": "/?a=hunter2" } },
  }],
  ["storage.k8s.io/v1", "StorageClass", { provisioner: "public", parameters: { a: "hunter2" } }],
  ["storage.k8s.io/v1", "VolumeAttributesClass", { parameters: { public: "hunter2" } }],
  ["resource.k8s.io/v1", "DeviceClass", {
    spec: { config: [{ opaque: { driver: "public", parameters: { a: "hunter2" } } }] },
  }],
  ["keda.sh/v1alpha1", "ScaledObject", { spec: { scaleTargetRef: { name: "public" }, triggers: ["hunter2"] } }],
  ["gateway.networking.k8s.io/v1", "HTTPRoute", {
    spec: { rules: [{ backendRefs: [{ name: "public", filters: ["hunter2"] }] }] },
  }],
  ["example.com/v1", "Rollout", {
    spec: { replicas: "hunter2", rules: ["hunter2"], template: { spec: { containers } } },
  }],
  ["example.com/v1", "Database", {
    metadata: { annotations: { "meta.helm.sh/release-name": "public", "helm.sh/a": "hunter2" } },
  }],
];

for (const [apiVersion, kind, fields] of cases) {
  Deno.test(`a published ${kind} keeps what is read of it, and no password`, () => {
    const text = JSON.stringify(new Redactor().published(objectOf(apiVersion, kind, "a", fields)));
    assert.match(text, /public/);
    assert.doesNotMatch(text, /hunter2|sauropod.dev\/redacted/);
  });
}

Deno.test("a published gang keeps its minimum and the annotation by which a pod names it, and no password", () => {
  const published = (apiVersion: string, kind: string, fields: Record<string, unknown>) =>
    JSON.stringify(new Redactor().published(objectOf(apiVersion, kind, "a", fields)));
  const group = { spec: { minMember: 3, queue: "hunter2" } };
  assert.match(published("scheduling.x-k8s.io/v1alpha1", "PodGroup", group), /"spec":{"minMember":3}/);
  const workload = { spec: { podSets: [{ count: 3, minCount: "hunter2", template: { spec: { containers } } }] } };
  assert.match(published("kueue.x-k8s.io/v1beta1", "Workload", workload), /"spec":{"podSets":\[{"count":3}\]}/);
  const pod = { metadata: { annotations: { "scheduling.k8s.io/group-name": "public" } } };
  assert.match(published("v1", "Pod", pod), /public/);
});

Deno.test("only a template that loses annotations gets a mark in their place", () => {
  const metadata = { annotations: { a: "b" } };
  const set = objectOf("apps/v1", "StatefulSet", "a", {
    spec: { template: { metadata }, volumeClaimTemplates: [{ metadata }, { metadata: {} }] },
  });
  assert.equal(JSON.stringify(new Redactor().published(set)).match(/sauropod.dev\/redacted/g)?.length, 2);
});

function redacted(kind: string, fields: object, apiVersion = "v1"): KubeObject {
  const object = objectOf(apiVersion, kind, "a", structuredClone(fields));
  new Redactor().redact(object);
  return object;
}

Deno.test("redact() gives equal values equal placeholders, and keeps empty values and the length of a sleep", () => {
  const env = ["x", "y", "x", ""].map((value) => ({ name: "A", value }));
  const container = { env, args: ["sleep", "5", "sleep 30 && login x", "1234"] };
  assert.deepEqual(getPath(redacted("Pod", { spec: { containers: [container] } }), "spec", "containers"), [{
    env: ["redacted-1", "redacted-2", "redacted-1", ""].map((value) => ({ name: "A", value })),
    args: ["sleep", "5", "sleep 30 # redacted-3", "redacted-4"],
  }]);
});

Deno.test("redact() removes headers, drivers' options, containers' messages and copies of the object", () => {
  const secret = { a: "hunter2" };
  const message = { message: "hunter2" };
  const pod = redacted("Pod", {
    metadata: { annotations: { "kubernetes.io/change-cause": "hunter2", "copy": '{"env": "hunter2"}', "a": "public" } },
    spec: {
      containers: [{ livenessProbe: { httpGet: { httpHeaders: [{ name: "A", value: "hunter2" }] } } }],
      volumes: [{ csi: { volumeAttributes: secret } }, { flexVolume: { options: { ...secret } } }],
    },
    status: { containerStatuses: [{ state: { waiting: message }, lastState: { terminated: { ...message } } }] },
  });
  assert.deepEqual(pod.metadata?.annotations, { a: "public" });
  assert.doesNotMatch(JSON.stringify(pod), /hunter2/);
});

Deno.test("redact() keeps the parameters of our own provisioner, and the schema of a CRD", () => {
  const parameters = { zonal: "true" };
  const own = redacted("StorageClass", { provisioner: localProvisioner, parameters }, "storage.k8s.io/v1");
  assert.deepEqual(getPath(own, "parameters"), parameters);
  const spec = { properties: { options: { type: "object" } } };
  assert.deepEqual(getPath(redacted("CustomResourceDefinition", { spec }, "apiextensions.k8s.io/v1"), "spec"), spec);
});

Deno.test("redact() keeps the tasks only of a Volcano Job's manifest", () => {
  const spec = { tasks: [{ replicas: 2 }] };
  const specOf = (apiVersion: string, kind: string, metadata = {}) =>
    getPath(redacted(kind, { metadata, spec }, apiVersion), "spec");
  assert.deepEqual(specOf("batch.volcano.sh/v1alpha1", "Job"), spec);
  assert.equal(specOf("batch.volcano.sh/v1alpha1", "Job", { uid: "1" }), undefined);
  assert.equal(specOf("batch.volcano.sh/v1alpha1", "CronJob"), undefined);
  assert.equal(specOf("a.example/v1", "Job"), undefined);
});
