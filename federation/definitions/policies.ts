/** The specs of propagation and override policies, with Karmada's defaults. */
import { applicationTolerationSeconds, failbackAfterSeconds } from "../limits.ts";
import {
  affinityFields,
  anyObject,
  anyValue,
  atMostOneOf,
  boolean,
  count,
  integer,
  listOf,
  object,
  oneOf,
  resourceSelector,
  type Schema,
  string,
  stringMap,
  strings,
  text,
  withCelRules,
  withDefault,
  withDescription,
  withUnsupportedFields,
} from "./schema.ts";

const affinity = object(affinityFields);

const toleration = object({
  key: string,
  operator: oneOf("Equal", "Exists"),
  value: string,
  effect: oneOf("", "NoSchedule", "NoExecute"),
  tolerationSeconds: { type: "integer", format: "int64" },
});

const spreadConstraint = withUnsupportedFields(
  { spreadByLabel: string },
  object({
    spreadByField: withDefault("cluster", oneOf("cluster", "zone", "region", "provider")),
    minGroups: withDefault(1, count),
    maxGroups: withDescription("0 or absent: no limit.", count),
  }, [
    "!has(self.maxGroups) || self.maxGroups == 0 || self.maxGroups >= self.minGroups",
    "maxGroups must not be less than minGroups",
  ]),
);

const replicaScheduling = object({
  replicaSchedulingType: withDefault("Divided", oneOf("Duplicated", "Divided")),
  replicaDivisionPreference: withDescription("Default: Weighted.", oneOf("Aggregated", "Weighted")),
  weightPreference: object({
    staticWeightList: listOf(object({ "targetCluster!": affinity, "weight!": integer(1) })),
    dynamicWeight: oneOf("AvailableReplicas"),
  }),
});

const affinityTerm = withUnsupportedFields(
  { overflowAffinities: listOf(anyObject) },
  object({ "affinityName!": text(32), ...affinityFields }),
);

const placement = withUnsupportedFields(
  { workloadAffinity: anyObject },
  atMostOneOf(
    "clusterAffinity",
    "clusterAffinities",
    object({
      clusterAffinity: withDescription("The members that may get the objects. Default: all.", affinity),
      clusterAffinities: withDescription(
        "Groups of members. The first that fits is used.",
        listOf(affinityTerm, "affinityName"),
      ),
      clusterTolerations: listOf(toleration),
      spreadConstraints: listOf(spreadConstraint),
      replicaScheduling: withDescription("Without it, every member runs all replicas.", replicaScheduling),
    }),
  ),
);

const clusterFailover = object({
  purgeMode: withDefault("Gracefully", oneOf("Directly", "Gracefully")),
  moveStateful: withDescription("StatefulSets and workloads with claims move too, without their data.", boolean),
  failback: withDescription("False leaves replicas where a failover put them.", boolean),
  failbackAfterSeconds: withDescription(
    `How long a member must be Ready before replicas return. Default: ${failbackAfterSeconds}.`,
    count,
  ),
});

const applicationFailover = object({
  "decisionConditions!": object({ tolerationSeconds: withDefault(applicationTolerationSeconds, count) }),
  purgeMode: withDefault("Gracefully", oneOf("Directly", "Gracefully", "Never", "Immediately", "Graciously")),
  gracePeriodSeconds: integer(1),
});

const failover = object({
  cluster: withDescription(
    "Moves replicas out of a silent member.",
    withUnsupportedFields({ statePreservation: anyObject }, clusterFailover),
  ),
  application: withDescription(
    "Moves replicas out of a member in which they are unhealthy.",
    withUnsupportedFields({ statePreservation: anyObject }, applicationFailover),
  ),
});

export const propagationSpec: Schema = withUnsupportedFields(
  { dependentOverrides: strings, activationPreference: string, schedulePriority: anyObject },
  object({
    "resourceSelectors!": { ...listOf(resourceSelector), minItems: 1 },
    placement,
    propagateDeps: withDescription("ConfigMaps, Secrets, claims and service accounts follow the workload.", boolean),
    priority: withDefault(0, integer(-(2 ** 31))),
    preemption: withDefault("Never", oneOf("Always", "Never")),
    failover,
    conflictResolution: withDescription(
      "What happens when a member has the object already.",
      withDefault("Abort", oneOf("Abort", "Overwrite")),
    ),
    suspension: atMostOneOf(
      "dispatching",
      "dispatchingOnClusters",
      object({ dispatching: boolean, dispatchingOnClusters: object({ clusterNames: strings }) }),
    ),
    preserveResourcesOnDeletion: boolean,
    schedulerName: withDefault("default-scheduler", oneOf("default-scheduler")),
    association: withCelRules(boolean, ["!self", "association is not supported by this federation: use propagateDeps"]),
  }),
);

const operator = oneOf("add", "remove", "replace");
const pointer = text(1_024, "/.*");
const commands = listOf(object({ "containerName!": string, "operator!": oneOf("add", "remove"), value: strings }));
const entries = listOf(object({ "operator!": operator, "value!": stringMap }));

const overriders = withUnsupportedFields(
  { fieldOverrider: listOf(anyObject) },
  object({
    plaintext: listOf(object({ "path!": pointer, "operator!": operator, value: anyValue })),
    imageOverrider: listOf(object({
      predicate: object({ "path!": pointer }),
      "component!": oneOf("Registry", "Repository", "Tag"),
      "operator!": operator,
      value: string,
    })),
    commandOverrider: commands,
    argsOverrider: commands,
    labelsOverrider: entries,
    annotationsOverrider: entries,
  }),
);

export const overrideSpec: Schema = object({
  resourceSelectors: withDescription("Default: all objects.", listOf(resourceSelector)),
  overrideRules: listOf(object({ targetCluster: affinity, "overriders!": overriders })),
  targetCluster: affinity,
  overriders,
});
