/** Doubts the added pods that a controller would adopt, because no controller adopts a pod in the model. */
import type { KubeObject } from "../../../api/meta.ts";
import { controllerOf } from "../../../api/pods.ts";
import { LabelIndex } from "../../objects/label_index.ts";
import { nameOf, namespaceOf, ofKind } from "../../objects/objects.ts";
import { selectorOf } from "../../objects/owners.ts";
import { type Remark, remarkOn } from "../remark.ts";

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
