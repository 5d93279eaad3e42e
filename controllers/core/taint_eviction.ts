/** Decides when a pod must leave a node with NoExecute taints. @see kubernetes pkg/controller/tainteviction */
import type { Node, Pod, Taint, Toleration } from "../../api/gen/types.ts";
import { isBeingDeleted } from "../../api/meta.ts";
import { podCondition, tolerates } from "../../api/pods.ts";
import { pods } from "../../api/resources.ts";
import { type Decision, eventsFor, makeDecision, type PendingEvent } from "./action.ts";
import { markAndDeletePod } from "./disruption_target.ts";
import { isEvictionTaint } from "./node_lifecycle.ts";

const cause = { reason: "DeletionByTaintManager", message: "Taint manager: deleting due to NoExecute taint" };

export interface TaintEvictionView {
  readonly pod: Readonly<Pod>;
  /** The pod's node, or undefined if it is gone, which leaves a deadline as it is. */
  readonly node: Readonly<Node> | undefined;
  /** The time left until the deadline that an earlier decision has set, if any. */
  readonly remainingMs: number | undefined;
  /** How long a pod without a matching toleration stays on an unreachable or not-ready node. */
  readonly podEvictionMs: number;
}

export interface TaintEvictionDecision extends Decision {
  /** The time left until the pod's deadline, or undefined if it has none. */
  readonly remainingMs: number | undefined;
}

export function noExecuteTaints(node: Readonly<Node> | undefined): Taint[] {
  return (node?.spec?.taints ?? []).filter(({ effect }) => effect === "NoExecute");
}

/**
 * A toleration runs from the first decision that finds the pod on a tainted node. As upstream, that deadline stands when
 * taints or tolerations change, unless the pod then tolerates the node forever or not at all. A pod that is already
 * terminating is marked too, because a Job's failure policy reads the condition.
 * @param now ms since the epoch, for timestamps
 */
export function reconcileTaintEviction(view: TaintEvictionView, now: number): TaintEvictionDecision {
  const { pod } = view;
  const isEvicted = isBeingDeleted(pod) && podCondition(pod, "DisruptionTarget")?.reason === cause.reason;
  if (isEvicted) return { actions: [], remainingMs: undefined };
  const remainingMs = remainingStayMs(view);
  if (remainingMs === Infinity) {
    const event = evictionEvent(pod, "Cancelling deletion of");
    return { actions: view.remainingMs === undefined ? [] : [{ kind: "announce", event }], remainingMs: undefined };
  }
  if (remainingMs > 0) return { ...makeDecision([], remainingMs), remainingMs };
  const why = { ...cause, observedGeneration: pod.metadata?.generation ?? 0 };
  return { actions: markAndDeletePod(pod, why, evictionEvent(pod, "Marking for deletion"), now), remainingMs };
}

/** Returns the NoExecute taints of a node that the pod does not tolerate forever. */
export function evictingTaints(pod: Readonly<Pod>, node: Readonly<Node>): Taint[] {
  return noExecuteTaints(node).filter((taint) => {
    const toleration = tolerationOf(pod, taint);
    return toleration === undefined || toleration.tolerationSeconds !== undefined;
  });
}

/** Returns whether the node monitor has added a taint. The monitor dates its taints, and `kubectl taint` does not. */
export function isNodeMonitorTaint(taint: Readonly<Taint>): boolean {
  return isEvictionTaint(taint) && taint.timeAdded !== undefined;
}

/** As upstream, the first matching toleration counts. */
function tolerationOf(pod: Readonly<Pod>, taint: Taint): Toleration | undefined {
  return pod.spec?.tolerations?.find((each) => tolerates(each, taint));
}

function remainingStayMs({ pod, node, remainingMs, podEvictionMs }: TaintEvictionView): number {
  if (node === undefined) return remainingMs ?? Infinity;
  let shortestMs = Infinity;
  for (const taint of noExecuteTaints(node)) {
    const toleration = tolerationOf(pod, taint);
    if (toleration === undefined && !isEvictionTaint(taint)) return 0;
    const toleratedMs = toleration === undefined ? podEvictionMs : (toleration.tolerationSeconds ?? Infinity) * 1000;
    shortestMs = Math.min(shortestMs, toleratedMs);
  }
  return shortestMs === Infinity ? Infinity : remainingMs ?? shortestMs;
}

function evictionEvent(pod: Readonly<Pod>, text: string): PendingEvent {
  const { namespace = "", name = "" } = pod.metadata ?? {};
  return eventsFor(pods, pod)("Normal", "TaintManagerEviction", `${text} Pod ${namespace}/${name}`);
}
