import type { Json } from "../../../../api/json_value.ts";
import { deployment, object } from "../manifests.ts";
import { condition, create, event, type Scenario, settle, status, type Step } from "../scenario.ts";

const hpa = "HorizontalPodAutoscaler/web";

/** No metrics are served on either side. */
function autoscaler(spec: Json = {}): Json {
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
  return object("HorizontalPodAutoscaler", "web", { spec: { scaleTargetRef, maxReplicas: 2, ...spec } });
}

function scaling(replicas: number, spec: Json = {}): Step[] {
  return [
    create(deployment({ replicas })),
    settle(status("Deployment/web", { observedGeneration: 1, availableReplicas: replicas })),
    create(autoscaler(spec)),
  ];
}

export const autoscalers: Scenario[] = [
  {
    name: "the target is missing",
    steps: [create(autoscaler()), settle(event("FailedGetScale"), status(hpa, { conditions: true }))],
  },
  {
    name: "the target has no replicas",
    steps: [...scaling(0), settle(condition(hpa, "ScalingActive", { status: "False" }))],
  },
  {
    name: "more replicas than the maximum, and no metrics",
    steps: [
      ...scaling(3),
      settle(
        event("SuccessfulRescale"),
        event("FailedComputeMetricsReplicas"),
        condition(hpa, "ScalingActive", { status: "False" }),
      ),
    ],
  },
];
