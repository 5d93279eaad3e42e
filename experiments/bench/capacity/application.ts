/** Adds the objects of manifests to a cluster's contents, as `kubectl apply` and the controllers would. */
import type { PersistentVolume, PersistentVolumeClaim, Pod } from "../../../api/gen/types.ts";
import { equalJson, getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import type { Features } from "../../../api/versions/mod.ts";
import { storageClassNameOf } from "../../../api/volume_binding.ts";
import { keyOf } from "../../../client/cache.ts";
import { usageError } from "../../../cluster/system/mod.ts";
import { targetNode } from "../../../controllers/core/daemon_pods.ts";
import { type Assumption, nameOf, namespaceOf } from "../../engine/input/mod.ts";
import { assumption, ofKind, podPartOf } from "../../engine/input/objects.ts";
import { counted } from "../../engine/report/tables.ts";
import { replicasOf } from "../input/manifests.ts";
import { ownerText, type PodOwner, templateHashLabel } from "../input/owners.ts";
import * as limits from "../limits.ts";
import { Admission } from "./admission.ts";
import { requestsOf } from "./amounts.ts";
import type { ClusterContents, ClusterPod } from "./contents.ts";
import { newPodsOf } from "./new_pods.ts";
import { byKey, createClaims } from "./volumes.ts";

/** The fields of a pod, besides its requests and labels, by which a scheduler chooses its node. */
const placementFields = [
  "nodeName",
  "nodeSelector",
  "affinity",
  "tolerations",
  "topologySpreadConstraints",
  "priorityClassName",
  "runtimeClassName",
  "schedulerName",
  "hostNetwork",
] as const;

const replicatedKinds: readonly string[] = ["Deployment", "ReplicaSet", "ReplicationController", "StatefulSet"];

/**
 * Returns the contents with the given objects and the pods of their workloads, which have no nodes yet. An object
 * replaces one of the same name. @throws CliError if that makes too many pods
 */
export function withObjects(
  contents: ClusterContents,
  given: readonly KubeObject[],
  features: Features,
): ClusterContents {
  const byName = new Map(contents.objects.map((each) => [nameOf(each), each]));
  const podsByOwner = Map.groupBy(contents.pods, ({ owner }) => ownerText(owner));
  const assumptions: Assumption[] = [];
  const claims = ofKind<PersistentVolumeClaim>(given, "PersistentVolumeClaim");
  const made: { readonly pod: Pod; readonly owner: PodOwner }[] = [];
  const replaced = new Set<ClusterPod>();
  for (const object of given) {
    const before = byName.get(nameOf(object));
    if (podPartOf(object) === undefined) {
      const isKept = object.kind === "PersistentVolumeClaim" ||
        object.kind === "PersistentVolume" && before !== undefined;
      if (isKept) continue;
      byName.set(nameOf(object), object.kind === "PersistentVolume" ? available(object) : withLabelsOf(before, object));
      continue;
    }
    const existing = podsByOwner.get(nameOf(object)) ?? [];
    const workload = withReplicas(object, presentReplicasOf(before, existing));
    if (workload.kind !== "DaemonSet" && made.length + replicasOf(workload) > limits.maxClusterPods) {
      throw usageError(`Too many pods with ${nameOf(workload)}: the limit is ${limits.maxClusterPods}`);
    }
    const candidates = before !== undefined && placesAlike(before, workload) ? existing : [];
    const fresh = newPodsOf(workload, contents.nodes, candidates[0]?.pod.metadata?.labels?.[templateHashLabel]);
    const { kept, missing } = matchPods(workload, candidates, fresh.pods);
    for (const each of existing) if (!kept.has(each)) replaced.add(each);
    const owner = existing[0]?.owner ?? ownerFor(workload);
    for (const pod of missing) made.push({ pod, owner });
    for (const claim of fresh.claims) claims.push(claim);
    for (const each of fresh.owners) byName.getOrInsert(nameOf(each), each);
    if (workload.kind !== "Pod") byName.set(nameOf(workload), workload);
    assumptions.push(...assumptionsOn(workload, existing.length, kept.size));
  }
  const objects = [...byName.values()];
  const storage = createClaims(
    [
      ...claims.filter((each) => !byName.has(nameOf({ ...each, kind: "PersistentVolumeClaim" }))),
      // The volume controller looks at a new claim at once, and at a waiting one only in its next periodic sync.
      ...claimsWithoutClass(contents.objects),
    ],
    objects,
    contents.listedKinds,
  );
  const staying = contents.pods.filter((each) => !replaced.has(each));
  const admission = new Admission(objects, staying.map(({ pod }) => pod), {
    features,
    listedKinds: contents.listedKinds,
  });
  const added = made.map(({ pod, owner }) => ({ ...admission.admit(pod), owner, from: null, isNew: true }));
  return {
    ...contents,
    pods: [...staying, ...added],
    replaced: [...contents.replaced, ...replaced],
    objects: [...objects, ...storage.objects],
    assumptions: [...contents.assumptions, ...assumptions, ...storage.assumptions],
  };
}

/** Returns the contents with the pods of the workloads of which the input has only the templates. */
export function withPodsOfTemplates(contents: ClusterContents, features: Features): ClusterContents {
  const hasPods = contents.pods.length + contents.finishedCount > 0;
  const withPods = new Set(contents.pods.map(({ owner }) => ownerText(owner)));
  const names = new Set(contents.objects.map(nameOf));
  const isOwned = ({ metadata }: KubeObject) =>
    metadata?.ownerReferences?.some(({ kind, name }) => names.has(nameOf({ kind, metadata: { ...metadata, name } })));
  const podless = contents.objects.filter((each) =>
    podPartOf(each) !== undefined && each.kind !== "CronJob" && !withPods.has(nameOf(each)) && !isOwned(each) &&
    replicasOf(each) > 0
  );
  // A controller that has seen a workload and made no pod has a reason, which holds here too.
  const wasSeen = (workload: KubeObject) => hasPods && Object.keys(getPath(workload, "status") ?? {}).length > 0;
  const workloads = podless.filter((each) => !wasSeen(each));
  const assumptions = [
    ...workloads.map((each) => assumption(each, "", "The input has none of its pods, so they are made and scheduled.")),
    ...podless.filter((each) => wasSeen(each) && each.kind !== "DaemonSet" && each.kind !== "Job")
      .map((each) => assumption(each, "", "The input has none of its pods, so it takes no room.")),
  ];
  const listed = { ...contents, assumptions: [...contents.assumptions, ...assumptions] };
  return workloads.length === 0 ? listed : withObjects(listed, workloads, features);
}

/** Returns the cluster's claims that wait because their class is absent. A new class or volume may serve them. */
function claimsWithoutClass(objects: readonly KubeObject[]): PersistentVolumeClaim[] {
  const classes = new Set<string | undefined>(ofKind(objects, "StorageClass").map(keyOf));
  const claims = byKey(ofKind<PersistentVolumeClaim>(objects, "PersistentVolumeClaim"));
  return [...claims.values()].filter((each) =>
    !each.spec?.volumeName && each.metadata?.deletionTimestamp === undefined && !classes.has(storageClassNameOf(each))
  );
}

function available(volume: KubeObject): PersistentVolume {
  return { ...volume, status: { phase: "Available" } };
}

function ownerFor(workload: KubeObject): PodOwner {
  const { kind = "", metadata: { name = "" } = {} } = workload;
  const managedBy = kind === "Pod" ? "nobody" : "controller";
  return { kind, namespace: namespaceOf(workload), name, managedBy, object: workload };
}

/** `kubectl apply` keeps the labels that others have set, such as a Namespace's Pod Security level. */
function withLabelsOf(before: KubeObject | undefined, object: KubeObject): KubeObject {
  const labels = before?.metadata?.labels;
  if (labels === undefined) return object;
  return { ...object, metadata: { ...object.metadata, labels: { ...labels, ...object.metadata?.labels } } };
}

/** If the input lacks the workload, its pods show the number. A stand-in for it has no replicas. */
function presentReplicasOf(before: KubeObject | undefined, existing: readonly ClusterPod[]): unknown {
  const owner = existing[0]?.owner;
  const isUnread = owner !== undefined && owner.object === undefined && replicatedKinds.includes(owner.kind);
  if (!isUnread) return getPath(before, "spec", "replicas");
  return existing.filter(({ pod }) => owner.kind === "StatefulSet" || pod.metadata?.deletionTimestamp === undefined)
    .length;
}

/** A manifest without `replicas` leaves the number that the cluster has. */
function withReplicas(workload: KubeObject, replicas: unknown): KubeObject {
  if (replicas === undefined || getPath(workload, "spec", "replicas") !== undefined) return workload;
  const scaled = { ...workload, spec: { ...getPath(workload, "spec") ?? {}, replicas } };
  return scaled;
}

/** Returns whether a scheduler treats the pods of two templates alike. A new image or variable does not matter to it. */
function placesAlike(a: KubeObject, b: KubeObject): boolean {
  const essence = (workload: KubeObject) => {
    const { metadata, spec = { containers: [] } } = podPartOf(workload)?.pod ?? {};
    const limitsOnly = spec.containers.map(({ resources }) => resources?.limits ?? {});
    const hostPorts = spec.containers.flatMap(({ ports = [] }) => ports.flatMap(({ hostPort }) => hostPort ?? []));
    const claims = spec.volumes?.flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? []) ?? [];
    const fields = placementFields.map((field) => spec[field] ?? null);
    return [metadata?.labels ?? {}, requestsOf({ spec }), limitsOnly, hostPorts, claims, fields];
  };
  return equalJson(essence(a), essence(b));
}

/** Pairs the pods that exist with those that are wanted: by name, by node, or else by their number. */
function matchPods(
  { kind }: KubeObject,
  existing: readonly ClusterPod[],
  wanted: readonly Pod[],
): { readonly kept: ReadonlySet<ClusterPod>; readonly missing: readonly Pod[] } {
  const identify = kind === "DaemonSet" ? targetNode : kind === "StatefulSet" ? keyOf : undefined;
  if (identify === undefined) {
    // A controller that scales down removes pending pods first.
    const ranked = existing.filter(({ pod }) => pod.metadata?.deletionTimestamp === undefined)
      .sort((a, b) => Number(a.from === null) - Number(b.from === null));
    return { kept: new Set(ranked.slice(0, wanted.length)), missing: wanted.slice(ranked.length) };
  }
  const have = new Set(existing.map(({ pod }) => identify(pod)));
  const want = new Set(wanted.map(identify));
  return {
    kept: new Set(existing.filter(({ pod }) => want.has(identify(pod)))),
    missing: wanted.filter((pod) => !have.has(identify(pod))),
  };
}

function assumptionsOn(workload: KubeObject, existing: number, kept: number): Assumption[] {
  const rollout = "The extra pods of a rollout are not checked.";
  const texts = [
    existing > 0 &&
    `The cluster has it already. Of its ${
      counted(existing, "pod")
    }, ${kept} stay, and the others end first. ${rollout}`,
    workload.kind === "CronJob" && "One of its Jobs is taken to run.",
  ];
  return texts.filter((text) => text !== false).map((text) => assumption(workload, "", text));
}
