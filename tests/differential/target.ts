import type { GateName } from "../../api/versions/gates.ts";
import type { UpstreamVersion } from "../long/upstream.ts";

/** The version and the gates that both sides of a comparison run with. */
export interface Target {
  readonly kubernetesVersion: UpstreamVersion;
  readonly featureGates: readonly GateName[];
}

/** These gates are off by default in 1.34 and on in 1.36 or 1.37. With them, 1.34 checks behaviour that has no later binary. */
export const laterGates: readonly GateName[] = [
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
  "HPAScaleToZero",
  "HostnameOverride",
  "ImageVolume",
  "MaxUnavailableStatefulSet",
  "MutableCSINodeAllocatableCount",
  "NominatedNodeNameForExpectation",
  "PodTopologyLabelsAdmission",
  "RelaxedServiceNameValidation",
  "ResourceHealthStatus",
  "StrictIPCIDRValidation",
];
