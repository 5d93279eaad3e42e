import assert from "node:assert/strict";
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
