/** Tells whether a manifest changes the pod template that the cluster has, and what rollout that starts. */
import type { DaemonSet, Deployment } from "../../../api/gen/types.ts";
import { clone, equalJson, isRecord } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { Redactor } from "../../input/redact.ts";
import type { ValueHashes } from "../../input/types.ts";
import { valueHashesOf } from "../../input/value_hashes.ts";
import { podPartOf } from "../../objects/objects.ts";
import { replicasOf } from "../../objects/workloads.ts";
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
  if (changed !== undefined || podPartOf(object) === undefined) return changed?.[0];
  const present = annotationsOf(before);
  if ("sauropod.dev/redacted" in present) return undefined;
  const [name] = Object.entries(annotationsOf(object)).find(([key, value]) => present[key] !== value) ?? [];
  return name && `the annotation ${name}`;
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
export function withoutEmpty(value: unknown, field = ""): unknown {
  if (Array.isArray(value)) return value.length === 0 ? undefined : value.map((item) => withoutEmpty(item));
  if (!isRecord(value)) return value ?? undefined;
  const entries = Object.entries(value).map(([key, inner]) => [key, withoutEmpty(inner, key)])
    .filter(([, inner]) => inner !== undefined);
  return entries.length === 0 && absentIfEmpty.test(field) ? undefined : Object.fromEntries(entries);
}
