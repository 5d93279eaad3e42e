import { invariant } from "../../base/assert.ts";
import type { ResourceInfo } from "../resources.ts";
import { clusterRole, clusterRoleBinding, role, roleBinding } from "./access.ts";
import { ipAddress, serviceCidr } from "./addresses.ts";
import {
  mutatingAdmissionPolicy,
  mutatingAdmissionPolicyBinding,
  validatingAdmissionPolicy,
  validatingAdmissionPolicyBinding,
} from "./admission_policies.ts";
import { mutatingWebhookConfiguration, validatingWebhookConfiguration } from "./admission_webhooks.ts";
import { apiService } from "./api_service.ts";
import { certificateSigningRequest } from "./certificate_signing_request.ts";
import { configMap, secret } from "./config.ts";
import { csiDriver, csiNode, csiStorageCapacity, volumeAttachment } from "./csi.ts";
import { customResourceDefinition } from "./custom_resource_definition.ts";
import { daemonSet } from "./daemon_set.ts";
import { deployment } from "./deployment.ts";
import { deviceClass, resourceClaim, resourceClaimTemplate, resourceSlice } from "./devices.ts";
import { endpointsKind, endpointSlice } from "./endpoints.ts";
import { event, eventsV1Event } from "./event.ts";
import { flowSchema, priorityLevelConfiguration } from "./flow_control.ts";
import { horizontalPodAutoscaler, horizontalPodAutoscalerV1 } from "./horizontal_pod_autoscaler.ts";
import { ingress, ingressClass } from "./ingress.ts";
import { cronJob, job } from "./jobs.ts";
import type { Kind } from "./kind.ts";
import { lease } from "./lease.ts";
import { namespace } from "./namespace.ts";
import { networkPolicy } from "./network_policy.ts";
import { node } from "./node.ts";
import { pod } from "./pod.ts";
import { podDisruptionBudget } from "./pod_disruption_budget.ts";
import { priorityClass } from "./priority_class.ts";
import { limitRange, resourceQuota } from "./quota.ts";
import { replicaSet, replicationController } from "./replica_sets.ts";
import { runtimeClass } from "./runtime_class.ts";
import { service } from "./service.ts";
import { serviceAccount } from "./service_account.ts";
import { statefulSet } from "./stateful_set.ts";
import { storageClass, volumeAttributesClass } from "./storage_classes.ts";
import { controllerRevision, podTemplate } from "./templates.ts";
import { persistentVolume, persistentVolumeClaim } from "./volumes.ts";

export type { Kind } from "./kind.ts";

/** All stored kinds in discovery order, each storage version first. See docs/development/add-an-api-kind.md. */
export const kinds: readonly Kind[] = [
  configMap,
  endpointsKind,
  event,
  limitRange,
  namespace,
  node,
  persistentVolumeClaim,
  persistentVolume,
  pod,
  podTemplate,
  replicationController,
  resourceQuota,
  secret,
  serviceAccount,
  service,
  apiService,
  controllerRevision,
  daemonSet,
  deployment,
  replicaSet,
  statefulSet,
  horizontalPodAutoscaler,
  horizontalPodAutoscalerV1,
  cronJob,
  job,
  certificateSigningRequest,
  ingressClass,
  ingress,
  ipAddress,
  networkPolicy,
  serviceCidr,
  podDisruptionBudget,
  clusterRoleBinding,
  clusterRole,
  roleBinding,
  role,
  csiDriver,
  csiNode,
  csiStorageCapacity,
  storageClass,
  volumeAttachment,
  volumeAttributesClass,
  mutatingAdmissionPolicy,
  mutatingAdmissionPolicyBinding,
  mutatingWebhookConfiguration,
  validatingAdmissionPolicy,
  validatingAdmissionPolicyBinding,
  validatingWebhookConfiguration,
  customResourceDefinition,
  priorityClass,
  lease,
  runtimeClass,
  eventsV1Event,
  endpointSlice,
  flowSchema,
  priorityLevelConfiguration,
  deviceClass,
  resourceClaim,
  resourceClaimTemplate,
  resourceSlice,
];

const byInfo: ReadonlyMap<ResourceInfo, Kind> = new Map(kinds.map((kind) => [kind.info, kind]));

export function kindOf(info: ResourceInfo): Kind {
  const kind = byInfo.get(info);
  invariant(kind !== undefined, `${info.resource} has no definition`);
  return kind;
}
