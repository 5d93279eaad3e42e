import type { Pod } from "../api/gen/types.ts";
import { isPodActive } from "../api/pods.ts";
import { nodes as nodesInfo } from "../api/resources.ts";
import type { Clock } from "../platform/mod.ts";
import type { RestClient } from "../client/mod.ts";
import { garbageCollectPods, isCollected, isOutOfService } from "./core/pod_gc.ts";
import type { Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import { getLiveObject } from "./look_up.ts";
import { onAnyChange, onLatestState } from "./owned.ts";
import type { Controller } from "./runner.ts";

const singletonKey = "all";

/** @param timers `quarantineMs` is how long a node must be missing before its pods are deleted */
export function podGarbageCollector(
  informers: Informers,
  client: RestClient,
  timers: { readonly periodMs: number; readonly quarantineMs: number },
  clock: Clock,
): Controller {
  const { nodes, pods } = informers;
  /** The monotonic time at which each node was first found missing. */
  const missingSince = new Map<string, number>();
  /** As upstream, the checks are a period apart from the first of the term on. One without work is left out. */
  let firstCheckAt: number | undefined;

  function untilNextCheckMs(): number {
    const now = clock.monotonic();
    return timers.periodMs - (now - (firstCheckAt ?? now)) % timers.periodMs;
  }

  /** Returns whether a pod may need collecting. Other pods are skipped. */
  function isCandidate(pod: Readonly<Pod>): boolean {
    const node = pod.spec?.nodeName ?? "";
    return !isCollected(pod) && (!isPodActive(pod) || (node !== "" && nodes.get(node) === undefined));
  }

  async function absentNodes(candidates: readonly Readonly<Pod>[]): Promise<Set<string>> {
    const now = clock.monotonic();
    const referencedNodes = new Set(candidates.map((pod) => pod.spec?.nodeName ?? "").filter((name) => name !== ""));
    for (const name of [...missingSince.keys()]) {
      if (!referencedNodes.has(name) || nodes.get(name) !== undefined) missingSince.delete(name);
    }
    const absent = new Set<string>();
    for (const name of referencedNodes) {
      if (nodes.get(name) !== undefined) continue;
      const since = missingSince.getOrInsert(name, now);
      // A quarantine of whole periods must not last one more because its first check came a little late.
      if (now - since < timers.quarantineMs - limits.podGcLatenessFraction * timers.periodMs) continue;
      // A node whose lookup fails is not known to be gone, and is looked up again in the next period.
      if (await getLiveObject(client, nodesInfo, name).then((node) => node === undefined, () => false)) {
        absent.add(name);
      }
    }
    return absent;
  }

  return {
    name: "podgc",
    workers: 1,
    keys: () => [singletonKey],
    subscribe(enqueue) {
      const enqueueAtNextCheck = () => enqueue(singletonKey, untilNextCheckMs());
      onLatestState(nodes, (node) => isOutOfService(node) && enqueueAtNextCheck(), enqueueAtNextCheck);
      onAnyChange(pods, (pod) => isCandidate(pod) && enqueueAtNextCheck());
    },
    async sync(_key, context) {
      firstCheckAt ??= clock.monotonic();
      const absent = await absentNodes(pods.list().filter(isCandidate));
      const decision = garbageCollectPods({
        nodes: nodes.list(),
        pods: pods.list().filter(isCandidate),
        absentNodes: absent,
        threshold: limits.terminatedPodThreshold,
      }, context.now);
      // The period also bounds the back-off, which one pod that cannot be deleted would raise for all.
      const isDone = missingSince.size === 0 && decision.actions.length === 0;
      await context.execute(isDone ? decision : { ...decision, requeueAfterMs: untilNextCheckMs() });
    },
  };
}
