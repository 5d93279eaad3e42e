/** Stories of controllers that go by what pods use. */
import { vpaObjects } from "../../../addons/vpa/mod.ts";
import { getPath, items } from "../../../api/json_value.ts";
import * as r from "../../../api/resources.ts";
import { usageCheckpoints, type VerticalAutoscaler, verticalAutoscalers } from "../../../api/vertical_autoscalers.ts";
import { images, podsOf, workload } from "./objects.ts";
import type { Stage } from "./stage.ts";

function report({ truth, served }: Stage, app: string, usage: () => object | undefined): void {
  served.set(`/apis/metrics.k8s.io/v1beta1/namespaces/default/pods?labelSelector=app%3D${app}`, () => ({
    items: usage() &&
      podsOf(truth, app).map(({ metadata }) => ({ metadata, containers: [{ name: "c", usage: usage() }] })),
  }));
}

export async function loaded(stage: Stage): Promise<void> {
  const { truth, make, end, insist } = stage;
  report(stage, "busy", () => ({ memory: `${Math.floor(300 / podsOf(truth, "busy").length)}Mi` }));
  truth.on(r.pods, () => insist(podsOf(truth, "busy").length <= 3, "an autoscaler does not overshoot a steady load"));
  await make(r.replicaSets, "busy", { spec: workload("busy") });
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "ReplicaSet", name: "busy" };
  const resource = { name: "memory", target: { type: "AverageValue", averageValue: "100Mi" } };
  await make(r.horizontalPodAutoscalers, "busy", {
    spec: { scaleTargetRef, maxReplicas: 9, metrics: [{ type: "Resource", resource }] },
  });
  await end("pods", () => images(truth, "busy"), "v1 v1 v1");
}

export async function recommended(stage: Stage): Promise<void> {
  const { truth, client, make, change, reach, end, insist } = stage;
  const cpuOf = (it?: VerticalAutoscaler) => it?.status?.recommendation?.containerRecommendations?.[0]?.target["cpu"];
  const cpu = () => cpuOf(truth.get(verticalAutoscalers, "default/tall"));
  // Once something is recommended the metrics end: a later process has only the checkpoint.
  report(stage, "tall", () => cpu() === undefined ? { cpu: "500m", memory: "1Mi" } : undefined);
  truth.on(usageCheckpoints, () => insist(truth.list(usageCheckpoints).length <= 1, "a container has one checkpoint"));
  truth.on(
    verticalAutoscalers,
    (before, next) => insist(!cpuOf(before) || !next || !!cpuOf(next), "history outlives a process"),
  );
  for (const [info, object] of vpaObjects()) await client.create(info, object);
  const definition = () => truth.list(r.customResourceDefinitions, `${verticalAutoscalers.resource}.`)[0];
  await reach("the kind", () => items(getPath(definition(), "status", "conditions")).length > 0, true);
  await make(r.replicaSets, "tall", { spec: workload("tall") });
  await make(verticalAutoscalers, "tall", {
    spec: { targetRef: { apiVersion: "apps/v1", kind: "ReplicaSet", name: "tall" } },
  });
  await reach("recommendation", cpu, "587m");
  const containerPolicies = [{ containerName: "*", maxAllowed: { cpu: "300m" } }];
  await change(verticalAutoscalers, "tall", { spec: { resourcePolicy: { containerPolicies } } });
  await reach("capped recommendation", cpu, "300m");
  await client.delete(verticalAutoscalers, "tall", "default");
  await end("checkpoints", () => truth.list(usageCheckpoints).length, 0);
}
