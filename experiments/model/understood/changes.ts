/** Lists the changes that a fit may make to the cluster's objects, and the states in which those objects may be. */
import { union } from "../../../api/apply/field_set.ts";
import { asRecord, equalJson, getPath } from "../../../api/json_value.ts";
import { isBeingDeleted, type KubeObject } from "../../../api/meta.ts";
import { bindingAnnotations } from "../../../api/volume_binding.ts";
import { isOrdinalInRange, ordinalOfPodName } from "../../../controllers/core/stateful_pods.ts";
import { defaultRules } from "../../input/api_rules.ts";
import { compareKeys } from "../../input/atomic_maps.ts";
import { classOriginOf, editsOf, hasStatedReplicas } from "../../input/field_origins.ts";
import { storageKinds } from "../../input/value_hashes.ts";
import { claimsOf, nameOf, podPartOf } from "../../objects/objects.ts";
import { ownerText } from "../../objects/owners.ts";
import { hasUnfinishedRollout, minimumsIn } from "../../objects/workloads.ts";
import { type ClusterPod, isFailing } from "../contents.ts";
import { isHook } from "../helm/hooks.ts";
import { maxRolloutReplicas } from "../limits.ts";
import { ephemeralClaimsOf } from "../new_pods.ts";
import { isUpdatedByHand } from "../placement/rollouts.ts";
import type { Mention } from "../remark.ts";
import { withServerFields } from "../writes/server_fields.ts";
import { comparable, keepsValues, withoutEmpty } from "../writes/template_changes.ts";
import { effectOf, type ObjectUpdate, outermostPathsOf } from "../writes/updated_objects.ts";
import type { Addition } from "./application.ts";

const ofWorkloads =
  /^spec\.replicas$|\.template\.metadata\b|[cC]ontainers\[[^\]]*\]\.(image|imagePullPolicy|env|envFrom|command|args|resources)\b/;

/** An update may change these paths. It may also change the labels and annotations of anything but storage. */
const listedChanges: Readonly<Record<string, RegExp>> = {
  Deployment: ofWorkloads,
  StatefulSet: ofWorkloads,
  DaemonSet: ofWorkloads,
  CronJob: ofWorkloads,
  ReplicaSet: /^spec\.replicas$/,
  ReplicationController: /^spec\.replicas$/,
  HorizontalPodAutoscaler: /^spec\.(minReplicas|maxReplicas|metrics)\b/,
  ConfigMap: /^(data|binaryData)\b/,
  Secret: /^(data|stringData)\b/,
  Role: /^rules\b/,
  ClusterRole: /^rules\b/,
};

/** The API or a controller fills in these paths, so a manifest that lacks one does not remove it. */
const assignedPaths =
  /^spec\.(clusterIPs?|ipFamilies|ipFamilyPolicy|healthCheckNodePort|finalizers)\b|\.(nodePort|caBundle)$|^(secrets|imagePullSecrets)\b/;

export function* unlistedChangesOf(application: Addition): Generator<Mention> {
  const { given, updates, present, before, after, release } = application;
  const podsByOwner = Map.groupBy(before.pods, ({ owner }) => ownerText(owner));
  const compared = new Set(updates.map(({ object }) => nameOf(object)));
  for (const object of given.filter((each) => !isHook(each)).map(nameOf)) {
    if (!compared.has(object) && (present.has(object) || podsByOwner.has(object))) {
      yield { object, reason: "the input lacks its present version" };
    }
  }
  const autoscaled = { before: minimumsIn(before.objects), after: minimumsIn(after.objects) };
  for (const update of updates) {
    const object = nameOf(update.object);
    const pods = podsByOwner.get(object) ?? [];
    const isHandedOver = autoscaled.after.has(object) && !autoscaled.before.has(object);
    const reason = obstacleTo(update, pods, application);
    const paths = [
      ...changedPathsOf(update, isAtRest(update.before, pods)),
      ...mayResetReplicas(update, isHandedOver) ? ["spec.replicas"] : [],
      // Helm 4 refuses to overwrite what another program has set, and no tool removes that.
      ...editsOf(update.before)?.isApplied && release.objects.has(update.object)
        ? conflictsOf(update, application)
        : [],
      ...update.unsure.filter((path) => effectOf(path) === "placement" || /\.value(From)?$/.test(path)),
    ];
    if (reason !== undefined) yield { object, reason };
    else yield* [...new Set(paths)].map((path) => ({ object, item: `a change to ${path}` }));
  }
}

/** Returns why no change of an object is understood, not even one that is listed. */
function obstacleTo(
  { object, before }: ObjectUpdate,
  pods: readonly ClusterPod[],
  { unchanged, valueHashes }: Addition,
): string | undefined {
  const { kind = "" } = object;
  const hashes = valueHashes?.get(nameOf(object));
  if (isBeingDeleted(before)) return "the cluster is deleting it";
  if (kind === "Pod") return "an update of a pod";
  const hidesFixedValues = kind === "Job"
    ? !keepsValues(object, before, hashes)
    : storageKinds.includes(kind)
    ? hashes === undefined
    : getPath(before, "immutable") === true;
  if (hidesFixedValues) return "the input does not show that its immutable values stay";
  if (!/^(Deployment|StatefulSet|DaemonSet)$/.test(kind)) return undefined;
  const replicas = getPath(object, "spec", "replicas") ?? getPath(before, "spec", "replicas");
  const rollsOut = !unchanged.has(nameOf(object));
  const isAsWanted = kind !== "StatefulSet" ||
    pods.every(({ pod }) => isOrdinalInRange(before, ordinalOfPodName(before, pod.metadata?.name ?? "") ?? -1));
  if (!isAsWanted) return "it has yet to remove pods";
  if (!rollsOut && replicas === getPath(before, "spec", "replicas")) return undefined;
  if (kind === "StatefulSet" && !pods.every(runs)) return "an update that may wait for its pods to become ready";
  if (!rollsOut) return undefined;
  if (isUpdatedByHand(object)) return "an update that leaves old pods in place";
  if (Number(replicas) > maxRolloutReplicas) return `a rollout of more than ${maxRolloutReplicas} replicas`;
  return ephemeralClaimsOf(podPartOf(object)?.pod ?? {}).length > 0 ? "a rollout with an ephemeral volume" : undefined;
}

function runs(pod: ClusterPod): boolean {
  return (pod.from !== null || pod.isNew) && !isFailing(pod);
}

function isAtRest(workload: KubeObject, pods: readonly ClusterPod[]): boolean {
  return !hasUnfinishedRollout(workload) && pods.every(runs);
}

/** @param mayRemove is false if the last upgrade may have failed, since Helm 3 then keeps the fields that it added */
function changedPathsOf({ object, before }: ObjectUpdate, mayRemove: boolean): string[] {
  const next = object.kind === "Service" ? object : withServerFields(object, before);
  const { added, modified, removed } = compareKeys(contentOf(before), contentOf(next));
  const gone = outermostPathsOf(removed).filter((path) => !assignedPaths.test(path));
  const listed = listedChanges[object.kind ?? ""];
  return [
    ...[...outermostPathsOf(union(added, modified)), ...gone].filter((path) => !listed?.test(path)),
    ...mayRemove ? [] : gone.filter((path) => /\.(resources|labels)\b/.test(path)),
    ...changedStoragePathsOf(object, before),
  ];
}

/** Returns what can be compared of an object. A dump lacks its free text, and the API adds to its claim templates. */
function contentOf(object: KubeObject): KubeObject {
  const { metadata: _metadata, status: _status, ...content } = asRecord(
    comparable(defaultRules().decode(object).object),
  );
  const spec = asRecord(content["spec"]);
  if (spec["volumeClaimTemplates"] !== undefined) {
    spec["volumeClaimTemplates"] = claimsOf(content).map(({ metadata, spec }) => ({
      metadata: { name: metadata?.name },
      spec,
    }));
  }
  return asRecord(withoutEmpty(content));
}

/** The metadata of storage decides zones and defaults, and an update fails if it drops a field that was stated. */
function changedStoragePathsOf(object: KubeObject, before: KubeObject): string[] {
  if (object.kind === "StatefulSet") {
    const annotationsIn = (set: KubeObject) => claimsOf(set).map(({ metadata }) => metadata?.annotations ?? {});
    return equalJson(annotationsIn(object), annotationsIn(before)) ? [] : ["spec.volumeClaimTemplates"];
  }
  if (!/^(PersistentVolume(Claim)?|StorageClass)$/.test(object.kind ?? "")) return [];
  const metadata = (["labels", "annotations"] as const).flatMap((field) =>
    Object.keys({ ...object.metadata?.[field], ...before.metadata?.[field] })
      .filter((key) => /^(topology|failure-domain|storageclass)\.|\/storage-class$/.test(key))
      .filter((key) => object.metadata?.[field]?.[key] !== before.metadata?.[field]?.[key])
      .map((key) => `metadata.${field}.${key}`)
  );
  const marks = before.metadata?.annotations ?? {};
  const isAssigned = (field: string) =>
    field === "claimRef" || field === "storageClassName" && classOriginOf(before) === "default" ||
    field === "volumeName" && (bindingAnnotations.byController in marks || !(bindingAnnotations.completed in marks));
  const dropped = Object.keys(asRecord(getPath(before, "spec")))
    .filter((field) => getPath(object, "spec", field) === undefined && !isAssigned(field));
  return [...metadata, ...dropped.map((field) => `spec.${field}`)];
}

/** A workload drops to one pod if its manifest no longer states `replicas`. The model keeps the present number. */
function mayResetReplicas({ object, before }: ObjectUpdate, isHandedOver: boolean): boolean {
  const present = getPath(before, "spec", "replicas") ?? 1;
  return getPath(object, "spec", "replicas") === undefined && present !== 1 &&
    (present === 0 || isHandedOver || hasStatedReplicas(before));
}

/** The dump has placeholders for variables and commands, which differ from every value. */
function conflictsOf({ object, before, overwritten }: ObjectUpdate, { valueHashes }: Addition): string[] {
  const areValuesKept = keepsValues(object, before, valueHashes?.get(nameOf(object)));
  return overwritten.filter((path) => !areValuesKept || !/\.(value|command|args)$/.test(path));
}
