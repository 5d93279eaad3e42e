import { asRecord, getPath, items, text } from "../../../api/json_value.ts";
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
export function rolloutHistory(ownerUid: string, records: readonly KubeObject[]): Rollout[] {
  return records.filter(({ metadata }) => isControlledBy(metadata, ownerUid)).map((each) => {
    const { annotations = {}, creationTimestamp } = each.metadata ?? {};
    const { metadata, spec } = asRecord(getPath(each, "spec", "template") ?? getPath(each, "data", "spec", "template"));
    const { "pod-template-hash": _hash, ...labels } = asRecord(getPath(metadata, "labels"));
    return {
      revision: Number(getPath(each, "revision") ?? annotations["deployment.kubernetes.io/revision"] ?? 0),
      created: creationTimestamp ?? "",
      cause: annotations["kubernetes.io/change-cause"] ?? "",
      images: items(getPath(spec, "containers")).map((container) => text(getPath(container, "image"))),
      patch: [
        { op: "test", path: "/metadata/uid", value: ownerUid },
        { op: "replace", path: "/spec/template", value: { metadata: { ...asRecord(metadata), labels }, spec } },
      ],
    };
  }).sort((a, b) => b.revision - a.revision);
}
