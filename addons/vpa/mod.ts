/** The CRDs of autoscaling.k8s.io/v1. The recommender runs in the controller manager. */
import { clusterRoleBindings, clusterRoles } from "../../api/resources.ts";
import { recommenderRole, usageCheckpoints, verticalAutoscalers } from "../../api/vertical_autoscalers.ts";
import { aggregatedRole, type Manifest, manifest, rule } from "../common/manifests.ts";
import { crdBuilder, integer, list, object, oneOf, string, withDescription } from "../common/definitions.ts";

const definition = crdBuilder("https://github.com/kubernetes/kubernetes/pull/63797");
const containersMax = 1_000;
const time = { type: "string", format: "date-time", nullable: true };
const quantity = {
  "x-kubernetes-int-or-string": true,
  pattern: "^(\\d+\\.?\\d*|\\.\\d+)([KMGTPE]i|[numkMGTPE]|[eE][-+]?\\d+)?$",
};
const amounts = { type: "object", additionalProperties: quantity };
const resourceNames = list(oneOf("cpu", "memory"), 2);

const policy = object({
  "containerName!": withDescription("A container's name, or * for all others.", string),
  mode: oneOf("Auto", "Off"),
  minAllowed: amounts,
  maxAllowed: amounts,
  controlledResources: resourceNames,
  controlledValues: oneOf("RequestsAndLimits", "RequestsOnly"),
});
const updatePolicy = object({
  updateMode: oneOf("Off", "Initial", "Recreate", "InPlaceOrRecreate", "Auto"),
  minReplicas: integer(1),
  evictionRequirements: list(object({ "resources!": resourceNames, "changeRequirement!": string }), 2),
});
const recommendation = object({
  containerName: string,
  "target!": amounts,
  lowerBound: amounts,
  upperBound: amounts,
  uncappedTarget: amounts,
});
const condition = object({
  "type!": string,
  "status!": string,
  reason: string,
  message: string,
  lastTransitionTime: time,
});

const autoscaler = object({
  "spec!": object({
    "targetRef!": withDescription(
      "The workload whose pods are measured.",
      object({ apiVersion: string, "kind!": string, "name!": string }),
    ),
    resourcePolicy: object({ containerPolicies: list(policy, containersMax) }),
    updatePolicy: withDescription("For an updater, which this add-on does not have: it changes no pod.", updatePolicy),
    recommenders: list(object({ "name!": string }), 1),
  }),
  status: object({
    recommendation: object({ containerRecommendations: list(recommendation, containersMax) }),
    conditions: list(condition, 16),
  }),
});

const histogram = object({
  referenceTimestamp: time,
  bucketWeights: { type: "object", "x-kubernetes-preserve-unknown-fields": true },
  totalWeight: { type: "number" },
});
const checkpoint = object({
  spec: object({ vpaObjectName: string, containerName: string }),
  status: object({
    version: string,
    cpuHistogram: histogram,
    memoryHistogram: histogram,
    firstSampleStart: time,
    lastSampleStart: time,
    lastUpdateTime: time,
    totalSamplesCount: { type: "integer" },
  }),
});

/** Returns the add-on's objects in creation order. */
export function vpaObjects(): Manifest[] {
  const { group, resource } = verticalAutoscalers;
  const role = { name: recommenderRole };
  const apiGroup = clusterRoles.group;
  const target = ".status.recommendation.containerRecommendations[0].target";
  return [
    manifest(clusterRoles, role, { rules: [rule("create", group, usageCheckpoints.resource)] }),
    manifest(clusterRoleBindings, role, {
      roleRef: { apiGroup, kind: "ClusterRole", ...role },
      subjects: [{ apiGroup, kind: "User", name: "system:kube-controller-manager" }],
    }),
    aggregatedRole("view", "system:vpa-reader", [rule("get list watch", group, resource)]),
    aggregatedRole("edit", "system:vpa-writer", [rule("create delete deletecollection patch update", group, resource)]),
    definition(usageCheckpoints, withDescription("What one container of an autoscaler has used.", checkpoint), {}),
    definition(verticalAutoscalers, withDescription("What a workload's containers should request.", autoscaler), {
      Mode: ".spec.updatePolicy.updateMode",
      CPU: `${target}.cpu`,
      Mem: `${target}.memory`,
      Provided: '.status.conditions[?(@.type=="RecommendationProvided")].status',
    }),
  ];
}
