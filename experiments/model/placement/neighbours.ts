/** Finds the workloads outside an application whose missing pods may start at any time, which no simulation places. */
import type { Job } from "../../../api/gen/types.ts";
import { getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { nameOf, namespaceOf } from "../../objects/objects.ts";
import { ownerText } from "../../objects/owners.ts";
import { hasUnfinishedRollout, replicasOf } from "../../objects/workloads.ts";
import type { ClusterContents, ClusterPod } from "../contents.ts";
import { namesUsedBy } from "../helm/prerequisites.ts";

interface Change {
  readonly contents: ClusterContents;
  /** The names of the application's objects. */
  readonly applied: ReadonlySet<string>;
}

/**
 * Returns the names of those that the question may let go on: they share a namespace with the application, need one of
 * its objects, or wait for a pod that now gets a node. The missing pods of all others are taken never to start.
 * @param unblocked the pending pods that find a node only because of the question
 */
export function neighboursThatMayStart({ contents, applied }: Change, unblocked: readonly ClusterPod[]): string[] {
  const resuming = new Set(unblocked.map(({ owner }) => ownerText(owner)));
  const own = [...contents.objects, ...contents.pods.map(({ pod }) => pod)].filter((each) => applied.has(nameOf(each)));
  const namespaces = new Set(own.flatMap(({ metadata }) => metadata?.namespace ?? []));
  const lasting = Map.groupBy(
    contents.pods.filter(({ pod }) => pod.metadata?.deletionTimestamp === undefined),
    ({ owner }) => ownerText(owner),
  );
  const replaced = new Set(contents.replaced.map(({ owner }) => ownerText(owner)));
  const pending = new Set(
    contents.pods.filter(({ from, isNew }) => from === null && !isNew).map(({ owner }) => ownerText(owner)),
  );
  const staysHeld = (workload: KubeObject) =>
    pending.has(nameOf(workload)) && getPath(workload, "spec", "podManagementPolicy") === "OrderedReady";
  const isAffected = (workload: KubeObject) =>
    resuming.has(nameOf(workload)) ||
    !staysHeld(workload) &&
      (namespaces.has(namespaceOf(workload)) || namesUsedBy(workload).some((name) => applied.has(name)));
  return contents.objects.filter(keepsCreatingPods)
    .filter((each) => !applied.has(nameOf(each)) && !replaced.has(nameOf(each)) && isAffected(each))
    .filter((each) => lacksPods(each, lasting.get(nameOf(each))?.length ?? 0)).map(nameOf);
}

/** Returns whether an object's controller retries a refused pod. A Deployment stands for its ReplicaSets. */
function keepsCreatingPods({ kind = "", metadata }: KubeObject): boolean {
  if (kind === "ReplicaSet") return !metadata?.ownerReferences?.some((owner) => owner.kind === "Deployment");
  return /^(Deployment|StatefulSet|DaemonSet|Job|ReplicationController)$/.test(kind);
}

function lacksPods(workload: KubeObject, present: number): boolean {
  const counted = (field: string) => Number(getPath(workload, "status", field) ?? 0);
  const rollsOut = getPath(workload, "spec", "updateStrategy", "type") !== "OnDelete";
  if (workload.kind === "Deployment" || workload.kind === "StatefulSet") {
    return present < replicasOf(workload) || rollsOut && hasUnfinishedRollout(workload);
  }
  if (workload.kind === "DaemonSet") {
    // A status without a generation was written by hand, and may just lack the count of updated pods.
    const updated = rollsOut && counted("observedGeneration") > 0 ? counted("updatedNumberScheduled") : present;
    return Math.min(present, updated) < counted("desiredNumberScheduled");
  }
  // The pods of a Job or a ReplicaSet may be listed under its owner, so its status counts too.
  if (workload.kind !== "Job") return Math.max(present, counted("replicas")) < replicasOf(workload);
  // A Job without a number of completions creates no pod after the first success.
  const completions = (workload as Job).spec?.completions ?? (counted("succeeded") > 0 ? 0 : Infinity);
  return Math.max(present, counted("active")) < Math.min(replicasOf(workload), completions - counted("succeeded"));
}
