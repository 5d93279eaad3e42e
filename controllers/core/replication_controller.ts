import type { ReplicaSet, ReplicationController } from "../../api/gen/types.ts";

/** Converts a ReplicationController to a ReplicaSet, which differs only in its selector format. */
export function asReplicaSet(controller: Readonly<ReplicationController>): ReplicaSet {
  const { selector, ...spec } = controller.spec ?? {};
  const { metadata, status } = controller;
  const labels = selector ?? spec.template?.metadata?.labels;
  return {
    ...(metadata === undefined ? {} : { metadata }),
    spec: { ...spec, selector: labels === undefined ? {} : { matchLabels: labels } },
    ...(status === undefined ? {} : { status }),
  };
}
