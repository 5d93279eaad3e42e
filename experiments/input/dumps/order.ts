/** Sorts a dump's objects, because their order breaks ties in a simulation and must not depend on the layout. */
import { getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import type { ManifestObject } from "../../../cluster/model/mod.ts";
import { groupOf, isBuiltIn } from "../../objects/objects.ts";

/** The manual's `kubectl get` prints the kinds in this order. */
const kinds: readonly string[] = [
  "Node",
  "Namespace",
  "Pod",
  "Deployment",
  "ReplicaSet",
  "StatefulSet",
  "DaemonSet",
  "Job",
  "Service",
  "PodDisruptionBudget",
  "PersistentVolumeClaim",
  "PersistentVolume",
  "StorageClass",
  "CSINode",
  "PriorityClass",
  "RuntimeClass",
  "LimitRange",
  "ResourceQuota",
];

function sortKeyOf(object: KubeObject): string {
  const { kind = "", metadata: { namespace = "", name } = {} } = object;
  const rank = isBuiltIn(object) ? kinds.indexOf(kind) : -1;
  return `${rank < 0 ? `~${groupOf(object)} ${kind}` : String(rank).padStart(2, "0")} ${namespace}/${name}`;
}

/** Manifests keep their order, which is that of their installation. Only a dump has both nodes and bound pods. */
export function inKubectlOrder(objects: readonly ManifestObject[]): readonly ManifestObject[] {
  const isDump = objects.some(({ object }) => object.kind === "Node") &&
    objects.some(({ object }) => object.kind === "Pod" && getPath(object, "spec", "nodeName"));
  if (!isDump) return objects;
  const keyed = objects.map((each) => ({ each, key: sortKeyOf(each.object) }));
  return keyed.sort((a, b) => a.key < b.key ? -1 : 1).map(({ each }) => each);
}
