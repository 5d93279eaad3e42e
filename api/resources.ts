/**
 * Describes the served resources, for discovery, storage keys and URL paths. It is kept small so that the kubelet and
 * the proxy need not load schemas. Field types, required fields and formats are in `api/gen/`.
 * @example
 * ```ts
 * import type { RestClient } from "sauropod/client";
 * declare const client: RestClient;
 * const web = await client.get(deployments, "web", "default");
 * const { items } = await client.list(nodes);
 * ```
 * @module
 */

/** A resource as discovery describes it. */
export interface ResourceInfo {
  /** "" for the core group. */
  readonly group: string;
  readonly version: string;
  /** Plural, lower case: `deployments`. */
  readonly resource: string;
  readonly singular: string;
  readonly kind: string;
  readonly namespaced: boolean;
  readonly shortNames: readonly string[];
  readonly categories: readonly string[];
  /** Sub-resources by name, e.g. `status`, `scale`, `binding`, `log`, `exec`. */
  readonly subresources: readonly string[];
  /** The schema table key, e.g. `io.k8s.api.apps.v1.Deployment`. Custom resource types are not in the tables. */
  readonly type: string;
  /** Set only if it differs from the kind followed by `List`. */
  readonly listKind?: string;
}

type More = Partial<Pick<ResourceInfo, "namespaced" | "shortNames" | "categories" | "subresources">>;

/**
 * Describes a resource, such as that of a CRD, for a client or an informer.
 * @param resource the plural
 * @param more defaults to namespaced, with no short names, categories or subresources
 * @example
 * ```ts
 * const widgets = defineResource("example.com", "v1", "Widget", "widgets", { subresources: ["status"] });
 * ```
 */
export function defineResource(
  group: string,
  version: string,
  kind: string,
  resource: string,
  more: More = {},
): ResourceInfo {
  return {
    group,
    version,
    resource,
    singular: kind.toLowerCase(),
    kind,
    namespaced: more.namespaced ?? true,
    shortNames: more.shortNames ?? [],
    categories: more.categories ?? [],
    subresources: more.subresources ?? [],
    type: `${packageOf(group)}.${version}.${kind}`,
  };
}

/** Two groups are defined outside k8s.io/api. */
function packageOf(group: string): string {
  switch (group) {
    case "apiextensions.k8s.io":
      return "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions";
    case "apiregistration.k8s.io":
      return "io.k8s.kube-aggregator.pkg.apis.apiregistration";
    default:
      return `io.k8s.api.${group === "" ? "core" : group.split(".")[0]}`;
  }
}

/** Collects the resources defined below, in order. */
const definedResources: ResourceInfo[] = [];

/** Describes a built-in resource, whose plural follows from its kind. */
function builtIn(apiVersion: string, kind: string, more?: More): ResourceInfo {
  const [version = "", group = ""] = apiVersion.split("/").reverse();
  const singular = kind.toLowerCase();
  const plural = kind === "Endpoints" ? singular : `${singular.replace(/s$/, "se").replace(/y$/, "ie")}s`;
  return defineResource(group, version, kind, plural, more);
}

/** Describes a built-in resource that is always stored and served, and adds it to {@linkcode resources}. */
function define(apiVersion: string, kind: string, more?: More): ResourceInfo {
  const info = builtIn(apiVersion, kind, more);
  definedResources.push(info);
  return info;
}

// The definitions below are in discovery order, with each resource's storage version first.

export const configMaps: ResourceInfo = define("v1", "ConfigMap", { shortNames: ["cm"] });
export const endpoints: ResourceInfo = define("v1", "Endpoints", { shortNames: ["ep"] });
export const events: ResourceInfo = define("v1", "Event", { shortNames: ["ev"] });
export const limitRanges: ResourceInfo = define("v1", "LimitRange", { shortNames: ["limits"] });
export const namespaces: ResourceInfo = define("v1", "Namespace", {
  namespaced: false,
  shortNames: ["ns"],
  subresources: ["finalize", "status"],
});
export const nodes: ResourceInfo = define("v1", "Node", {
  namespaced: false,
  shortNames: ["no"],
  subresources: ["proxy", "status"],
});
export const persistentVolumeClaims: ResourceInfo = define("v1", "PersistentVolumeClaim", {
  shortNames: ["pvc"],
  subresources: ["status"],
});
export const persistentVolumes: ResourceInfo = define("v1", "PersistentVolume", {
  namespaced: false,
  shortNames: ["pv"],
  subresources: ["status"],
});
export const pods: ResourceInfo = define("v1", "Pod", {
  shortNames: ["po"],
  categories: ["all"],
  subresources: [...[
    "attach",
    "binding",
    "ephemeralcontainers",
    "eviction",
    "exec",
    "log",
    "portforward",
    "proxy",
    "resize",
  ], "status"],
});
export const podTemplates: ResourceInfo = define("v1", "PodTemplate");
export const replicationControllers: ResourceInfo = define("v1", "ReplicationController", {
  shortNames: ["rc"],
  categories: ["all"],
  subresources: ["scale", "status"],
});
export const resourceQuotas: ResourceInfo = define("v1", "ResourceQuota", {
  shortNames: ["quota"],
  subresources: ["status"],
});
export const secrets: ResourceInfo = define("v1", "Secret");
export const serviceAccounts: ResourceInfo = define("v1", "ServiceAccount", {
  shortNames: ["sa"],
  subresources: ["token"],
});
export const services: ResourceInfo = define("v1", "Service", {
  shortNames: ["svc"],
  categories: ["all"],
  subresources: ["proxy", "status"],
});
export const apiServices: ResourceInfo = define("apiregistration.k8s.io/v1", "APIService", {
  namespaced: false,
  categories: ["api-extensions"],
  subresources: ["status"],
});
export const controllerRevisions: ResourceInfo = define("apps/v1", "ControllerRevision");
export const daemonSets: ResourceInfo = define("apps/v1", "DaemonSet", {
  shortNames: ["ds"],
  categories: ["all"],
  subresources: ["status"],
});
export const deployments: ResourceInfo = define("apps/v1", "Deployment", {
  shortNames: ["deploy"],
  categories: ["all"],
  subresources: ["scale", "status"],
});
export const replicaSets: ResourceInfo = define("apps/v1", "ReplicaSet", {
  shortNames: ["rs"],
  categories: ["all"],
  subresources: ["scale", "status"],
});
export const statefulSets: ResourceInfo = define("apps/v1", "StatefulSet", {
  shortNames: ["sts"],
  categories: ["all"],
  subresources: ["scale", "status"],
});
export const horizontalPodAutoscalers: ResourceInfo = define("autoscaling/v2", "HorizontalPodAutoscaler", {
  shortNames: ["hpa"],
  categories: ["all"],
  subresources: ["status"],
});
/** The autoscaling/v1 view of {@linkcode horizontalPodAutoscalers}, with newer fields in annotations. */
export const firstHorizontalPodAutoscalers: ResourceInfo = define("autoscaling/v1", "HorizontalPodAutoscaler", {
  shortNames: ["hpa"],
  categories: ["all"],
  subresources: ["status"],
});
export const cronJobs: ResourceInfo = define("batch/v1", "CronJob", {
  shortNames: ["cj"],
  categories: ["all"],
  subresources: ["status"],
});
export const jobs: ResourceInfo = define("batch/v1", "Job", { categories: ["all"], subresources: ["status"] });
export const certificateSigningRequests: ResourceInfo = define("certificates.k8s.io/v1", "CertificateSigningRequest", {
  namespaced: false,
  shortNames: ["csr"],
  subresources: ["approval", "status"],
});
export const ingressClasses: ResourceInfo = define("networking.k8s.io/v1", "IngressClass", { namespaced: false });
export const ingresses: ResourceInfo = define("networking.k8s.io/v1", "Ingress", {
  shortNames: ["ing"],
  subresources: ["status"],
});
export const ipAddresses: ResourceInfo = define("networking.k8s.io/v1", "IPAddress", {
  namespaced: false,
  shortNames: ["ip"],
});
export const networkPolicies: ResourceInfo = define("networking.k8s.io/v1", "NetworkPolicy", {
  shortNames: ["netpol"],
});
export const serviceCidrs: ResourceInfo = define("networking.k8s.io/v1", "ServiceCIDR", {
  namespaced: false,
  subresources: ["status"],
});
export const podDisruptionBudgets: ResourceInfo = define("policy/v1", "PodDisruptionBudget", {
  shortNames: ["pdb"],
  subresources: ["status"],
});
export const clusterRoleBindings: ResourceInfo = define("rbac.authorization.k8s.io/v1", "ClusterRoleBinding", {
  namespaced: false,
});
export const clusterRoles: ResourceInfo = define("rbac.authorization.k8s.io/v1", "ClusterRole", { namespaced: false });
export const roleBindings: ResourceInfo = define("rbac.authorization.k8s.io/v1", "RoleBinding");
export const roles: ResourceInfo = define("rbac.authorization.k8s.io/v1", "Role");
export const csiDrivers: ResourceInfo = define("storage.k8s.io/v1", "CSIDriver", { namespaced: false });
export const csiNodes: ResourceInfo = define("storage.k8s.io/v1", "CSINode", { namespaced: false });
export const csiStorageCapacities: ResourceInfo = define("storage.k8s.io/v1", "CSIStorageCapacity");
export const storageClasses: ResourceInfo = define("storage.k8s.io/v1", "StorageClass", {
  namespaced: false,
  shortNames: ["sc"],
});
export const volumeAttachments: ResourceInfo = define("storage.k8s.io/v1", "VolumeAttachment", {
  namespaced: false,
  subresources: ["status"],
});
export const volumeAttributesClasses: ResourceInfo = define("storage.k8s.io/v1", "VolumeAttributesClass", {
  namespaced: false,
  shortNames: ["vac"],
});
export const mutatingAdmissionPolicies: ResourceInfo = define(
  "admissionregistration.k8s.io/v1",
  "MutatingAdmissionPolicy",
  { namespaced: false, categories: ["api-extensions"] },
);
export const mutatingAdmissionPolicyBindings: ResourceInfo = define(
  "admissionregistration.k8s.io/v1",
  "MutatingAdmissionPolicyBinding",
  { namespaced: false, categories: ["api-extensions"] },
);
export const mutatingWebhookConfigurations: ResourceInfo = define(
  "admissionregistration.k8s.io/v1",
  "MutatingWebhookConfiguration",
  { namespaced: false, categories: ["api-extensions"] },
);
export const validatingAdmissionPolicies: ResourceInfo = define(
  "admissionregistration.k8s.io/v1",
  "ValidatingAdmissionPolicy",
  { namespaced: false, categories: ["api-extensions"], subresources: ["status"] },
);
export const validatingAdmissionPolicyBindings: ResourceInfo = define(
  "admissionregistration.k8s.io/v1",
  "ValidatingAdmissionPolicyBinding",
  { namespaced: false, categories: ["api-extensions"] },
);
export const validatingWebhookConfigurations: ResourceInfo = define(
  "admissionregistration.k8s.io/v1",
  "ValidatingWebhookConfiguration",
  { namespaced: false, categories: ["api-extensions"] },
);
export const customResourceDefinitions: ResourceInfo = define("apiextensions.k8s.io/v1", "CustomResourceDefinition", {
  namespaced: false,
  shortNames: ["crd", "crds"],
  categories: ["api-extensions"],
  subresources: ["status"],
});
export const priorityClasses: ResourceInfo = define("scheduling.k8s.io/v1", "PriorityClass", {
  namespaced: false,
  shortNames: ["pc"],
});
export const leases: ResourceInfo = define("coordination.k8s.io/v1", "Lease");
export const runtimeClasses: ResourceInfo = define("node.k8s.io/v1", "RuntimeClass", { namespaced: false });
/** The events.k8s.io view of {@linkcode events}, with different field names. */
export const newEvents: ResourceInfo = define("events.k8s.io/v1", "Event", { shortNames: ["ev"] });
export const endpointSlices: ResourceInfo = define("discovery.k8s.io/v1", "EndpointSlice");
export const flowSchemas: ResourceInfo = define("flowcontrol.apiserver.k8s.io/v1", "FlowSchema", {
  namespaced: false,
  subresources: ["status"],
});
export const priorityLevelConfigurations: ResourceInfo = define(
  "flowcontrol.apiserver.k8s.io/v1",
  "PriorityLevelConfiguration",
  { namespaced: false, subresources: ["status"] },
);
export const deviceClasses: ResourceInfo = define("resource.k8s.io/v1", "DeviceClass", { namespaced: false });
export const resourceClaims: ResourceInfo = define("resource.k8s.io/v1", "ResourceClaim", { subresources: ["status"] });
export const resourceClaimTemplates: ResourceInfo = define("resource.k8s.io/v1", "ResourceClaimTemplate");
export const resourceSlices: ResourceInfo = define("resource.k8s.io/v1", "ResourceSlice", { namespaced: false });

/** Every stored resource that this repository's own components know by name; `api/kinds/mod.ts` lists all that are served. */
export const resources: readonly ResourceInfo[] = definedResources;

// The next resources are served only by some versions or behind feature gates. See api/versions/apis.ts.

export const clusterTrustBundles: ResourceInfo = builtIn("certificates.k8s.io/v1beta1", "ClusterTrustBundle", {
  namespaced: false,
});
export const podCertificateRequests: ResourceInfo = builtIn("certificates.k8s.io/v1beta1", "PodCertificateRequest", {
  subresources: ["status"],
});
export const podGroups: ResourceInfo = builtIn("scheduling.k8s.io/v1alpha2", "PodGroup", { subresources: ["status"] });
export const storageVersionMigrations: ResourceInfo = builtIn(
  "storagemigration.k8s.io/v1beta1",
  "StorageVersionMigration",
  { namespaced: false, subresources: ["status"] },
);
export const workloads: ResourceInfo = builtIn("scheduling.k8s.io/v1alpha2", "Workload");

export const clusterTrustBundlesV1: ResourceInfo = builtIn(
  "certificates.k8s.io/v1",
  "ClusterTrustBundle",
  clusterTrustBundles,
);
export const deviceTaintRules: ResourceInfo = builtIn("resource.k8s.io/v1", "DeviceTaintRule", {
  namespaced: false,
  subresources: ["status"],
});
export const podCertificateRequestsV1: ResourceInfo = builtIn(
  "certificates.k8s.io/v1",
  "PodCertificateRequest",
  podCertificateRequests,
);
export const podGroupsV1beta1: ResourceInfo = builtIn("scheduling.k8s.io/v1beta1", "PodGroup", podGroups);
export const storageVersionMigrationsV1: ResourceInfo = builtIn(
  "storagemigration.k8s.io/v1",
  "StorageVersionMigration",
  storageVersionMigrations,
);
export const workloadsV1beta1: ResourceInfo = builtIn("scheduling.k8s.io/v1beta1", "Workload");

export const selfSubjectReviews: ResourceInfo = builtIn("authentication.k8s.io/v1", "SelfSubjectReview", {
  namespaced: false,
});
export const tokenReviews: ResourceInfo = builtIn("authentication.k8s.io/v1", "TokenReview", { namespaced: false });
export const localSubjectAccessReviews: ResourceInfo = builtIn("authorization.k8s.io/v1", "LocalSubjectAccessReview");
export const selfSubjectAccessReviews: ResourceInfo = builtIn("authorization.k8s.io/v1", "SelfSubjectAccessReview", {
  namespaced: false,
});
export const selfSubjectRulesReviews: ResourceInfo = builtIn("authorization.k8s.io/v1", "SelfSubjectRulesReview", {
  namespaced: false,
});
export const subjectAccessReviews: ResourceInfo = builtIn("authorization.k8s.io/v1", "SubjectAccessReview", {
  namespaced: false,
});

/** Review resources: a POST returns a result, and nothing is stored. */
export const reviews: readonly ResourceInfo[] = [
  selfSubjectReviews,
  tokenReviews,
  localSubjectAccessReviews,
  selfSubjectAccessReviews,
  selfSubjectRulesReviews,
  subjectAccessReviews,
];

/** Every served resource, in discovery order. */
export const served: readonly ResourceInfo[] = withReviews(resources);

/**
 * Adds the review resources to the stored ones. Discovery lists them before autoscaling.
 * @example
 * ```ts
 * withReviews([pods]).map(({ resource }) => resource); // ["pods", "selfsubjectreviews", "tokenreviews", ...]
 * ```
 */
export function withReviews(stored: readonly ResourceInfo[]): ResourceInfo[] {
  const before = stored.findIndex(({ group }) => group === "autoscaling");
  return before < 0 ? [...stored, ...reviews] : stored.toSpliced(before, 0, ...reviews);
}

/** The preferred version of every stored resource. Code that counts or deletes all objects iterates over these. */
export const preferred: readonly ResourceInfo[] = resources.filter((info) => info !== firstHorizontalPodAutoscalers);

/**
 * Returns whether the resource is a review, which returns a result and is never stored.
 * @example
 * ```ts
 * isReview(tokenReviews); // true
 * ```
 */
export function isReview(info: ResourceInfo): boolean {
  return reviews.includes(info);
}

/**
 * Returns a resource's apiVersion, such as `v1` or `apps/v1`.
 * @example
 * ```ts
 * apiVersionOf(deployments); // "apps/v1"
 * ```
 */
export function apiVersionOf(info: Pick<ResourceInfo, "group" | "version">): string {
  return info.group === "" ? info.version : `${info.group}/${info.version}`;
}

/**
 * Returns the kind of a resource's lists, which by default is its own kind followed by `List`.
 * @example
 * ```ts
 * listKindOf(pods); // "PodList"
 * ```
 */
export function listKindOf(info: Pick<ResourceInfo, "kind" | "listKind">): string {
  return info.listKind ?? `${info.kind}List`;
}

/**
 * Returns the URL path of a collection, an object or a subresource. By default it is the collection of all namespaces.
 * @example
 * ```ts
 * pathOf(pods, "default", "web", "log"); // "/api/v1/namespaces/default/pods/web/log"
 * ```
 */
export function pathOf(info: ResourceInfo, namespace?: string, name?: string, subresource?: string): string {
  let path = info.group === "" ? `/api/${info.version}` : `/apis/${info.group}/${info.version}`;
  if (info.namespaced && namespace !== undefined && namespace !== "") {
    path += `/namespaces/${encodeURIComponent(namespace)}`;
  }
  path += `/${info.resource}`;
  if (name !== undefined) path += `/${encodeURIComponent(name)}`;
  if (subresource !== undefined) path += `/${subresource}`;
  return path;
}
