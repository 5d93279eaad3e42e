/** Finds the kinds of objects that could not be read, although they decide whether a pod gets its node. */
import type { PersistentVolume, PersistentVolumeClaim, Pod, PriorityClass } from "../../../api/gen/types.ts";
import { getPath } from "../../../api/json_value.ts";
import { systemPriorities } from "../../../api/kinds/priority_class.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { claimKeysOf } from "../../../api/volume_binding.ts";
import { keyOf } from "../../../client/cache.ts";
import { termsOf } from "../../../scheduler/core/terms.ts";
import { hasSpecOfManifest } from "../../input/field_origins.ts";
import { inlineDriversOf } from "../../objects/csi_drivers.ts";
import { infoOfObject, nameOf, namespaceOf, ofKind, podPartOf } from "../../objects/objects.ts";
import { ownerText } from "../../objects/owners.ts";
import type { ClusterContents, ClusterPod } from "../contents.ts";
import type { Release } from "../helm/releases.ts";
import type { CapacityScenario } from "../placement/scenario.ts";
import { byKey } from "../volumes.ts";

const onCreation = ["resourcequotas", "limitranges", "namespaces"];

/** No pod shows that the cluster has such an object, of which an update can change little. Services also compete. */
const fixedKinds: readonly string[] = ["PersistentVolume", "PriorityClass", "RuntimeClass", "StorageClass", "Service"];

/** A node takes any number of volumes of these types, so its CSINode does not matter to them. */
const unlimitedVolumeTypes = ["nfs", "local", "hostPath"] as const;

/**
 * Returns the sentences that name those kinds.
 * @param scheduled the pods to which the answer gives a new node @param preemptors those that preempt another
 */
export function unreadKindsOf(
  { contents, added, decidingResources }: CapacityScenario,
  scheduled: readonly ClusterPod[],
  preemptors: ReadonlySet<ClusterPod>,
): string[] {
  if (contents.gaps.length === 0) return [];
  // A class that neither the pods nor the manifests show has a stand-in with the value 0.
  const knownClasses = new Set([
    ...Object.keys(systemPriorities),
    ...contents.pods.filter((each) => !added.has(each)).map(({ pod }) => pod.spec?.priorityClassName),
    ...ofKind<PriorityClass>(contents.objects, "PriorityClass").filter(({ value }) => value !== 0).map(keyOf),
  ]);
  const claims = byKey(ofKind<PersistentVolumeClaim>(contents.objects, "PersistentVolumeClaim"));
  const volumes = byKey(ofKind<PersistentVolume>(contents.objects, "PersistentVolume"));

  function* decidingOnAdmission(source: ClusterPod): Generator<string> {
    const { runtimeClassName, priorityClassName: name } = source.pod.spec ?? {};
    yield* onCreation;
    if (runtimeClassName) yield "runtimeclasses";
    // A pod without a class gets the priority of the default class, which matters only if it preempts.
    if (name ? !knownClasses.has(name) : preemptors.has(source)) yield "priorityclasses";
  }

  function* decidingOnVolumes(source: ClusterPod): Generator<string> {
    if (inlineDriversOf(source.pod).length > 0) yield "csinodes";
    for (const key of claimKeysOf(source.pod)) {
      const volume = volumes.get(claims.get(key)?.spec?.volumeName ?? "");
      yield* ["persistentvolumeclaims", "persistentvolumes"];
      if (volume === undefined || added.has(source)) yield "storageclasses";
      // If only the drivers or only their capacities are known, those show whether the capacity matters.
      if (volume === undefined && !contents.listedKinds.has("CSIDriver")) yield "csistoragecapacities";
      if (!unlimitedVolumeTypes.some((type) => getPath(volume, "spec", type))) yield "csinodes";
    }
  }

  // A pod of the cluster has been admitted, so its replacement is taken to be, unless the input shows otherwise.
  const deciding = new Set([
    ...decidingResources,
    ...scheduled.flatMap((each) => [...added.has(each) ? decidingOnAdmission(each) : [], ...decidingOnVolumes(each)]),
  ]);
  // The anti-affinity of a pod that stays keeps other pods away too.
  if (scheduled.length > 0 && contents.pods.some(({ pod }) => selectsNamespaces(pod))) deciding.add("namespaces");
  // Missing pods have a sentence of their own, and no custom resource is understood anyway.
  for (const resource of ["pods", "customresourcedefinitions"]) deciding.delete(resource);
  const gaps = contents.gaps.filter(({ resource = "" }) => deciding.has(resource));
  const forbidden = gaps.filter(({ isForbidden }) => isForbidden).map(({ resource }) => resource);
  if (forbidden.length < 2) return gaps.map(({ text }) => text);
  const others = gaps.filter(({ isForbidden }) => !isForbidden).map(({ text }) => text);
  return [`The kubeconfig's user may not list ${forbidden.join(", ")}, so none were read.`, ...others];
}

/** Returns the resources that decide whether the API takes the manifests, or how many pods they get. */
export function resourcesDecidingOn(
  given: readonly KubeObject[],
  release: Release,
  { pods, objects }: ClusterContents,
): Set<string> {
  const workloads = new Set([
    ...pods.map(({ owner }) => ownerText(owner)),
    ...objects.filter((each) => podPartOf(each) !== undefined).map(nameOf),
  ]);
  const accounts = byKey(ofKind(given, "ServiceAccount"));
  const isUpdate = given.some((each) => workloads.has(nameOf(each)));
  function* decidingOn(object: KubeObject): Generator<string> {
    const account = podPartOf(object)?.pod.spec.serviceAccountName || "default";
    if (account !== "default" && !accounts.has(`${namespaceOf(object)}/${account}`)) yield "serviceaccounts";
    if (object.metadata?.namespace !== undefined) yield* onCreation;
    if (release.objects.has(object)) {
      // Helm refuses an object that is not the release's, and may delete a claim.
      yield infoOfObject(object)?.resource ?? "";
      const volumes = release.isUpgrade ? podPartOf(object)?.pod.spec.volumes : [];
      if (volumes?.some(({ persistentVolumeClaim }) => persistentVolumeClaim)) yield "persistentvolumeclaims";
    }
    // An update may change an immutable or an unlisted field.
    if (isUpdate && hasSpecOfManifest(object)) yield infoOfObject(object)?.resource ?? "";
    if (workloads.has(nameOf(object))) yield* [infoOfObject(object)?.resource ?? "", "horizontalpodautoscalers"];
    if (object.kind === "PersistentVolumeClaim") yield* ["persistentvolumeclaims", "storageclasses"];
    if (fixedKinds.includes(object.kind ?? "")) yield infoOfObject(object)?.resource ?? "";
  }
  return new Set(given.flatMap((each) => [...decidingOn(each)]).filter((resource) => resource !== ""));
}

/** Returns whether a required affinity or anti-affinity of the pod depends on the labels of namespaces. */
function selectsNamespaces(pod: Readonly<Pod>): boolean {
  return termsOf(pod).some(({ kind, namespaceSelector = [] }) => kind !== "preferred" && namespaceSelector.length > 0);
}
