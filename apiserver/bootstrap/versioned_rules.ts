/**
 * The parts of the default ClusterRoles that depend on the version of Kubernetes or on a gate.
 * @see kubernetes plugin/pkg/auth/authorizer/rbac/bootstrappolicy
 */
import type { Feature, Features } from "../../api/versions/mod.ts";
import type { PolicyRule } from "../authz/policy_rule.ts";
import { type DefaultRole, nonResourceRule, readVerbs, rule, writeVerbs } from "./role_terms.ts";

const edit = "system:aggregate-to-edit";
const view = "system:aggregate-to-view";
const node = "system:node";
const scheduler = "system:kube-scheduler";
const controller = (name: string) => `system:controller:${name}`;
const taintEviction = controller("device-taint-eviction-controller");
const certificates = "certificates.k8s.io";
const devices = "resource.k8s.io";
const scheduling = "scheduling.k8s.io";

/** The roles, and bindings of the same names, that exist only with a feature. */
const roleFeatures: Readonly<Record<string, Feature>> = {
  "system:cluster-trust-bundle-discovery": "ClusterTrustBundle",
  [taintEviction]: "DRADeviceTaints",
  [controller("kube-apiserver-serving-clustertrustbundle-publisher")]: "ClusterTrustBundle",
  [controller("podcertificaterequestcleaner")]: "PodCertificateRequest",
  [controller("podgroup-protection-controller")]: "GenericWorkload",
  [controller("resource-claim-controller")]: "DynamicResourceAllocation",
  [controller("storage-version-migrator-controller")]: "StorageVersionMigrator",
  [controller("volumeattributesclass-protection-controller")]: "VolumeAttributesClass",
};

type Condition = Feature | ((features: Features) => boolean);

const readsTaintRules: Condition = (features) =>
  features.has(features.has("deviceTaintRulesHaveOwnGate") ? "DRADeviceTaintRules" : "DRADeviceTaints");
const hasPortworx: Condition = (features) => !features.has("portworxPluginIsRemoved");

/** Each row is a condition, a role's name, and a rule that the role has under that condition. */
const versionedRules: readonly (readonly [Condition, string, PolicyRule])[] = [
  ["ClusterTrustBundle", node, rule(readVerbs, certificates, "clustertrustbundles")],
  ["ComponentFlagz", "system:monitoring", nonResourceRule("get", "/flagz")],
  ["ComponentStatusz", "system:monitoring", nonResourceRule("get", "/statusz")],
  ["DRADeviceTaintRules", taintEviction, rule("patch update", devices, "devicetaintrules/status")],
  ["DRAExtendedResource", scheduler, rule("create delete", devices, "resourceclaims")],
  ...[scheduler, controller("resource-claim-controller")].map((role) =>
    [
      "DRAResourceClaimGranularStatusAuthorization",
      role,
      rule("patch update", devices, "resourceclaims/binding"),
    ] as const
  ),
  ["DynamicResourceAllocation", edit, rule(writeVerbs, devices, "resourceclaims resourceclaimtemplates")],
  [
    "DynamicResourceAllocation",
    view,
    rule(readVerbs, devices, "resourceclaims resourceclaims/status resourceclaimtemplates"),
  ],
  ["DynamicResourceAllocation", node, rule("get", devices, "resourceclaims")],
  ["DynamicResourceAllocation", node, rule("deletecollection", devices, "resourceslices")],
  ["DynamicResourceAllocation", scheduler, rule(readVerbs, devices, "deviceclasses resourceslices")],
  [
    "DynamicResourceAllocation",
    scheduler,
    rule("get list patch update watch", devices, "resourceclaims resourceclaims/status"),
  ],
  ["DynamicResourceAllocation", scheduler, rule("update", "core", "pods/finalizers")],
  ["GenericWorkload", edit, rule(writeVerbs, scheduling, "podgroups workloads")],
  ["GenericWorkload", view, rule(readVerbs, scheduling, "podgroups podgroups/status workloads")],
  ["GenericWorkload", scheduler, rule(readVerbs, scheduling, "podgroups")],
  ["GenericWorkload", scheduler, rule("patch update", scheduling, "podgroups/status")],
  ["KubeletServiceAccountTokenForCredentialProviders", node, rule("get", "core", "serviceaccounts")],
  [
    "PersistentVolumeClaimUnusedSinceTime",
    controller("pvc-protection-controller"),
    rule("update", "core", "persistentvolumeclaims/status"),
  ],
  ["PodCertificateRequest", node, rule("create get list watch", certificates, "podcertificaterequests")],
  ["monitoringRoleReadsNodeMetrics", "system:monitoring", rule("get", "core", "nodes/metrics")],
  ["nodeControllerReadsLeases", controller("node-controller"), rule(readVerbs, "coordination.k8s.io", "leases")],
  ["rolesCoverEventsGroup", edit, rule(writeVerbs, "events.k8s.io", "events")],
  ["rolesCoverEventsGroup", view, rule(readVerbs, "events.k8s.io", "events")],
  ["rolesCoverEventsGroup", node, rule("create patch update", "events.k8s.io", "events")],
  [hasPortworx, controller("expand-controller"), rule("get", "core", "services")],
  [hasPortworx, controller("persistent-volume-binder"), rule("get", "core", "services")],
  [readsTaintRules, scheduler, rule(readVerbs, devices, "devicetaintrules")],
  [readsTaintRules, taintEviction, rule(readVerbs, devices, "devicetaintrules")],
];

/** Returns whether a cluster has the default role or binding of this name. */
export function hasDefault(features: Features, { name }: { readonly name: string }): boolean {
  const feature = roleFeatures[name];
  return feature === undefined || features.has(feature);
}

export function withVersionedRules(features: Features, role: DefaultRole): DefaultRole {
  const added = versionedRules.filter(([condition, name]) =>
    name === role.name && (typeof condition === "string" ? features.has(condition) : condition(features))
  );
  return { ...role, rules: [...role.rules, ...added.map(([, , rule]) => rule)] };
}
