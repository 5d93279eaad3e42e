/** Finds the kinds of objects that could not be read, although they decide whether a pod gets its node. */
import { claimKeysOf } from "../../../api/volume_binding.ts";
import type { ClusterPod } from "./contents.ts";
import type { Scenario } from "./scenario.ts";

const admissionResources: readonly string[] = ["resourcequotas", "limitranges", "namespaces"];
const storageResources: readonly string[] = [
  "persistentvolumeclaims",
  "persistentvolumes",
  "storageclasses",
  "csinodes",
];

/** A pod of the cluster has been admitted, so its spec already holds what its RuntimeClass adds. */
function resourcesDecidingOn(source: ClusterPod, { added }: Scenario): string[] {
  const isAdded = added.has(source);
  return [
    ...isAdded ? admissionResources : [],
    ...isAdded && source.pod.spec?.runtimeClassName ? ["runtimeclasses"] : [],
    ...claimKeysOf(source.pod).length > 0 ? storageResources : [],
  ];
}

/** Returns a sentence for each such kind. @param scheduled the pods to which the answer gives a new node */
export function unreadKindsOf(scenario: Scenario, scheduled: readonly ClusterPod[]): string[] {
  const deciding = new Set(scheduled.flatMap((pod) => resourcesDecidingOn(pod, scenario)));
  return scenario.contents.gaps.filter(({ resource = "" }) => deciding.has(resource)).map(({ text }) => text);
}
