/** Describes each kind for the hub: where its replicas and pod spec are, its dependencies, and whether it may move. */
import { preferredVersionInfo } from "../../api/custom_resources.ts";
import type { CustomResourceDefinition, Pod } from "../../api/gen/types.ts";
import { asRecord, getPath, items, text } from "../../api/json_value.ts";
import { podReferences } from "../../api/pod_references.ts";
import { podRequests } from "../../api/pods.ts";
import { preferred, type ResourceInfo } from "../../api/resources.ts";
import type { Kind, TargetCluster, Template, Work } from "../types.ts";
import type { ResourceRequests } from "./capacity.ts";
import { kindKey } from "./names.ts";

const templateSpec = ["spec", "template", "spec"];
const replicas = { spec: ["spec", "replicas"], status: ["status", "replicas"] };

const podSpecPaths: Readonly<Record<string, readonly string[]>> = {
  "/Pod": ["spec"],
  "/ReplicationController": templateSpec,
  "apps/DaemonSet": templateSpec,
  "apps/Deployment": templateSpec,
  "apps/ReplicaSet": templateSpec,
  "apps/StatefulSet": templateSpec,
  "batch/Job": templateSpec,
  "batch/CronJob": ["spec", "jobTemplate", ...templateSpec],
};

const scales: Readonly<Record<string, Kind["scale"]>> = {
  "/ReplicationController": replicas,
  "apps/Deployment": replicas,
  "apps/ReplicaSet": replicas,
  "apps/StatefulSet": replicas,
  "batch/Job": { spec: ["spec", "parallelism"], status: ["status", "active"] },
};

export function keyOfKind({ group, kind }: Pick<ResourceInfo, "group" | "kind">): string {
  return `${group}/${kind}`;
}

export const builtInKinds: ReadonlyMap<string, Kind> = new Map(preferred.map((info) => {
  const scale = scales[keyOfKind(info)];
  return [keyOfKind(info), { info, isCustom: false, ...(scale && { scale }) }];
}));

/** Describes a CRD's storage version, with replicas from its `scale` subresource. Undefined until established. */
export function customKind(definition: Readonly<CustomResourceDefinition>): Kind | undefined {
  const info = preferredVersionInfo(definition);
  if (info === null) return undefined;
  const scale = definition.spec.versions.find(({ name }) => name === info.version)?.subresources?.scale;
  const path = (jsonPath: string) => jsonPath.split(".").slice(1);
  return {
    info,
    isCustom: true,
    definition: { name: definition.metadata?.name ?? "", uid: definition.metadata?.uid ?? "" },
    ...(scale && { scale: { spec: path(scale.specReplicasPath), status: path(scale.statusReplicasPath) } }),
  };
}

/** Undefined for an object without replicas. */
export function replicasOf({ scale }: Kind, object: Readonly<Template>): number | undefined {
  const count = scale && getPath(object, ...scale.spec);
  return typeof count === "number" && Number.isSafeInteger(count) && count >= 0 ? count : undefined;
}

/** The pod spec inside the object, not a copy. Undefined for a kind that runs no pods, and for custom kinds. */
export function podSpecOf(object: Readonly<Template>): Record<string, unknown> | undefined {
  const path = podSpecPaths[kindKey(object)];
  return path && asRecord(getPath(object, ...path));
}

export function requestsOf(object: Readonly<Template>): ResourceRequests {
  return podRequests({ spec: { containers: [], ...podSpecOf(object) } } as Pod);
}

export const dependencyKinds: readonly string[] = [
  "/ConfigMap",
  "/Secret",
  "/PersistentVolumeClaim",
  "/ServiceAccount",
];

/** The kinds for which {@linkcode dependenciesOf} finds anything. */
export const kindsWithDependencies: readonly string[] = [...Object.keys(podSpecPaths), "networking.k8s.io/Ingress"];

/** The template keys of what the object needs in its own namespace. */
export function dependenciesOf(object: Readonly<Template>): string[] {
  const keys = (kind: string, names: readonly string[]) =>
    names.filter((name) => name !== "").map((name) => `/${kind}/${object.metadata?.namespace}/${name}`);
  if (kindKey(object) === "networking.k8s.io/Ingress") {
    return [
      ...new Set(keys("Secret", items(getPath(object, "spec", "tls")).map((tls) => text(getPath(tls, "secretName"))))),
    ];
  }
  const spec = podSpecOf(object);
  if (spec === undefined) return [];
  const pod: Template = { spec };
  const all = [
    ...keys("ConfigMap", podReferences.configmaps(pod)),
    ...keys("Secret", podReferences.secrets(pod)),
    ...keys("PersistentVolumeClaim", claimsOf(spec)),
    ...keys("ServiceAccount", [text(spec["serviceAccountName"])].filter((name) => name !== "default")),
  ];
  return [...new Set(all)].sort();
}

function claimsOf(podSpec: unknown): string[] {
  return items(getPath(podSpec, "volumes")).map((volume) => text(getPath(volume, "persistentVolumeClaim", "claimName")))
    .filter((name) => name !== "");
}

/**
 * Whether a failover may move an object. `free`: yes. `stateful`: only if the policy opts in, since its data stays
 * behind. `fixed`: never, since the old copy could not be scaled down, or its work would be done twice.
 */
export type Mobility = "free" | "stateful" | "fixed";

/** Groups whose custom kinds only describe routes to Services. */
const routingGroups = ["multicluster.x-k8s.io", "gateway.networking.k8s.io"];
const storageKinds = ["/PersistentVolumeClaim", "/PersistentVolume"];
const statefulKinds = ["apps/StatefulSet", ...storageKinds];

export function mobilityOf(kind: Kind, object: Readonly<Template>): Mobility {
  const key = keyOfKind(kind.info);
  const podSpec = podSpecOf(object);
  const isScalable = replicasOf(kind, object) !== undefined;
  if (key === "batch/Job" || (podSpec !== undefined && !isScalable)) return "fixed";
  if (statefulKinds.includes(key) || claimsOf(podSpec).length > 0) return "stateful";
  // Assume that a custom resource is stateful, since the hub cannot know what its operator stores.
  return kind.isCustom && !isScalable && !routingGroups.includes(kind.info.group) ? "stateful" : "free";
}

/** Returns whether the object is a claim or a volume, whose deletion deletes data. */
export function isStorage(object: Readonly<Template>): boolean {
  return storageKinds.includes(kindKey(object));
}

export interface ClaimUse {
  /** Whether deleting the workload in a member deletes its claims there. */
  readonly areOwned: boolean;
  /** The members whose Work says `whenScaled: Delete`, with the replicas that it leaves them. */
  readonly deleting?: readonly TargetCluster[];
}

export const retentionPolicyPath = ["spec", "persistentVolumeClaimRetentionPolicy"] as const;

/**
 * Describes the claims of a workload that can be scaled and moved. Returns undefined if it has none.
 * @param works the members' Works, to which an override may have added claims or a retention policy
 */
export function claimUseOf(
  kind: Kind,
  template: Readonly<Template>,
  works: ReadonlyMap<string, Readonly<Work>>,
): ClaimUse | undefined {
  if (replicasOf(kind, template) === undefined || mobilityOf(kind, template) !== "stateful") return undefined;
  const all = [template, ...works.values().flatMap(({ spec }) => spec.workload.manifests)];
  const sets = all.filter((each) => items(getPath(each, "spec", "volumeClaimTemplates")).length > 0);
  if (sets.length === 0 && all.every((each) => claimsOf(podSpecOf(each)).length === 0)) return undefined;
  return {
    areOwned: sets.some((set) => getPath(set, ...retentionPolicyPath, "whenDeleted") === "Delete"),
    deleting: sets.length === 0
      ? []
      : [...works].flatMap(([name, { spec: { workload, replicas = 0 } }]) =>
        getPath(workload.manifests[0], ...retentionPolicyPath, "whenScaled") === "Delete" ? { name, replicas } : []
      ),
  };
}
