/**
 * Says which release adds or removes each field. `api/gen/` holds the fields of all versions, and a field that is not
 * listed here exists wherever its type does. The source is `api/openapi-spec/swagger.json` of each release.
 */
import { type KubernetesVersion, minorOf } from "./releases.ts";

/** Space-separated field names, by release and by type name without `io.k8s.`. */
type FieldTable = Readonly<Partial<Record<KubernetesVersion, Readonly<Record<string, string>>>>>;

const added: FieldTable = {
  "1.34": {
    "api.core.v1.Container": "restartPolicyRules",
    "api.core.v1.EnvVarSource": "fileKeyRef",
    "api.core.v1.EphemeralContainer": "restartPolicyRules",
    "api.core.v1.PodSpec": "hostnameOverride",
    "api.core.v1.PodStatus": "extendedResourceClaimStatus",
    "api.core.v1.VolumeProjection": "podCertificate",
  },
  "1.35": {
    "api.core.v1.NodeStatus": "declaredFeatures",
    "api.core.v1.PodCertificateProjection": "userAnnotations",
    "api.core.v1.PodSpec": "workloadRef",
    "api.core.v1.PodStatus": "allocatedResources resources",
    "api.storage.v1.CSIDriverSpec": "serviceAccountTokenInSecrets",
    "apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionCondition": "observedGeneration",
    "apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceDefinitionStatus": "observedGeneration",
  },
  "1.36": {
    "api.core.v1.PodSpec": "schedulingGroup",
    "api.core.v1.PodStatus": "nodeAllocatableResourceClaimStatuses",
    "api.core.v1.ResourceHealth": "message",
    "api.core.v1.VolumeMountStatus": "volumeStatus",
    "api.resource.v1.Device": "nodeAllocatableResourceMappings",
    "api.resource.v1.DeviceAttribute": "bools ints strings versions",
    "api.storage.v1.CSIDriverSpec": "preventPodSchedulingIfMissing",
    "apimachinery.pkg.apis.meta.v1.ListMeta": "shardInfo",
  },
  "1.37": {
    "api.authentication.v1.TokenRequestSpec": "attestations",
    "api.autoscaling.v2.HorizontalPodAutoscalerCondition": "observedGeneration",
    "api.batch.v1.JobSpec": "scheduling",
    "api.core.v1.ClusterTrustBundleProjection": "user",
    "api.core.v1.ConfigMapVolumeSource": "defaultUser",
    "api.core.v1.DownwardAPIVolumeFile": "user",
    "api.core.v1.DownwardAPIVolumeSource": "defaultUser",
    "api.core.v1.EmptyDirVolumeSource": "mode",
    "api.core.v1.GRPCAction": "mode",
    "api.core.v1.HTTPGetAction": "protocol",
    "api.core.v1.KeyToPath": "user",
    "api.core.v1.NodeAllocatableResourceClaimStatus": "mapping overhead",
    "api.core.v1.NodeSpec": "podPreemptionPolicy",
    "api.core.v1.NodeSystemInfo": "runningInUserNamespace",
    "api.core.v1.PersistentVolumeClaimStatus": "healthStatus",
    "api.core.v1.PodCertificateProjection": "user",
    "api.core.v1.PodSpec": "evictionResponders",
    "api.core.v1.PodStatus": "volumeHealth",
    "api.core.v1.ProjectedVolumeSource": "defaultUser",
    "api.core.v1.SecretVolumeSource": "defaultUser",
    "api.core.v1.ServiceAccountTokenProjection": "user",
    "api.core.v1.VolumeMount": "bindMountOptions",
    "api.resource.v1.Device": "nodeAllocatableResources",
    "api.resource.v1.DeviceCounterConsumption": "compatibilityGroups",
    "api.resource.v1.DeviceRequestAllocationResult": "skipNodeOperations",
    "api.resource.v1.DeviceSubRequest": "derivedAttributes",
    "api.resource.v1.ExactDeviceRequest": "derivedAttributes",
    "api.resource.v1.ResourceSliceSpec": "partitionTypeAttribute skipNodeOperations",
    "api.storage.v1.CSINode": "status",
  },
};

const removed: FieldTable = {
  "1.36": {
    "api.core.v1.PodSpec": "workloadRef",
  },
  "1.37": {
    "api.core.v1.NodeAllocatableResourceClaimStatus": "resources",
    "api.resource.v1.Device": "nodeAllocatableResourceMappings",
  },
};

/** The fields that OpenAPI has marked as required (`!`) or optional (`?`) since a release. Validation is unaffected. */
const remarked: FieldTable = {
  "1.34": {
    "api.networking.v1.NetworkPolicySpec": "?podSelector",
  },
  "1.35": {
    "api.batch.v1.PodFailurePolicyOnPodConditionsPattern": "?status",
  },
  "1.36": {
    "api.admissionregistration.v1.ValidatingAdmissionPolicyBinding": "!spec",
    "api.admissionregistration.v1.ValidatingAdmissionPolicyBindingSpec": "!policyName !validationActions",
    "api.authentication.v1.TokenRequest": "?spec",
    "api.authentication.v1.TokenRequestSpec": "?audiences",
    "api.authentication.v1.TokenRequestStatus": "?expirationTimestamp ?token",
    "api.authentication.v1.TokenReviewSpec": "!token",
    "api.autoscaling.v1.HorizontalPodAutoscaler": "!spec",
    "api.autoscaling.v2.HorizontalPodAutoscaler": "!spec",
    "api.batch.v1.CronJob": "!spec",
    "api.discovery.v1.EndpointSlice": "?endpoints",
    "api.networking.v1.IPAddress": "!spec",
    "api.policy.v1.PodDisruptionBudgetStatus": "?currentHealthy ?desiredHealthy ?disruptionsAllowed ?expectedPods",
    "api.rbac.v1.RoleRef": "?apiGroup",
    "api.scheduling.v1.PriorityClass": "?value",
  },
  "1.37": {
    "api.apps.v1.ControllerRevision": "!data ?revision",
    "api.apps.v1.DaemonSet": "!spec",
    "api.apps.v1.DaemonSetCondition": "?status ?type",
    "api.apps.v1.Deployment": "!spec",
    "api.apps.v1.DeploymentCondition": "?status ?type",
    "api.apps.v1.ReplicaSet": "!spec",
    "api.apps.v1.ReplicaSetCondition": "?status ?type",
    "api.apps.v1.StatefulSet": "!spec",
    "api.apps.v1.StatefulSetCondition": "?status ?type",
    "api.flowcontrol.v1.FlowSchema": "!spec",
    "api.flowcontrol.v1.FlowSchemaCondition": "!type",
    "api.flowcontrol.v1.LimitedPriorityLevelConfiguration": "!limitResponse",
    "api.flowcontrol.v1.PriorityLevelConfiguration": "!spec",
    "api.flowcontrol.v1.PriorityLevelConfigurationCondition": "!type",
    "api.resource.v1.DeviceClass": "?spec",
    "api.resource.v1.ResourceClaim": "?spec",
    "api.resource.v1.ResourceClaimTemplate": "?spec",
    "api.resource.v1.ResourceClaimTemplateSpec": "?spec",
  },
};

function rowsOf(table: FieldTable, type: string, version: KubernetesVersion) {
  return Object.entries(table).flatMap(([release, types]) =>
    (types[type.slice("io.k8s.".length)]?.split(" ") ?? [])
      .map((field) => ({ field, isReleased: minorOf(release) <= minorOf(version) }))
  );
}

/** Returns the fields of a type that exist only in other versions. @param type the full type name */
export function absentFields(type: string, version: KubernetesVersion): string[] {
  return [
    ...rowsOf(added, type, version).filter(({ isReleased }) => !isReleased),
    ...rowsOf(removed, type, version).filter(({ isReleased }) => isReleased),
  ].map(({ field }) => field);
}

/** Returns whether a version's OpenAPI requires a field, or undefined if all versions agree. */
export function isMarkedRequired(type: string, name: string, version: KubernetesVersion): boolean | undefined {
  const rows = rowsOf(remarked, type, version).filter(({ field }) => field.slice(1) === name);
  const row = rows.findLast(({ isReleased }) => isReleased) ?? rows[0];
  return row === undefined ? undefined : row.field.startsWith("!") === row.isReleased;
}
