/** Finds the workloads that a cluster's pods name, and whose definitions its dump lacks. */
import { ownerText } from "../bench/input/owners.ts";
import type { Subject } from "./input.ts";
import type { Selection } from "./selection.ts";

/** A pod shows neither the order in which these kinds replace it, nor whether they are a quorum or want more pods. */
const neededKinds: readonly string[] = ["StatefulSet", "DaemonSet"];

/** Returns the names of those that have a selected pod. */
export function missingWorkloadsOf({ contents }: Subject, selection: Selection): string[] {
  const orphans = (contents?.pods ?? []).filter(({ pod, owner: { kind, managedBy, object } }) =>
    managedBy === "controller" && neededKinds.includes(kind) && object === undefined &&
    pod.metadata?.deletionTimestamp === undefined && selection.hasPod(pod)
  );
  return [...new Set(orphans.map(({ owner }) => ownerText(owner)))];
}
