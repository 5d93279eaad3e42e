import type { Node, Pod } from "../api/gen/types.ts";
import { equalJson } from "../api/json_value.ts";
import { nodes as nodesInfo } from "../api/resources.ts";
import { keyOf, type RestClient } from "../client/mod.ts";
import type { Clock } from "../platform/mod.ts";
import { makeDecision } from "./core/action.ts";
import { isNodeReady } from "./core/node_lifecycle.ts";
import { evictingTaints, isNodeMonitorTaint, noExecuteTaints, reconcileTaintEviction } from "./core/taint_eviction.ts";
import { index, type Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import { getLiveObject } from "./look_up.ts";
import type { Controller } from "./runner.ts";

/**
 * Evicts pods from nodes with NoExecute taints. Its keys are pods, so each has a deadline and a back-off of its own. A new
 * leader starts every toleration again, as upstream's does.
 */
export function taintEvictionController(
  { nodes, pods }: Informers,
  client: RestClient,
  { podEvictionMs, periodMs }: {
    readonly podEvictionMs: number;
    /** The period of the node monitor, which removes the taint of a node that has returned. */
    readonly periodMs: number;
  },
  clock: Clock,
): Controller {
  /** The monotonic time at which each pod has to leave. */
  const deadlines = new Map<string, { readonly uid: string | undefined; readonly dueAt: number }>();
  const nodeOf = (pod: Readonly<Pod>) => nodes.get(pod.spec?.nodeName ?? "");
  const isOnTaintedNode = (pod: Readonly<Pod>) => noExecuteTaints(nodeOf(pod)).length > 0;
  /** The reads that are under way, which the pods of a node share. */
  const nodeReads = new Map<string, Promise<Node | undefined>>();

  /**
   * Returns whether a node that the node monitor has tainted as lost is back. The monitor may have had no chance to
   * remove the taint, or its request hangs, or the cache has not seen the removal. A user's taint evicts from the cache,
   * as every taint does upstream.
   */
  async function hasReturned(pod: Readonly<Pod>, node: Readonly<Node> | undefined): Promise<boolean> {
    if (node === undefined || !evictingTaints(pod, node).every(isNodeMonitorTaint)) return false;
    const live = await nodeReads.getOrInsertComputed(
      keyOf(node),
      (name) => getLiveObject<Node>(client, nodesInfo, name).finally(() => nodeReads.delete(name)),
    );
    return live !== undefined && (isNodeReady(live) || evictingTaints(pod, live).length === 0);
  }

  return {
    name: "taint-eviction-controller",
    queueName: "noexec_taint_pod",
    workers: limits.workloadWorkers,
    objects: pods,
    keys: () => pods.list().filter(isOnTaintedNode).map(keyOf),
    subscribe(enqueue) {
      const enqueuePodsOn = (node: Readonly<Node>) =>
        pods.byIndex(index.node, keyOf(node)).forEach((pod) => enqueue(keyOf(pod)));
      nodes.subscribe({
        added(node) {
          // A node that returns without its taints cancels the deadlines that outlived it.
          if (deadlines.size > 0 || noExecuteTaints(node).length > 0) enqueuePodsOn(node);
        },
        updated(old, node) {
          if (!equalJson(noExecuteTaints(old), noExecuteTaints(node))) enqueuePodsOn(node);
        },
      });
      const placementOf = ({ metadata, spec }: Readonly<Pod>) => [metadata?.uid, spec?.nodeName, spec?.tolerations];
      pods.subscribe({
        added: (pod) => isOnTaintedNode(pod) && enqueue(keyOf(pod)),
        updated: (old, pod) =>
          isOnTaintedNode(pod) && !equalJson(placementOf(old), placementOf(pod)) && enqueue(keyOf(pod)),
        deleted: (pod) => void deadlines.delete(keyOf(pod)),
      });
    },
    async sync(key, context) {
      const pod = pods.get(key);
      if (pod === undefined) return;
      const uid = pod.metadata?.uid;
      const known = deadlines.get(key);
      const now = clock.monotonic();
      const remainingMs = known !== undefined && known.uid === uid ? known.dueAt - now : undefined;
      const node = nodeOf(pod);
      const decision = reconcileTaintEviction({ pod, node, remainingMs, podEvictionMs }, context.now);
      if (decision.remainingMs !== undefined && decision.remainingMs <= 0 && await hasReturned(pod, node)) {
        deadlines.set(key, { uid, dueAt: clock.monotonic() + periodMs });
        return await context.execute(makeDecision([], periodMs));
      }
      if (decision.remainingMs === undefined) deadlines.delete(key);
      else deadlines.set(key, { uid, dueAt: now + decision.remainingMs });
      await context.execute(decision);
    },
  };
}
