import type { Pod } from "../api/gen/types.ts";
import { isPodActive } from "../api/pods.ts";
import { nodes as nodesInfo } from "../api/resources.ts";
import type { Clock } from "../platform/mod.ts";
import type { RestClient } from "../client/mod.ts";
import { garbageCollectPods, isOutOfService } from "./core/pod_gc.ts";
import type { Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import { getLiveObject } from "./look_up.ts";
import { onAnyChange } from "./owned.ts";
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

  /** Returns whether a pod may need collecting. Other pods are skipped. */
  function isCandidate(pod: Readonly<Pod>): boolean {
    const node = pod.spec?.nodeName ?? "";
    return !isPodActive(pod) || (node !== "" && nodes.get(node) === undefined);
  }

  async function absentNodes(): Promise<Set<string>> {
    const now = clock.monotonic();
    const referencedNodes = new Set(pods.list().map((pod) => pod.spec?.nodeName ?? "").filter((name) => name !== ""));
    for (const name of [...missingSince.keys()]) {
      if (!referencedNodes.has(name) || nodes.get(name) !== undefined) missingSince.delete(name);
    }
    const absent = new Set<string>();
    for (const name of referencedNodes) {
      if (nodes.get(name) !== undefined) continue;
      const since = missingSince.getOrInsert(name, now);
      if (now - since >= timers.quarantineMs && await getLiveObject(client, nodesInfo, name) === undefined) {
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
      const enqueueAll = () => enqueue(singletonKey, timers.periodMs);
      nodes.subscribe({ deleted: enqueueAll, updated: (_, node) => isOutOfService(node) && enqueueAll() });
      onAnyChange(pods, (pod) => isCandidate(pod) && enqueueAll());
    },
    async sync(_key, context) {
      const decision = garbageCollectPods({
        nodes: nodes.list(),
        pods: pods.list().filter(isCandidate),
        absentNodes: await absentNodes(),
        threshold: limits.terminatedPodThreshold,
      }, context.now);
      await context.execute(missingSince.size === 0 ? decision : { ...decision, requeueAfterMs: timers.periodMs });
    },
  };
}
