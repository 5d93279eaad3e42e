/** Tells how many pods a workload runs. */
import type { Deployment, HorizontalPodAutoscaler, Job, Pod } from "../../api/gen/types.ts";
import { asRecord, getPath } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { isPodActive } from "../../api/pods.ts";
import { ValueError } from "../../base/values/mod.ts";
import { type Assumption, assumption } from "./assumption.ts";
import { isSuspended, nameOf, ofKind } from "./objects.ts";

/** The API's field is an int32. */
const maxReplicas = 2 ** 31 - 1;

/** A Job's manifest is suspended so that a queue such as Kueue can start it, whereas one in a cluster has no pods now. */
function isQueued(object: KubeObject): boolean {
  return object.kind === "Job" && object.metadata?.uid === undefined &&
    Object.keys(asRecord(getPath(object, "status"))).length === 0;
}

/** Says of each suspended Job and CronJob whether it counts. */
export function suspensionsOf(objects: readonly KubeObject[]): Assumption[] {
  return objects.filter(isSuspended).map((each) => {
    const outcome = isQueued(each) ? "and counts as if its queue had started it" : "so its pods are not counted";
    return assumption("input-as-read", each, "spec.suspend", `It is suspended, ${outcome}.`);
  });
}

/** Returns how many pods a workload other than a DaemonSet runs at a time. @throws ValueError */
export function replicasOf(object: KubeObject): number {
  if (object.kind === "Pod") return isPodActive(object as Pod) ? 1 : 0;
  const workload = getPath(object, "spec", "jobTemplate") ?? object;
  const given = getPath(workload, "spec", "replicas") ?? getPath(workload, "spec", "parallelism") ?? 1;
  const replicas = Number(given);
  if (!Number.isInteger(replicas) || replicas < 0 || replicas > maxReplicas) {
    throw new ValueError(`${object.kind} ${object.metadata?.name} has an invalid number of replicas`);
  }
  const isOver = object.kind === "Job" &&
    (object as Job).status?.conditions?.some(({ type, status }) =>
      /^(Complete|Failed)$/.test(type) && status === "True"
    );
  if (isOver || getPath(object, "spec", "suspend") === true && !isQueued(object)) return 0;
  return Math.min(replicas, Number(getPath(workload, "spec", "completions") ?? Infinity));
}

/** Returns whether the workload's status counts pods of an earlier template, or lags behind its spec. */
export function hasUnfinishedRollout(object: KubeObject): boolean {
  if (object.kind !== "Deployment" && object.kind !== "StatefulSet") return false;
  // The cast is safe, because a StatefulSet has these fields too.
  const { replicas = 0, updatedReplicas, observedGeneration } = (object as Deployment).status ?? {};
  if (observedGeneration !== undefined && observedGeneration < (object.metadata?.generation ?? 0)) return true;
  // A controller leaves out a count of 0, whereas a status that was written by hand may just lack the count.
  return (updatedReplicas ?? (observedGeneration === undefined ? replicas : 0)) < replicas;
}

/** Returns the minimum of each autoscaler, by the name of its workload. */
export function minimumsIn(objects: readonly KubeObject[]): Map<string, number> {
  return new Map(
    ofKind<HorizontalPodAutoscaler>(objects, "HorizontalPodAutoscaler").map(({ metadata, spec }) => {
      const { kind = "", name = "" } = spec?.scaleTargetRef ?? {};
      return [nameOf({ kind, metadata: { ...metadata, name } }), spec?.minReplicas ?? 1];
    }),
  );
}
