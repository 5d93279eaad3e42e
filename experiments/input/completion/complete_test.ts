import assert from "node:assert/strict";
import { deployment, objectOf } from "../../../tests/kit/objects.ts";
import { assumedIn, fieldOf, namesIn, uncheckedInput } from "../testing.ts";
import { complete } from "./complete.ts";

const metadata = { namespace: "default" };

Deno.test("complete() keeps the cluster's replicas, within the bounds of an autoscaler", () => {
  const scaleTargetRef = { kind: "Deployment", name: "web" };
  const scaler = objectOf("autoscaling/v2", "HorizontalPodAutoscaler", "web", {
    spec: { scaleTargetRef, minReplicas: 2, maxReplicas: 4 },
  });
  const results = [0, 1, 2, 9].map((replicas) =>
    complete(uncheckedInput([deployment("web", {}, metadata)]), [
      scaler,
      deployment("web", {}, { ...metadata, replicas }),
    ])
  );
  assert.deepEqual(results.map((each) => fieldOf(each, "deployment/web", "spec.replicas")), [0, 2, 2, 4]);
  assert.deepEqual(results.map(assumedIn), [[], ["deployment/web replicas"], [], []]);
});

Deno.test("complete() keeps webhooks and defined custom resources only where containers run", () => {
  const input = uncheckedInput([
    objectOf("apiextensions.k8s.io/v1", "CustomResourceDefinition", "a", { spec: { group: "a.example" } }),
    objectOf("a.example/v1", "Defined", "a"),
    objectOf("gateway.networking.k8s.io/v1", "Gateway", "a"),
    objectOf("admissionregistration.k8s.io/v1", "MutatingWebhookConfiguration", "a"),
    objectOf("b.example/v1", "Undefined", "a"),
  ]);
  assert.deepEqual(namesIn(complete(input)), []);
  assert.deepEqual(namesIn(complete(input, [], { runsContainers: true })), namesIn(input).slice(0, -1));
});

Deno.test("complete() opens gates and replaces an unknown scheduler, except in the pods of a dump", () => {
  const spec = { containers: [], schedulerName: "other", schedulingGates: [{ name: "a" }] };
  const input = uncheckedInput([deployment("web", spec), objectOf("v1", "Pod", "a", { spec })]);
  assert.deepEqual(fieldOf(complete(input), "pod/a", "spec"), { containers: [], schedulerName: "default-scheduler" });
  assert.deepEqual(assumedIn(complete(input, [], { keepsPodFields: true, schedulerNames: ["other"] })), [
    "deployment/web schedulingGates",
  ]);
});

Deno.test("complete() removes only the addresses and ports of a Service that this cluster may refuse", () => {
  const completed = (spec: object) =>
    fieldOf(complete(uncheckedInput([objectOf("v1", "Service", "a", { spec })])), "service/a", "spec");
  const usable = { clusterIP: "None", ipFamilies: ["IPv4"], ports: [{ nodePort: 30_000 }, { nodePort: 32_767 }] };
  assert.deepEqual(completed(usable), usable);
  assert.deepEqual(completed({ clusterIP: "192.0.2.1", ipFamilies: ["IPv6"], healthCheckNodePort: 80 }), {});
  assert.deepEqual(completed({ ipFamilyPolicy: "RequireDualStack", ports: [{ nodePort: 32_768 }] }), { ports: [{}] });
});

Deno.test("complete() adds only the keys that a pod needs and a given ConfigMap lacks", () => {
  const items = [{ key: "a" }, { key: "b" }];
  const volumes = ["own", "present", "kube-root-ca.crt"].map((name) => ({ name, configMap: { name, items } }));
  const input = uncheckedInput([
    deployment("web", { volumes }),
    objectOf("v1", "ConfigMap", "own", { metadata, data: { a: "1" } }),
  ]);
  const result = complete(input, [objectOf("v1", "ConfigMap", "present", { metadata })]);
  assert.deepEqual(fieldOf(result, "configmap/own", "data"), { a: "1", b: "stand-in" });
  assert.deepEqual(assumedIn(result), ["configmap/own b"]);
});
