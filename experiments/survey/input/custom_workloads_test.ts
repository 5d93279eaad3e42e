import assert from "node:assert/strict";
import { objectOf, requesting } from "../../../tests/kit/objects.ts";
import { app, type Objects } from "../testing.ts";
import { applicationOf } from "./application.ts";
import { mayBringPods, standInWorkloadsOf } from "./custom_workloads.ts";

const template = { metadata: { labels: { app: "web" } }, spec: requesting(1) };

function standIns(spec: object, more: Objects = [], kind = "Rollout") {
  return standInWorkloadsOf(
    [objectOf("example.com/v1", kind, "web", { spec }), ...more.flat()].map((object) => ({ object, file: "" })),
  );
}

Deno.test("standInWorkloadsOf() makes a Deployment under a free name, and lists that assumption", () => {
  const { objects, assumptions } = standIns({ replicas: 3, template });
  assert.partialDeepStrictEqual(applicationOf(objects).workloads, [{
    name: "rollout/web",
    managedBy: "rollout/web",
    replicas: 3,
    labels: { app: "web" },
  }]);
  assert.equal(assumptions.length, 1);
  assert.equal(
    standIns({ replicas: 3, workloadRef: { name: "web" } }, app()).objects[0]?.object.metadata?.name,
    "web-stand-in",
  );
});

Deno.test("standInWorkloadsOf() leaves out what a Deployment cannot stand for", () => {
  for (
    const spec of [{ template }, { replicas: 1 }, { replicas: 1, template: { spec: { containers: [{ name: "c" }] } } }]
  ) assert.deepEqual(standIns(spec).objects, []);
  assert.deepEqual(standIns({ selector: {}, template }, [], "ExtendedDaemonSet").objects, []);
});

Deno.test("mayBringPods() is false only for what is known to be configuration", () => {
  const brings = (group: string, kind: string, spec = {}) => mayBringPods(objectOf(`${group}/v1`, kind, "a", { spec }));
  assert.ok(!brings("apps", "Deployment"));
  assert.ok(!brings("cert-manager.io", "Certificate"));
  assert.ok(!brings("monitoring.coreos.com", "ServiceMonitor"));
  assert.ok(!brings("gateway.networking.k8s.io", "ReferenceGrant"));
  assert.ok(brings("monitoring.coreos.com", "Prometheus"));
  assert.ok(brings("apps.openshift.io", "DeploymentConfig", { template }));
  assert.ok(brings("flinkoperator.k8s.io", "FlinkCluster"));
});

Deno.test("standInWorkloadsOf() accepts an empty selector, and one whose labels the operator adds", () => {
  assert.equal(standIns({ selector: { matchLabels: {} }, template }).objects.length, 1);
  const selector = { matchLabels: { app: "web" } };
  assert.equal(standIns({ selector, template: { spec: template.spec } }).objects.length, 1);
});
