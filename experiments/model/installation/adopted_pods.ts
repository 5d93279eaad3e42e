/** Doubts the pods that a controller would adopt, because no controller adopts a pod in the model. */
import type { StatefulSet } from "../../../api/gen/types.ts";
import { isBeingDeleted, type KubeObject } from "../../../api/meta.ts";
import { controllerOf } from "../../../api/pods.ts";
import { LabelIndex } from "../../objects/label_index.ts";
import { nameOf, namespaceOf, ofKind } from "../../objects/objects.ts";
import { selectorOf, templateHashLabel } from "../../objects/owners.ts";
import { type Remark, remarkOn } from "../remark.ts";
import { membersOf } from "./stateful_members.ts";

/** These controllers adopt a pod by its labels alone, and delete pods if they then have too many. */
const adoptingKinds: readonly string[] = ["DaemonSet", "ReplicaSet", "ReplicationController"];

/** @param after the cluster's objects with those of the application */
export function adoptionRemarks(given: readonly KubeObject[], after: readonly KubeObject[]): Remark[] {
  const bare = ofKind(given, "Pod").filter(({ metadata }) => controllerOf(metadata) === undefined);
  if (bare.length === 0) return [];
  const index = new LabelIndex(bare, ({ metadata }) => metadata);
  const mentions = adoptingKinds.flatMap((kind) => ofKind(after, kind)).flatMap((controller) =>
    index.select(namespaceOf(controller), selectorOf(controller))
      .map((pod) => ({ object: nameOf(pod), reason: `${nameOf(controller)} selects it` }))
  );
  return remarkOn("unknown", "pod-may-be-adopted", mentions);
}

/**
 * Doubts the applied workloads that meet pods of the cluster which they do not control, as after `kubectl delete
 * --cascade=orphan`. A workload may adopt those instead of creating its own, and a StatefulSet may find their names taken.
 */
export function orphanRemarks(applied: readonly KubeObject[], cluster: readonly KubeObject[]): Remark[] {
  const staying = cluster.filter((each) => !isBeingDeleted(each));
  const byName = membersOf(ofKind<StatefulSet>(applied, "StatefulSet"), staying)
    .filter(({ isOwn }) => !isOwn)
    .map(({ set, pod }) => ({ object: nameOf(pod), workload: nameOf(set) }));
  const orphans = [...ofKind(staying, "Pod"), ...ofKind(staying, "ReplicaSet")]
    .filter(({ metadata }) => controllerOf(metadata) === undefined);
  const index = new LabelIndex(orphans, ({ metadata }) => metadata);
  // A workload that the cluster has already would have adopted them.
  const present = new Set(cluster.map(nameOf));
  const bySelector = applied.filter((each) => !present.has(nameOf(each))).flatMap((workload) =>
    workload.kind === "Deployment" || adoptingKinds.includes(workload.kind ?? "")
      ? index.select(namespaceOf(workload), selectorOf(workload)).filter((each) => mayAdopt(workload, each))
        .map((each) => ({ object: nameOf(each), workload: nameOf(workload) }))
      : []
  );
  return remarkOn("unknown", "orphan-may-be-adopted", [...byName, ...bySelector])
    .map((each) => ({ ...each, doubtsRefusal: "of pods" }));
}

/** A Deployment adopts ReplicaSets, and its own ReplicaSet adopts the pods that have the hash of its template. */
function mayAdopt(workload: KubeObject, { kind, metadata }: KubeObject): boolean {
  if (workload.kind !== "Deployment") return kind === "Pod";
  return kind === "ReplicaSet" || metadata?.labels?.[templateHashLabel] !== undefined;
}
