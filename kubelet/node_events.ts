import { findCondition } from "../api/conditions.ts";
import type { Node } from "../api/gen/types.ts";
import { nodes } from "../api/resources.ts";
import { type EventRecorder, referenceTo } from "../client/mod.ts";

/** The conditions that the kubelet writes. The reason of each, with `Node` for `Kubelet`, is that of its Event. */
const conditionTypes = ["MemoryPressure", "DiskPressure", "PIDPressure", "Ready"];

/** Records a node's start, reboots and changes of state, with the reasons and messages of upstream's kubelet. */
export class NodeEvents {
  readonly #recorder: Pick<EventRecorder, "event">;
  #isStartPending: boolean;
  #hasRebooted = false;
  #isUnschedulable = false;
  /** The last transition of each condition that was recorded. A stale watch event makes the kubelet write it again. */
  readonly #transitions = new Map<string, string>();

  /** @param recordsStart false leaves out the Events of the start, unless the node turns out to have rebooted */
  constructor(recorder: Pick<EventRecorder, "event">, recordsStart: boolean) {
    this.#recorder = recorder;
    this.#isStartPending = recordsStart;
  }

  /** Records what a write of the status has changed. @param before null if the write created the Node */
  statusWritten(before: Readonly<Node> | null, node: Readonly<Node>): void {
    const formerBootId = before?.status?.nodeInfo?.bootID ?? "";
    const bootId = node.status?.nodeInfo?.bootID ?? "";
    const hasRebooted = !this.#hasRebooted && formerBootId !== "" && formerBootId !== bootId;
    const isStart = this.#isStartPending || hasRebooted;
    this.#isStartPending = false;
    if (before === null && !isStart) return;
    if (isStart) this.#recorder.event(referenceTo(nodes, node), "Normal", "Starting", "Starting kubelet.");
    if (hasRebooted) {
      this.#hasRebooted = true;
      const message = `Node ${node.metadata?.name} has been rebooted, boot id: ${bootId}`;
      this.#recorder.event(referenceTo(nodes, node), "Warning", "Rebooted", message);
    }
    for (const type of conditionTypes) {
      const former = findCondition(before ?? {}, type);
      const { status, reason = "" } = findCondition(node, type) ?? {};
      const transition = `${former?.status} since ${former?.lastTransitionTime} to ${status}`;
      const isNew = former?.status !== status && this.#transitions.get(type) !== transition;
      // A kubelet that restarts within the grace period repeats its pressure conditions, but not NodeReady.
      if (!isNew && !hasRebooted && !(isStart && type !== "Ready")) continue;
      this.#transitions.set(type, transition);
      this.#recordState(node, reason.replace("Kubelet", "Node"));
    }
  }

  /** Records that the node was cordoned or uncordoned. */
  nodeChanged(node: Readonly<Node>): void {
    const isUnschedulable = node.spec?.unschedulable === true;
    if (isUnschedulable === this.#isUnschedulable) return;
    this.#isUnschedulable = isUnschedulable;
    this.#recordState(node, isUnschedulable ? "NodeNotSchedulable" : "NodeSchedulable");
  }

  shutdownChanged(node: Readonly<Node>, isShuttingDown: boolean): void {
    const message = `Shutdown manager detected shutdown ${isShuttingDown ? "event" : "cancellation"}`;
    this.#recorder.event(referenceTo(nodes, node), "Normal", "Shutdown", message);
  }

  #recordState(node: Readonly<Node>, reason: string): void {
    const message = `Node ${node.metadata?.name} status is now: ${reason}`;
    this.#recorder.event(referenceTo(nodes, node), "Normal", reason, message);
  }
}
