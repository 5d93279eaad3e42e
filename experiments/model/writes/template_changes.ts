/** Tells whether a manifest changes the pod template that the cluster has, and what rollout that starts. */
import type { DaemonSet, Deployment, Pod, StatefulSet } from "../../../api/gen/types.ts";
import { clone, equalJson, getPath, isRecord, items } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { allContainers, isPodTerminal } from "../../../api/pods.ts";
import { appArmorPrefix } from "../../../api/rules/pod_annotations.ts";
import { tokenVolumePrefix } from "../../../apiserver/admission/service_account.ts";
import { firstOrdinal, ordinalOfPodName } from "../../../controllers/core/stateful_pods.ts";
import { dropsStatedField, isPinnedByCreator } from "../../input/field_origins.ts";
import { Redactor } from "../../input/redact.ts";
import type { ValueHashes } from "../../input/types.ts";
import { valueHashesOf } from "../../input/value_hashes.ts";
import { claimsOf, podPartOf } from "../../objects/objects.ts";
import { replicasOf } from "../../objects/workloads.ts";
import { withoutDefaultResources } from "../default_resources.ts";
import { isHook } from "../helm/hooks.ts";
import { isUpdatedByHand } from "../placement/rollouts.ts";

/** These fields of a pod are maps, or structs that are no pointers. */
const absentIfEmpty = /^(metadata|labels|matchLabels|nodeSelector|overhead|limits|requests|options|volumeAttributes)$/;

/** A dump has placeholders for its free text and may lack annotations, so those are made equal on both sides. */
export function comparable(object: KubeObject): KubeObject {
  return withEqualPlaceholders(new Redactor().published(object));
}

function withEqualPlaceholders(object: KubeObject): KubeObject {
  const text = JSON.stringify(object, (key, value) => key === "annotations" ? undefined : value);
  // The length that a redacted hook keeps depends on the release that wrote the dump.
  return JSON.parse(text.replace(/(sleep [\d.]+ ?[;#] )?redacted-\d+/g, "redacted"));
}

/**
 * Names a value of the manifest, such as a variable or its template's annotation, that the cluster's object lacks or has
 * otherwise. A webhook may have added others. @param hashes those of `before`, if the input has its values
 */
export function changedValueOf(object: KubeObject, before: KubeObject, hashes?: ValueHashes): string | undefined {
  const changed = hashes && Object.entries(valueHashesOf(object) ?? {}).find(([key, hash]) => hashes[key] !== hash);
  if (changed !== undefined || object.kind === "Pod" || podPartOf(object) === undefined) return changed?.[0];
  const present = annotationsOf(before);
  if ("sauropod.dev/redacted" in present) return undefined;
  const [name] = Object.entries(annotationsOf(object)).find(([key, value]) => present[key] !== value) ?? [];
  return name && `the annotation ${name}`;
}

/** Returns whether the annotations of a StatefulSet's claim templates differ, as redacted ones always do. */
export function changesClaimAnnotations(object: KubeObject, before: KubeObject): boolean {
  if (object.kind !== "StatefulSet" || claimsOf(object).length !== claimsOf(before).length) return false;
  const annotationsIn = (set: KubeObject) => claimsOf(asRead(set)).map(({ metadata }) => metadata?.annotations ?? {});
  return !equalJson(annotationsIn(object), annotationsIn(before));
}

/** Returns whether the input shows that a template's variables, commands and annotations all stay. */
export function keepsValues(object: KubeObject, before: KubeObject, hashes?: ValueHashes): boolean {
  return hashes !== undefined && equalJson(hashes, valueHashesOf(object)) &&
    equalJson(annotationsOf(object), annotationsOf(before));
}

/** Returns whether the cluster's pods all come from the manifest's template, so that no rollout replaces them. */
export function keepsPods(object: KubeObject, before: KubeObject, hashes?: ValueHashes): boolean {
  const { status: replicated }: Deployment = before;
  const { status: daemons } = before as DaemonSet;
  // The status of a workload whose controller could not begin the last rollout still counts the old pods as updated.
  if ((replicated?.observedGeneration ?? 0) < (before.metadata?.generation ?? 0)) return false;
  const updated = replicated?.updatedReplicas ?? daemons?.updatedNumberScheduled;
  const present = replicated?.replicas ?? daemons?.currentNumberScheduled;
  const isIdle = replicasOf(before) === 0 && replicated?.observedGeneration !== undefined && !isUpdatedByHand(before);
  if (!(isIdle && !present) && (updated === undefined || updated !== present)) return false;
  const templateOf = (each: KubeObject) => withoutEmpty(podPartOf(withEqualPlaceholders(asRead(each)))?.pod);
  return keepsValues(object, before, hashes) && equalJson(templateOf(object), templateOf(before));
}

/** Returns whether a bare pod has all that its manifest states, so that applying that leaves the pod where it is. */
export function keepsBarePod(object: KubeObject, before: KubeObject, hashes?: ValueHashes): boolean {
  if (isHook(object) || isPodTerminal(before) || before.metadata?.deletionTimestamp !== undefined) return false;
  return changedValueOf(object, before, hashes) === undefined && isPartOf(specOf(object), specOf(before)) &&
    equalJson(object.metadata?.labels ?? {}, before.metadata?.labels ?? {});
}

/**
 * Returns whether applying a manifest may change a bare pod, apart from the fields that every pod gets and a
 * LimitRange's defaults.
 * @param written the manifest without the API's defaults
 */
export function mayChangeField(manifest: KubeObject, before: Readonly<Pod>, written: KubeObject = manifest): boolean {
  // Each of these clears what the control plane has filled in, such as the node, and the API refuses that.
  if (hasBlank(getPath(written, "spec")) || dropsStatedField(written, before)) return true;
  // The API refuses a change of these annotations too, and a dump may lack them.
  if (Object.keys(written.metadata?.annotations ?? {}).some((name) => name.startsWith(appArmorPrefix))) return true;
  const keepsNode = isPinnedByCreator(before);
  return !equalJson(ownSpecOf(manifest, keepsNode), ownSpecOf(withoutDefaultResources(before), keepsNode));
}

/** This skips `env`, because charts often have empty variables and the control plane fills in none. */
function hasBlank(value: unknown): boolean {
  if (value === null || value === "") return true;
  return typeof value === "object" && Object.entries(value).some(([key, inner]) => key !== "env" && hasBlank(inner));
}

/** Returns a pod's spec without what the control plane adds to every pod. */
function ownSpecOf(given: KubeObject, keepsNode: boolean): unknown {
  const pod: Pod = clone(given);
  const { spec = { containers: [] } } = pod;
  const isNotToken = ({ name }: { readonly name: string }) => !name.startsWith(tokenVolumePrefix);
  spec.volumes = spec.volumes?.filter(isNotToken) ?? [];
  for (const each of allContainers(spec)) each.volumeMounts = each.volumeMounts?.filter(isNotToken) ?? [];
  spec.tolerations =
    spec.tolerations?.filter(({ key = "", effect }) =>
      effect !== "NoExecute" || !/^node\.kubernetes\.io\/(not-ready|unreachable)$/.test(key)
    ) ?? [];
  if (!keepsNode) delete spec.nodeName;
  if (spec.serviceAccountName === "default") {
    delete spec.serviceAccountName;
    delete spec.serviceAccount;
  }
  delete spec.priority;
  delete spec.preemptionPolicy;
  return specOf(pod);
}

function specOf(pod: KubeObject): unknown {
  return withoutEmpty(getPath(withEqualPlaceholders(asRead(pod)), "spec"));
}

/** Returns whether a template has variables, commands or volume attributes that a redacted dump hides. */
export function hasRedactableValues(object: KubeObject): boolean {
  return valueHashesOf(asRead(object)) === undefined;
}

/** Admission adds fields to a pod, and items to its lists, whose order it keeps. */
function isPartOf(part: unknown, whole: unknown): boolean {
  if (Array.isArray(part)) {
    let index = -1;
    return part.every((item) =>
      (index = items(whole).findIndex((other, i) => i > index && isPartOf(item, other))) >= 0
    );
  }
  if (!isRecord(part)) return part === whole;
  return isRecord(whole) && Object.entries(part).every(([key, value]) => isPartOf(value, getPath(whole, key)));
}

/** Returns whether a pending pod of a workload stays after an update, until somebody deletes it. */
export function keepsPendingPod(workload: KubeObject, pod: Readonly<Pod>): boolean {
  const isManual = getPath(workload, "spec", "updateStrategy", "type") === "OnDelete";
  if (workload.kind !== "StatefulSet") return isManual;
  const set = workload as StatefulSet;
  const ordinal = ordinalOfPodName(set, pod.metadata?.name ?? "") ?? Infinity;
  // An ordered StatefulSet replaces no pod until all are ready.
  return ordinal < firstOrdinal(set) + replicasOf(set) && (isManual || set.spec?.podManagementPolicy !== "Parallel");
}

/** Returns a copy as the reader of a dump would leave it. */
function asRead(object: KubeObject): KubeObject {
  const copy = clone(object);
  new Redactor().redact(copy);
  return copy;
}

function annotationsOf(workload: KubeObject): Record<string, string> {
  return podPartOf(asRead(workload))?.pod.metadata?.annotations ?? {};
}

/** The API leaves out the null fields and the empty lists and maps that charts often write, but keeps `affinity: {}`. */
function withoutEmpty(value: unknown, field = ""): unknown {
  if (Array.isArray(value)) return value.length === 0 ? undefined : value.map((item) => withoutEmpty(item));
  if (!isRecord(value)) return value ?? undefined;
  const entries = Object.entries(value).map(([key, inner]) => [key, withoutEmpty(inner, key)])
    .filter(([, inner]) => inner !== undefined);
  return entries.length === 0 && absentIfEmpty.test(field) ? undefined : Object.fromEntries(entries);
}
