/** Sauropod follows Kubernetes 1.36, and the kube-apiserver that can be installed is 1.34. This file bridges the two. */
import type { Category } from "./compare.ts";

/** Off by default in 1.34 and on in 1.36, by pkg/features/kube_features.go. The comparison switches them on. */
export const featureGates: readonly string[] = [
  "ClearingNominatedNodeNameAfterBinding",
  "ContainerRestartRules",
  "DRAConsumableCapacity",
  "DRADeviceBindingConditions",
  "DRADeviceTaints",
  "DRAExtendedResource",
  "DRAPartitionableDevices",
  "DeploymentReplicaSetTerminatingReplicas",
  "EnvFiles",
  "HPAConfigurableTolerance",
  "HostnameOverride",
  "ImageVolume",
  "MutableCSINodeAllocatableCount",
  "NominatedNodeNameForExpectation",
  "PodTopologyLabelsAdmission",
  "RelaxedServiceNameValidation",
  "ResourceHealthStatus",
  "StrictIPCIDRValidation",
];

/** Excuses the differences that match all of its conditions. */
export interface KnownDifference {
  /** Tested against `group: name`. */
  readonly cases?: RegExp;
  readonly categories?: readonly Category[];
  readonly detail: RegExp;
  readonly reason: string;
}

export interface VersionDifference extends KnownDifference {
  /** The upstream file that shows the newer behaviour. */
  readonly source: string;
}

export const versionDifferences: readonly VersionDifference[] = [
  {
    cases: /^deletes: /,
    detail: /^500 .* <there \| here> 400 /,
    reason: "DeleteOptions that cannot be decoded are a bad request.",
    source: "apiserver: pkg/endpoints/handlers/delete.go",
  },
  {
    cases: /^label selectors: /,
    detail: /(63 characters|a qualified name must).* <there \| here> .*(63 bytes|a valid label key must)/,
    reason: "The messages about labels were reworded.",
    source: "apimachinery: pkg/api/validate/content/kube.go",
  },
  {
    cases: /^discovery: /,
    detail: /resources\.mutatingadmissionpolic\w+: absent/,
    reason: "MutatingAdmissionPolicy and its binding reached v1.",
    source: "api: admissionregistration/v1/types.go",
  },
  {
    cases: /^default roles: .*system:kube-scheduler$/,
    detail: /podgroups(\/status)?: absent/,
    reason: "The scheduler reads PodGroups, which 1.34 does not have.",
    source: "api: scheduling/v1alpha2/types.go",
  },
  {
    detail: /^wording: lower-case verb /,
    reason: "The Events of a StatefulSet begin with a capital.",
    source: "pkg/controller/statefulset/stateful_pod_control.go",
  },
  {
    cases: /^Job: suspend/,
    detail: /^Job\/work.status.startTime: "TIME" <there \| here> absent/,
    reason: "Suspending a Job clears its start time (MutableSchedulingDirectivesForSuspendedJobs).",
    source: "pkg/controller/job/job_controller.go",
  },
  {
    cases: /^devices: /,
    detail: /^ResourceClaim.*blockOwnerDeletion: true <there \| here> absent/,
    reason: "A claim from a template does not block its pod's deletion.",
    source: "pkg/controller/resourceclaim/controller.go",
  },
];
