import type { Pod } from "../../api/gen/types.ts";
import { isPodAvailable, isPodReady } from "../../api/pods.ts";
import { daemonSets } from "../../api/resources.ts";
import { nextDelayMs } from "../../base/backoff.ts";
import { type Action, byCreation, eventsFor, sooner } from "./action.ts";
import { isUpdated } from "./daemon_pods.ts";
import { allowsSurge, type Changes, type DaemonState } from "./daemon_rolling.ts";
import { isFromTheFuture } from "../../api/time.ts";

/** The back-off of a node on which a daemon has failed: how long the next failed pod stays, and from when. */
export interface FailedPod {
  readonly delayMs: number;
  /** ms since the epoch */
  readonly since: number;
}

/** The first failed pod goes at once, later ones after 1 s, 2 s, 4 s, up to 15 min (upstream's). */
const backoff = { initialMs: 1_000, maxMs: 15 * 60_000 };

/** Returns the back-off after a failed pod is deleted. A node without failures for long begins anew. */
export function failedAgain(before: FailedPod | undefined, now: number): FailedPod {
  const previousMs = before === undefined || isForgotten(before, now) ? undefined : before.delayMs;
  return { delayMs: nextDelayMs(backoff, previousMs), since: now };
}

export function isForgotten({ since }: FailedPod, now: number): boolean {
  return now - since > 2 * backoff.maxMs || isFromTheFuture(since, now);
}

export interface Managed extends Changes {
  readonly notes: Action[];
  readonly failedOn: string[];
  readonly requeueAfterMs: number | undefined;
}

/**
 * A pod for each node that should have one and has none, and no pod for others; finished pods go, so that their nodes
 * get new ones, and so does all but one of several on a node. A pod in deletion counts until it is gone.
 */
export function manage(state: DaemonState, failed: ReadonlyMap<string, FailedPod>): Managed {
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
    const staying = pods.filter((pod) => pod.metadata?.deletionTimestamp === undefined);
    if (verdict === "leave") {
      found.remove.push(...staying);
      continue;
    }
    const before = failed.get(name);
    const waitMs = before === undefined || isForgotten(before, state.now)
      ? 0
      : before.since + before.delayMs - state.now;
    const running = staying.filter(({ status }) => status?.phase !== "Failed" && status?.phase !== "Succeeded");
    for (const pod of staying) {
      if (pod.status?.phase === "Succeeded") {
        found.remove.push(pod);
        found.notes.push(finished(state, pod, name));
      } else if (pod.status?.phase === "Failed" && waitMs > 0) {
        requeueAfterMs = sooner(requeueAfterMs, waitMs);
      } else if (pod.status?.phase === "Failed") {
        if (!failedOn.includes(name)) failedOn.push(name);
        found.remove.push(pod);
        found.notes.push(finished(state, pod, name));
      }
    }
    found.remove.push(...surplus(state, running));
  }
  // The scheduler cannot bind these, and nobody else deletes them.
  for (const [name, pods] of podsByNode) {
    if (verdicts.has(name)) continue;
    found.remove.push(...pods.filter((pod) => !pod.spec?.nodeName && pod.metadata?.deletionTimestamp === undefined));
  }
  found.createOn.sort();
  found.remove.sort(byCreation);
  return { ...found, failedOn, requeueAfterMs };
}

/** @param running pods of one node, the one that counts first */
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

function finished({ daemonSet }: DaemonState, { metadata, status }: Readonly<Pod>, node: string): Action {
  const pod = `${metadata?.namespace ?? ""}/${metadata?.name ?? ""}`;
  const announce = eventsFor(daemonSets, daemonSet);
  const event = status?.phase === "Failed"
    ? announce("Warning", "FailedDaemonPod", `Found failed daemon pod ${pod} on node ${node}, will try to kill it`)
    : announce(
      "Normal",
      "SucceededDaemonPod",
      `Found succeeded daemon pod ${pod} on node ${node}, will try to delete it`,
    );
  return { kind: "announce", event };
}
