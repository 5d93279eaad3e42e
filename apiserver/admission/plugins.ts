import {
  certificateApproval,
  certificateSigning,
  certificateSubjectRestriction,
  csrRequesterPlugin,
} from "./certificates.ts";
import { claimResize } from "./claim_resize.ts";
import { defaultIngressClass, defaultStorageClass } from "./default_classes.ts";
import { defaultTolerations } from "./default_tolerations.ts";
import { deviceAdminAccess } from "./device_admin_access.ts";
import { deviceStatusAccess } from "./device_status_access.ts";
import { roleEscalation } from "./escalation.ts";
import { denyExternalIps } from "./external_ips.ts";
import { federationEscalation } from "./federation_escalation.ts";
import { limitRanger } from "./limit_ranger.ts";
import { namespaceAutoProvision, namespaceExists, namespaceLifecycle } from "./namespace_lifecycle.ts";
import { podNodeSelector, podTolerationRestriction } from "./namespace_placement.ts";
import { nodeRestriction } from "./node_restriction.ts";
import { alwaysPullImages, extendedResourceToleration, limitAntiAffinityTopology } from "./optional_pod_rules.ts";
import { ownerReferencesPermission } from "./owner_references.ts";
import type { AdmissionPluginDefinition } from "./plugin.ts";
import { podCertificates, trustBundleAttest } from "./pod_certificates.ts";
import { podSecurity } from "./pod_security/admit.ts";
import { podTopologyLabels } from "./pod_topology.ts";
import { priority } from "./priority.ts";
import { resourceQuota } from "./resource_quota.ts";
import { runtimeClass } from "./runtime_class.ts";
import { serviceAccount } from "./service_account.ts";
import { storageProtection } from "./storage_protection.ts";
import { taintNodes } from "./taint_nodes.ts";
import { dynamicPluginNames, policiesAndWebhooks } from "./dispatch.ts";

/**
 * All admission plug-ins in execution order. Every `mutate` step runs before any `validate` step.
 * @see docs/development/add-an-admission-plugin.md
 * @see kubernetes pkg/kubeapiserver/options/plugins.go AllOrderedPlugins
 */
export const admissionPlugins: readonly AdmissionPluginDefinition[] = [
  nameOnly("AlwaysAdmit", "when enabled"),
  namespaceAutoProvision,
  namespaceLifecycle,
  namespaceExists,
  limitAntiAffinityTopology,
  csrRequesterPlugin,
  roleEscalation,
  federationEscalation,
  limitRanger,
  serviceAccount,
  nodeRestriction,
  taintNodes,
  alwaysPullImages,
  podSecurity,
  podNodeSelector,
  denyExternalIps,
  priority,
  defaultTolerations,
  podTolerationRestriction,
  extendedResourceToleration,
  defaultStorageClass,
  storageProtection,
  claimResize,
  deviceAdminAccess,
  deviceStatusAccess,
  ownerReferencesPermission,
  runtimeClass,
  certificateApproval,
  certificateSigning,
  trustBundleAttest,
  certificateSubjectRestriction,
  podCertificates,
  defaultIngressClass,
  podTopologyLabels,
  ...dynamicPluginNames.map((name) => nameOnly(name, "by default")),
  policiesAndWebhooks,
  // Quota runs last so that a write rejected by another plug-in is not charged.
  resourceQuota,
];

/** Defines a plug-in that the flags accept and that has no step of its own. */
function nameOnly(name: string, takesPart: AdmissionPluginDefinition["takesPart"]): AdmissionPluginDefinition {
  return { name, takesPart, make: () => ({}) };
}

export class AdmissionPluginError extends Error {
  override readonly name = "AdmissionPluginError";
}

/**
 * Returns the plug-ins that are enabled under --enable-admission-plugins and --disable-admission-plugins.
 * @throws AdmissionPluginError for names that are unknown, or cannot be switched here, and for those in both lists
 */
export function enabledPlugins(
  { enable = [], disable = [] }: { readonly enable?: readonly string[]; readonly disable?: readonly string[] },
  all: readonly AdmissionPluginDefinition[] = admissionPlugins,
): AdmissionPluginDefinition[] {
  const conflictingNames = enable.filter((name) => disable.includes(name));
  if (conflictingNames.length > 0) {
    throw new AdmissionPluginError(
      `[${conflictingNames.join(" ")}] in enable-admission-plugins and disable-admission-plugins overlapped`,
    );
  }
  const knownNames = new Set(all.filter(({ takesPart }) => takesPart !== "always").map(({ name }) => name));
  for (const [flag, names] of [["enable", enable], ["disable", disable]] as const) {
    const unknown = names.find((name) => !knownNames.has(name));
    if (unknown !== undefined) {
      throw new AdmissionPluginError(`${flag}-admission-plugins plugin "${unknown}" is unknown`);
    }
  }
  return all.filter(({ name, takesPart }) =>
    takesPart === "always" || enable.includes(name) || (takesPart === "by default" && !disable.includes(name))
  );
}
