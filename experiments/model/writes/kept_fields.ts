/** Finds the fields that a manifest leaves out, although the cluster's object has them. */
import type { HorizontalPodAutoscaler, PersistentVolumeClaim, Service } from "../../../api/gen/types.ts";
import { getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { bindingAnnotations } from "../../../api/volume_binding.ts";
import { classOriginOf, editsOf, hasStatedReplicas } from "../../input/field_origins.ts";
import type { Input } from "../../input/types.ts";
import { isBuiltIn, nameOf, ofKind, podPartOf } from "../../objects/objects.ts";
import type { Release } from "../helm/releases.ts";
import { type Mention, type Remark, remarkOn } from "../remark.ts";
import { changedValueOf } from "./template_changes.ts";
import { effectOf, type ObjectUpdate } from "./updated_objects.ts";

/** An update clears a field if the earlier manifest set it, and few dumps show whether that or admission did. */
export function droppedFieldRemarks(updates: readonly ObjectUpdate[]): Remark[] {
  const dropped = updates.flatMap((update) => droppedFieldsOf(update).map((field) => ({ field, ...update })));
  const hasClassOfUnknownOrigin = dropped.some(({ field, before }) =>
    field === "storageClassName" && classOriginOf(before) === undefined
  );
  // An update of Helm 3 that states the present class changes nothing, and so leaves no trace in the managed fields.
  const defaulted = updates.filter(({ object, before }) =>
    classOriginOf(before) === "default" && getPath(object, "spec", "storageClassName") === undefined
  );
  return [
    ...remarkOn(
      "unknown",
      "immutable-field-omitted",
      dropped.map(({ field, object }) => ({ object: nameOf(object), item: `spec.${field}` })),
      { hasClassOfUnknownOrigin },
    ),
    ...remarkOn(
      "fits",
      "default-class-kept",
      defaulted.map(({ object }) => nameOf(object)),
    ),
  ];
}

/**
 * A workload without `replicas` is taken to keep its number, but falls to one if the earlier manifest stated any.
 * An autoscaler must then create the deleted pods again, and they may have lost their room or their quota.
 * That is likely if the autoscaler is new, since a chart usually states the number until it has one, or if the dump
 * shows that the last manifest stated it.
 */
export function keptReplicasRemarks(given: readonly KubeObject[], cluster: readonly KubeObject[]): Remark[] {
  const replicas = new Map(cluster.map((each) => [nameOf(each), getPath(each, "spec", "replicas")]));
  const autoscaled = minimumsIn(cluster);
  const minimums = minimumsIn(given);
  const names = given.filter((each) => isBuiltIn(each) && getPath(each, "spec", "replicas") === undefined).map(nameOf);

  const larger = new Set(
    names.filter((name) => Number(replicas.get(name)) > (minimums.get(name) ?? 1) && !autoscaled.has(name)),
  );
  const overcount = { workloads: given.filter((each) => larger.has(nameOf(each))), keepsOnePod: true } as const;
  // An autoscaler with a minimum of 1 accepts the one pod that stays, so it need not create the others again.
  const regrown = new Set(
    names.filter((name) => Number(replicas.get(name)) > 1 && (minimums.get(name) ?? autoscaled.get(name) ?? 1) > 1),
  );
  const stated = new Set(cluster.filter(hasStatedReplicas).map(nameOf));
  const handedOver = new Set([...regrown].filter((name) => !autoscaled.has(name) || stated.has(name)));
  const kept = larger.union(regrown).difference(handedOver);
  return [
    ...remarkOn("unknown", "replicas-handed-over", handedOver).map((each) => ({ ...each, overcount })),
    ...remarkOn("unknown", "replicas-kept", names.filter((name) => replicas.get(name) === 0)),
    ...remarkOn("fits", "replicas-kept", kept).map((each) => ({ ...each, overcount })),
  ];
}

/** Helm 4 refuses to overwrite what another has set, and no tool removes a field that its manifests never had. */
export function editedFieldRemarks(
  updates: readonly ObjectUpdate[],
  { valueHashes }: Input,
  release: Release,
): Remark[] {
  const conflicts: Mention[] = [];
  const staying: Mention[] = [];
  for (const { object, before, unsure, overwritten } of updates) {
    const mentionOf = (item: string) => ({ object: nameOf(object), item });
    const hashes = valueHashes?.get(nameOf(object));
    // A placeholder differs from every value.
    const keepsValues = hashes !== undefined && changedValueOf(object, before, hashes) === undefined;
    const changed = overwritten.filter((path) => !keepsValues || !/\.(value|command|args)$/.test(path));
    if (editsOf(before)?.isApplied && release.objects.has(object)) conflicts.push(...changed.map(mentionOf));
    // A client's merge keeps the keys that others have added to this map, although a manager owns it as a whole.
    else staying.push(...changed.filter((path) => path.endsWith(".nodeSelector")).map(mentionOf));
    if (podPartOf(object) === undefined) continue;
    staying.push(...unsure.filter((path) => effectOf(path) === "placement").map(mentionOf));
  }
  return [
    ...remarkOn("unknown", "fields-changed-by-others", conflicts),
    ...remarkOn("unknown", "fields-added-by-others", staying),
  ];
}

/** Returns the minimum of each autoscaler, by the name of its workload. */
export function minimumsIn(objects: readonly KubeObject[]): Map<string, number> {
  return new Map(
    ofKind<HorizontalPodAutoscaler>(objects, "HorizontalPodAutoscaler").map(({ metadata, spec }) => {
      const { kind = "", name = "" } = spec?.scaleTargetRef ?? {};
      return [nameOf({ kind, metadata: { ...metadata, name } }), spec?.minReplicas ?? 1];
    }),
  );
}

/** The casts follow a check of the kind. */
function droppedFieldsOf({ object, before }: ObjectUpdate): string[] {
  if (object.kind === "Service") {
    const { spec } = object as Service;
    const isDropped = spec?.type === "LoadBalancer" && spec.loadBalancerClass === undefined;
    return isDropped && (before as Service).spec?.loadBalancerClass !== undefined ? ["loadBalancerClass"] : [];
  }
  const isOmitted = (field: string) =>
    getPath(object, "spec", field) === undefined && getPath(before, "spec", field) !== undefined;
  if (object.kind === "PersistentVolume") return ["nodeAffinity", "volumeAttributesClassName"].filter(isOmitted);
  if (object.kind !== "PersistentVolumeClaim") return [];
  const { spec = {} } = object as PersistentVolumeClaim;
  const { spec: present = {}, status } = before as PersistentVolumeClaim;
  // The API lets a bound claim lose a VolumeAttributesClass that its driver has not applied yet.
  const mayLoseAttributes = status?.phase === "Bound" && status.currentVolumeAttributesClassName === undefined;
  const fields = ["storageClassName", "selector", "volumeAttributesClassName"].filter(isOmitted)
    .filter((field) => field !== "volumeAttributesClassName" || !mayLoseAttributes)
    .filter((field) => field !== "storageClassName" || classOriginOf(before) !== "default");
  // The API copies either form of the source into the other.
  const losesSource = (spec.dataSource ?? spec.dataSourceRef) === undefined &&
    (present.dataSource ?? present.dataSourceRef) !== undefined;
  // The volume controller marks a claim whose volume it has chosen itself.
  const marks = before.metadata?.annotations ?? {};
  const losesVolume = !spec.volumeName && bindingAnnotations.completed in marks &&
    !(bindingAnnotations.byController in marks);
  return [...fields, ...losesSource ? ["dataSource"] : [], ...losesVolume ? ["volumeName"] : []];
}
