import { dig, items, record, text } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { isControlledBy } from "../../../api/pods.ts";

/** An entry of `kubectl rollout history`, with the patch that rolls back to it. */
export interface Rollout {
  readonly revision: number;
  readonly created: string;
  readonly cause: string;
  readonly images: readonly string[];
  readonly patch: readonly object[];
}

/** Returns the owner's rollouts, newest first. @param records ReplicaSets or ControllerRevisions of any owner */
export function rolloutsOf(ownerUid: string, records: readonly KubeObject[]): Rollout[] {
  return records.filter(({ metadata }) => isControlledBy(metadata, ownerUid)).map((each) => {
    const { annotations = {}, creationTimestamp } = each.metadata ?? {};
    const { metadata, spec } = record(dig(each, "spec", "template") ?? dig(each, "data", "spec", "template"));
    const { "pod-template-hash": _hash, ...labels } = record(dig(metadata, "labels"));
    return {
      revision: Number(dig(each, "revision") ?? annotations["deployment.kubernetes.io/revision"] ?? 0),
      created: creationTimestamp ?? "",
      cause: annotations["kubernetes.io/change-cause"] ?? "",
      images: items(dig(spec, "containers")).map((container) => text(dig(container, "image"))),
      patch: [
        { op: "test", path: "/metadata/uid", value: ownerUid },
        { op: "replace", path: "/spec/template", value: { metadata: { ...record(metadata), labels }, spec } },
      ],
    };
  }).sort((a, b) => b.revision - a.revision);
}
