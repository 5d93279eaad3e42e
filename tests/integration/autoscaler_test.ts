import assert from "node:assert/strict";
import type { V2HorizontalPodAutoscaler } from "../../api/gen/types.ts";
import { deployments, horizontalPodAutoscalers as autoscalers, pods } from "../../api/resources.ts";
import { web, World } from "./controllers_world.ts";

Deno.test("an HPA queries the right API for each metric type, scales its target, and reports what prevents scaling", async () => {
  await using world = await World.begin();
  const { client, served } = world;
  const metric = { name: "load", selector: { matchLabels: { a: "b" } } };
  const target = { type: "AverageValue", averageValue: "10" };
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
  const metrics = [
    { type: "Resource", resource: { name: "memory", target } },
    { type: "ContainerResource", containerResource: { name: "memory", container: "c", target } },
    { type: "Pods", pods: { metric, target } },
    { type: "Object", object: { metric, target, describedObject: scaleTargetRef } },
    { type: "External", external: { metric, target } },
  ];
  const make = (name: string) =>
    client.create(autoscalers, {
      metadata: { name, namespace: "default" },
      spec: { scaleTargetRef, maxReplicas: 3, metrics },
    });
  async function look() {
    await world.pass(1_200);
    const { status } = await client.get<V2HorizontalPodAutoscaler>(autoscalers, "a", "default");
    return { ...status, reasons: status?.conditions?.map(({ reason }) => reason) };
  }
  await make("a");
  assert.deepEqual((await look()).reasons, ["FailedGetScale"]);
  await world.addNode("n");
  await client.create(deployments, web(1));
  await world.rolledOut("web");
  assert.deepEqual((await look()).reasons, ["SucceededGetScale", "FailedGetResourceMetric"]);

  const [{ metadata } = {}] = await world.list(pods);
  const serve = (api: string, path: string, item: object) =>
    served.set(`/apis/${api}/namespaces/default/${path}`, { items: [item] });
  const containers = [{ name: "c", usage: { memory: "1" } }, { name: "d", usage: { memory: "2" } }];
  serve("metrics.k8s.io/v1beta1", "pods?labelSelector=app%3Dweb", { metadata, containers, window: "2s" });
  serve("custom.metrics.k8s.io/v1beta2", "pods/*/load?labelSelector=app%3Dweb&metricLabelSelector=a%3Db", {
    describedObject: metadata,
    value: "4",
  });
  serve("custom.metrics.k8s.io/v1beta1", "deployments.apps/web/load?metricLabelSelector=a%3Db", { value: "15" });
  serve("external.metrics.k8s.io/v1beta1", "load?labelSelector=a%3Db", { value: "90" });
  const { reasons, currentReplicas, currentMetrics } = await look();
  assert.deepEqual([currentReplicas, reasons], [3, ["ReadyForNewScale", "ValidMetricFound", "TooManyReplicas"]]);
  const shown = currentMetrics?.map((it) =>
    (it.resource ?? it.containerResource ?? it.pods ?? it.object ?? it.external)?.current.averageValue
  );
  assert.deepEqual(shown, ["3", "1", "4", "5", "30"]);
  world.writes.length = 0;
  await look();
  assert.deepEqual(world.writes.filter((write) => /scale/.test(write)), [], "nothing changes, nothing is written");

  serve("external.metrics.k8s.io/v1beta1", "load?labelSelector=a%3Db", { value: "much" });
  assert.equal((await look()).reasons?.[1], "FailedGetExternalMetric");
  await make("b");
  assert.equal((await look()).reasons?.[1], "AmbiguousSelector");
});
