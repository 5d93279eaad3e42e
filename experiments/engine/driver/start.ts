/** Waits for the workloads before the first step, and names at once those that cannot start. */
import { findCondition } from "../../../api/conditions.ts";
import type { CoreV1Event, Deployment, ObjectReference, Pod } from "../../../api/gen/types.ts";
import { isPodReady, podCondition } from "../../../api/pods.ts";
import { events as eventResource } from "../../../api/resources.ts";
import { CliError, notReadyError } from "../../../cluster/system/portable.ts";
import { timerText } from "../analysis/causes.ts";
import type { ObjectName } from "../file/types.ts";
import { nameOf, objectText } from "../input/objects.ts";
import type { Subject } from "../subjects/subject.ts";
import type { ClusterView } from "./cluster_view.ts";
import type { StepRunner } from "./steps.ts";

/** An obstacle that two checks this far apart both find does not go away by itself among simulated pods. */
const checkMs = 10_000;
const namedMax = 10;
/** No Job or operator can give a machine what it lacks. */
const incurable = /crash-test volumes need /;

interface StartContext {
  readonly subject: Subject;
  readonly view: ClusterView;
  readonly steps: StepRunner;
  readonly onWaiting?: (what: string) => void;
}

/** @throws CliError that says what each workload lacks */
export async function awaitStart(
  workloads: readonly ObjectName[],
  timeoutMs: number,
  context: StartContext,
): Promise<void> {
  const { subject, steps, onWaiting } = context;
  let earlier: ReadonlyMap<string, string> = new Map();
  for (let waitedMs = checkMs;; waitedMs += checkMs) {
    try {
      return await steps.awaitReady(workloads, checkMs);
    } catch (error) {
      if (!(error instanceof CliError)) throw error;
      const isLast = waitedMs >= timeoutMs;
      const obstacles = await obstaclesOf(workloads, context);
      // With real containers, a Job or an operator may still create what is missing.
      const lasting = [...obstacles].filter(([name, why]) =>
        isLast || incurable.test(why) || subject.dial === null && earlier.get(name) === why
      );
      earlier = obstacles;
      if (lasting.length > 0) {
        const sentences = lasting.slice(0, namedMax).map(([name, why]) => `${name} cannot start: ${why}`);
        const more = lasting.length > namedMax ? [`and ${lasting.length - namedMax} more`] : [];
        throw notReadyError([...sentences, ...more].join("; "));
      }
      if (isLast) {
        throw notReadyError(error.message.replace(`after ${timerText(checkMs)}`, `after ${timerText(timeoutMs)}`));
      }
      const [first] = obstacles;
      onWaiting?.(
        first?.join(": ") ?? error.message.replace(` is not ready after ${timerText(checkMs)}`, " to be ready"),
      );
    }
  }
}

/** Returns what keeps a pod of each workload from starting, by the workload's name. */
export async function obstaclesOf(
  workloads: readonly ObjectName[],
  { subject, view }: Omit<StartContext, "steps">,
): Promise<Map<string, string>> {
  const { items: warnings } = await subject.client.list<CoreV1Event>(eventResource, { fieldSelector: "type=Warning" });
  const byReason = Map.groupBy(warnings, ({ reason, involvedObject }) => `${reason} ${involvedObject.namespace}`);
  const lastWarning = (reason: string, namespace: string, test: (object: ObjectReference) => boolean) =>
    byReason.get(`${reason} ${namespace}`)?.findLast(({ involvedObject }) => test(involvedObject))
      ?.message;
  const obstacles = new Map<string, string>();
  for (const workload of workloads) {
    const { namespace } = workload;
    const pods = view.podsOf(workload);
    const unready = pods.filter((pod) => !isPodReady(pod));
    const mountFailure = (pod: Readonly<Pod>) =>
      lastWarning("FailedMount", namespace, ({ name }) => name === pod.metadata?.name);
    const owners = view.ownerUidsOf(workload);
    // The cast is safe, because every workload's conditions have a type and a status.
    const failure = findCondition((view.get(workload) ?? {}) as Deployment, "ReplicaFailure");
    // A rollout that cannot create its first pod still has all the old ones.
    const lacksPods = pods.length < view.replicasOf(workload) ||
      failure?.status === "True";
    const why = unready.values().flatMap((pod) => obstacleOf(pod, mountFailure(pod))).next().value ??
      (lacksPods ? lastWarning("FailedCreate", namespace, ({ uid = "" }) => owners.includes(uid)) : undefined);
    // The API names the pod that it refuses, which is another one at each attempt.
    const text = why?.replace(/^.*?pods? "[^"]*" is forbidden: /, "its pods are forbidden: ");
    if (text !== undefined) obstacles.set(objectText(workload.resource.slice(0, -1), workload), text);
  }
  return obstacles;
}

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
