/** Finds the workloads that a cluster's pods name, and whose definitions its dump lacks. */
import { ownerText } from "../../objects/owners.ts";
import type { Selection } from "../selection.ts";
import type { SurveySubject } from "./input.ts";

/**
 * Returns the names of the StatefulSets among them that have a selected pod. Such a pod shows neither the order in which
 * it is replaced nor whether it is in a quorum, whereas the pods of other kinds show enough.
 */
export function missingWorkloadsOf({ contents }: SurveySubject, selection: Selection): string[] {
  const orphans = (contents?.pods ?? []).filter(({ pod, owner: { kind, managedBy, object } }) =>
    managedBy === "controller" && kind === "StatefulSet" && object === undefined &&
    pod.metadata?.deletionTimestamp === undefined && selection.hasPod(pod)
  );
  return [...new Set(orphans.map(({ owner }) => ownerText(owner)))];
}
