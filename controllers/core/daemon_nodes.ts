import type { Pod } from "../../api/gen/types.ts";
import { isPodAvailable, isPodReady } from "../../api/pods.ts";
import { daemonSets } from "../../api/resources.ts";
import { nextDelayMs } from "../../base/backoff.ts";
import { type Action, compareByCreation, eventsFor, minDelay } from "./action.ts";
import { isUpdated } from "./daemon_pods.ts";
import { allowsSurge, type DaemonPodChanges, type DaemonState } from "./daemon_rolling.ts";
import { isFromTheFuture } from "../../api/time.ts";

/** The back-off state of a node whose daemon pod failed: how long to delay the next replacement. */
export interface FailedPodBackoff {
  readonly delayMs: number;
  /** The start of the back-off, in ms since the epoch. */
  readonly since: number;
}

/** The first failed pod is deleted at once, and later ones after 1 s, 2 s, 4 s, up to 15 min, as upstream. */
const backoff = { initialMs: 1_000, maxMs: 15 * 60_000 };

/** Returns the next back-off after a failed pod is deleted. It resets after a long time without failures. */
export function nextBackoff(before: FailedPodBackoff | undefined, now: number): FailedPodBackoff {
  const previousMs = before === undefined || isBackoffExpired(before, now) ? undefined : before.delayMs;
  return { delayMs: nextDelayMs(backoff, previousMs), since: now };
}

export function isBackoffExpired({ since }: FailedPodBackoff, now: number): boolean {
  return now - since > 2 * backoff.maxMs || isFromTheFuture(since, now);
}

export interface DaemonPodPlan extends DaemonPodChanges {
  readonly notes: Action[];
  readonly failedOn: string[];
  readonly requeueAfterMs: number | undefined;
}

/**
 * Creates pods on eligible nodes that have none, and deletes misplaced, finished and duplicate pods. A terminating pod
 * blocks its replacement until it is gone, unless the DaemonSet may surge.
 */
export function planDaemonPods(state: DaemonState, failed: ReadonlyMap<string, FailedPodBackoff>): DaemonPodPlan {
  const { verdicts, podsByNode } = state;
  const found = { createOn: [] as string[], remove: [] as Readonly<Pod>[], notes: [] as Action[] };
  const failedOn: string[] = [];
  let requeueAfterMs: number | undefined;
  for (const [name, verdict] of verdicts) {
    const pods = podsByNode.get(name);
    if (pods === undefined) {
      if (verdict === "run") found.createOn.push(name);
      continue;
    }
    const nonTerminating = pods.filter((pod) => pod.metadata?.deletionTimestamp === undefined);
    if (verdict === "leave") {
      found.remove.push(...nonTerminating);
      continue;
    }
    const before = failed.get(name);
    const waitMs = before === undefined || isBackoffExpired(before, state.now)
      ? 0
      : before.since + before.delayMs - state.now;
    const running = nonTerminating.filter(({ status }) => status?.phase !== "Failed" && status?.phase !== "Succeeded");
    for (const pod of nonTerminating) {
      if (pod.status?.phase === "Succeeded") {
        found.remove.push(pod);
        found.notes.push(finishedPodEvent(state, pod, name));
      } else if (pod.status?.phase === "Failed" && waitMs > 0) {
        requeueAfterMs = minDelay(requeueAfterMs, waitMs);
      } else if (pod.status?.phase === "Failed") {
        if (!failedOn.includes(name)) failedOn.push(name);
        found.remove.push(pod);
        found.notes.push(finishedPodEvent(state, pod, name));
      }
    }
    found.remove.push(...surplus(state, running));
    // Upstream surges during a back-off too, and so creates pods without end on a node that rejects them.
    const isBackingOff = waitMs > 0 && nonTerminating.some(({ status }) => status?.phase === "Failed");
    if (running.length === 0 && verdict === "run" && !isBackingOff && allowsSurge(state.daemonSet)) {
      found.createOn.push(name);
    }
  }
  // Delete unscheduled pods whose node is gone. The scheduler cannot bind them, and nothing else removes them.
  for (const [name, pods] of podsByNode) {
    if (verdicts.has(name)) continue;
    found.remove.push(...pods.filter((pod) => !pod.spec?.nodeName && pod.metadata?.deletionTimestamp === undefined));
  }
  found.createOn.sort();
  found.remove.sort(compareByCreation);
  return { ...found, failedOn, requeueAfterMs };
}

/** Returns the redundant pods of one node. @param running the node's pods, the preferred one first */
function surplus(state: DaemonState, running: readonly Readonly<Pod>[]): Readonly<Pod>[] {
  const { daemonSet, now } = state;
  if (running.length <= 1 || !allowsSurge(daemonSet)) return running.slice(1);
  const current = running.find((pod) => isUpdated(pod, state));
  const old = running.find((pod) => !isUpdated(pod, state));
  const others = running.filter((pod) => pod !== current && pod !== old);
  if (current === undefined || old === undefined) return others;
  const isReplaced = !isPodReady(old) || isPodAvailable(current, daemonSet.spec?.minReadySeconds ?? 0, now);
  return isReplaced ? [...others, old] : others;
}

function finishedPodEvent({ daemonSet }: DaemonState, { metadata, status }: Readonly<Pod>, node: string): Action {
  const pod = `${metadata?.namespace ?? ""}/${metadata?.name ?? ""}`;
  const makeEvent = eventsFor(daemonSets, daemonSet);
  const event = status?.phase === "Failed"
    ? makeEvent("Warning", "FailedDaemonPod", `Found failed daemon pod ${pod} on node ${node}, will try to kill it`)
    : makeEvent(
      "Normal",
      "SucceededDaemonPod",
      `Found succeeded daemon pod ${pod} on node ${node}, will try to delete it`,
    );
  return { kind: "announce", event };
}
