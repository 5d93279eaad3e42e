/** Names what keeps the pods of a workload from being ready. */
import { findCondition } from "../../../api/conditions.ts";
import type { CoreV1Event, Deployment, ObjectReference, Pod } from "../../../api/gen/types.ts";
import { isPodReady, podCondition } from "../../../api/pods.ts";
import { events as eventResource } from "../../../api/resources.ts";
import { nameOf, objectText } from "../../objects/objects.ts";
import type { ObjectName } from "../experiment_file/types.ts";
import type { Subject } from "../subjects/subject.ts";
import type { ClusterView } from "./cluster_view.ts";

function obstacleOf(pod: Readonly<Pod>, mountFailure: string | undefined): string[] {
  const { initContainerStatuses = [], containerStatuses = [], phase, message } = pod.status ?? {};
  const statuses = [...initContainerStatuses, ...containerStatuses];
  const scheduled = podCondition(pod, "PodScheduled");
  const waiting = statuses.find(({ state }) => state?.waiting?.message)?.state?.waiting?.message;
  const why = scheduled?.status === "False"
    ? scheduled.message?.replace(/ ?(no new claims|preemption:).*/s, "")
    : phase === "Failed"
    ? message
    : waiting ?? (statuses.every(({ state }) => state?.waiting) ? mountFailure : undefined);
  return why === undefined ? [] : [`${nameOf(pod)}: ${why}`];
}

/** Returns the different reasons that keep the pods of each workload from starting, by the workload's name. */
export async function obstaclesOf(
  workloads: readonly ObjectName[],
  { subject, view }: { readonly subject: Subject; readonly view: ClusterView },
): Promise<Map<string, string[]>> {
  const { items: warnings } = await subject.client.list<CoreV1Event>(eventResource, { fieldSelector: "type=Warning" });
  const byReason = Map.groupBy(warnings, ({ reason, involvedObject }) => `${reason} ${involvedObject.namespace}`);
  const lastWarning = (reason: string, namespace: string, test: (object: ObjectReference) => boolean) =>
    byReason.get(`${reason} ${namespace}`)?.findLast(({ involvedObject }) => test(involvedObject))
      ?.message;
  const obstacles = new Map<string, string[]>();
  for (const workload of workloads) {
    const { namespace } = workload;
    const pods = view.podsOf(workload);
    const unready = pods.filter((pod) => !isPodReady(pod));
    const mountFailure = (pod: Readonly<Pod>) =>
      lastWarning("FailedMount", namespace, ({ name }) => name === pod.metadata?.name);
    const owners = view.ownerUidsOf(workload);
    // The cast is safe, because every workload's conditions have a type and a status.
    const failure = findCondition((view.get(workload) ?? {}) as Deployment, "ReplicaFailure");
    const isFailing = failure?.status === "True";
    const lacksPods = pods.length < view.replicasOf(workload);
    const ofPods = unready.flatMap((pod) => obstacleOf(pod, mountFailure(pod)));
    const reasons = [...Map.groupBy(ofPods, (text) => text.replace(/^\S*: /, "")).values()].flatMap((own) =>
      own.slice(0, 1)
    );
    const refusal = lastWarning("FailedCreate", namespace, ({ uid = "" }) => owners.includes(uid));
    // An event outlasts its cause. A StatefulSet has no condition for it, but gives the refused pod the same name again.
    const isPresent = workload.resource === "statefulsets"
      ? !pods.some(({ metadata }) => refusal?.includes(`"${metadata?.name}"`))
      : isFailing;
    // A rollout that cannot create its first pod still has all the old ones. One that has a new pod waits for that.
    const isRefused = reasons.length === 0 ? lacksPods || isFailing : lacksPods && isPresent;
    if (refusal !== undefined && isRefused) reasons.push(refusal);
    // The API names the pod that it refuses, which is another one at each attempt.
    const texts = reasons.map((why) => why.replace(/^.*?pods? "[^"]*" is forbidden: /, "its pods are forbidden: "));
    if (texts.length > 0) obstacles.set(objectText(workload.resource.slice(0, -1), workload), texts);
  }
  return obstacles;
}
