/**
 * Says which version of Kubernetes serves which API. A resource that is not listed here is served by every version.
 * The sources are `zz_generated.prerelease-lifecycle.go` in k8s.io/api and `pkg/registry/GROUP/rest/`.
 */
import * as r from "../resources.ts";
import { apiVersionOf, type ResourceInfo } from "../resources.ts";
import type { GateName } from "./gates.ts";
import type { Features } from "./mod.ts";
import { minorOf } from "./releases.ts";

type Resource = Pick<ResourceInfo, "group" | "version" | "resource">;

interface ApiLifecycle {
  readonly resources: readonly ResourceInfo[];
  readonly since?: string;
  readonly deprecated?: string;
  /** The first release that no longer serves the API. */
  readonly removed?: string;
  /** The API version and kind that the deprecation warning recommends. */
  readonly replacement?: string;
  /**
   * The API is served if one of these gates is on. The user must have named the gate of an alpha or beta API, which
   * stands in for upstream's `--runtime-config`: an upgraded cluster keeps its beta API, and a new one has none.
   */
  readonly gates?: readonly GateName[];
}

/** The preferred version of a resource comes first. */
const lifecycles: readonly ApiLifecycle[] = [
  { resources: [r.endpoints], deprecated: "1.33", replacement: "discovery.k8s.io/v1 EndpointSlice" },
  { resources: [r.defineResource("", "v1", "ComponentStatus", "componentstatuses")], deprecated: "1.19" },
  { resources: [r.deviceClasses, r.resourceClaims, r.resourceClaimTemplates, r.resourceSlices], since: "1.34" },
  { resources: [r.volumeAttributesClasses], since: "1.34" },
  { resources: [r.mutatingAdmissionPolicies, r.mutatingAdmissionPolicyBindings], since: "1.36" },
  { resources: [r.deviceTaintRules], since: "1.37", gates: ["DRADeviceTaintRules"] },
  { resources: [r.clusterTrustBundlesV1], since: "1.37", gates: ["ClusterTrustBundle"] },
  {
    resources: [r.clusterTrustBundles],
    since: "1.33",
    deprecated: "1.37",
    removed: "1.40",
    replacement: "certificates.k8s.io/v1 ClusterTrustBundle",
    gates: ["ClusterTrustBundle", "ClusterTrustBundleProjection"],
  },
  { resources: [r.podCertificateRequestsV1], since: "1.37", gates: ["PodCertificateRequest"] },
  {
    // Upstream has had this API since 1.35, but without `stubPKCS10Request`, the only proof of a key that we accept.
    resources: [r.podCertificateRequests],
    since: "1.36",
    deprecated: "1.37",
    removed: "1.40",
    replacement: "certificates.k8s.io/v1 PodCertificateRequest",
    gates: ["PodCertificateRequest"],
  },
  { resources: [r.storageVersionMigrationsV1], since: "1.37", gates: ["StorageVersionMigrator"] },
  {
    resources: [r.storageVersionMigrations],
    since: "1.35",
    deprecated: "1.37",
    removed: "1.40",
    replacement: "storagemigration.k8s.io/v1 StorageVersionMigration",
    gates: ["StorageVersionMigrator"],
  },
  {
    resources: [r.podGroupsV1beta1, r.workloadsV1beta1],
    since: "1.37",
    deprecated: "1.40",
    removed: "1.43",
    gates: ["GenericWorkload"],
  },
  {
    resources: [r.podGroups, r.workloads],
    since: "1.36",
    removed: "1.37",
    gates: ["GenericWorkload", "GangScheduling"],
  },
];

/** The resources that the table names. */
export const versionedResources: readonly ResourceInfo[] = lifecycles.flatMap(({ resources }) => resources);

function isSameResource(a: Resource, b: Resource): boolean {
  return a.resource === b.resource && a.group === b.group;
}

function lifecycleOf(info: Resource): ApiLifecycle {
  const matches = (other: Resource) => isSameResource(other, info) && other.version === info.version;
  return lifecycles.find(({ resources }) => resources.some(matches)) ?? { resources: [] };
}

function hasReached({ version }: Features, release: string | undefined): boolean {
  return release !== undefined && minorOf(release) <= minorOf(version);
}

/** Returns whether a cluster serves this version of a resource. Resources that are not built in count as served. */
export function isServed(features: Features, info: Resource): boolean {
  const { since = "1.0", removed, gates } = lifecycleOf(info);
  if (!hasReached(features, since) || hasReached(features, removed)) return false;
  const isStable = /^v\d+$/.test(info.version);
  return gates?.some((gate) => features.has(gate) && (isStable || features.isRequested(gate))) ?? true;
}

/** Returns the version of a resource that components use in a cluster, or null if it serves none. */
export function servedResource(features: Features, info: ResourceInfo): ResourceInfo | null {
  const versions = versionedResources.filter((other) => isSameResource(other, info));
  return versions.length === 0 ? info : versions.find((other) => isServed(features, other)) ?? null;
}

/** Returns one version of every resource that a cluster stores, for code that counts or deletes all objects. */
export function storedResources(features: Features): ResourceInfo[] {
  const all = [...r.preferred, ...versionedResources.filter(({ kind }) => kind !== "ComponentStatus")];
  return [...new Set(all.flatMap((info) => servedResource(features, info) ?? []))];
}

/** An API that an upgrade removes. */
export interface RemovedApi {
  readonly info: ResourceInfo;
  /** The API that serves the same objects afterwards, or null if they can no longer be read. */
  readonly replacement: ResourceInfo | null;
}

/** Lists the APIs that a cluster serves before an upgrade and not after it. */
export function removedApis(before: Features, after: Features): RemovedApi[] {
  return versionedResources.filter((info) => isServed(before, info) && !isServed(after, info))
    .map((info) => ({ info, replacement: servedResource(after, info) }));
}

/** Returns whether a gate needs an API that we do not serve at this version. The gate must be on in `features`. */
export function lacksApiOf(features: Features, gate: GateName): boolean {
  const needed = lifecycles.filter(({ gates }) => gates?.includes(gate)).flatMap(({ resources }) => resources);
  return needed.some((info) => servedResource(features, info) === null);
}

/** The deprecation of an API, as a server reports it. */
export interface Deprecation {
  readonly warning: string;
  /** The release that removes the API, or "" if none is planned. */
  readonly removedRelease: string;
}

export function deprecationOf(features: Features, info: ResourceInfo): Deprecation | undefined {
  const { deprecated, removed = "", replacement } = lifecycleOf(info);
  if (!hasReached(features, deprecated)) return undefined;
  const warning = `${apiVersionOf(info)} ${info.kind} is deprecated in v${deprecated}+` +
    (removed === "" ? "" : `, unavailable in v${removed}+`) + (replacement === undefined ? "" : `; use ${replacement}`);
  return { warning, removedRelease: removed };
}
