import type { Node, Pod } from "../api/gen/types.ts";
import { equalJson } from "../api/json_value.ts";
import { keyOf } from "../client/mod.ts";
import type { Clock } from "../platform/mod.ts";
import { noExecuteTaints, reconcileTaintEviction } from "./core/taint_eviction.ts";
import { index, type Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import type { Controller } from "./runner.ts";

/**
 * Evicts pods from nodes with NoExecute taints. Its keys are pods, so each has a deadline and a back-off of its own. A new
 * leader starts every toleration again, as upstream's does.
 */
export function taintEvictionController({ nodes, pods }: Informers, podEvictionMs: number, clock: Clock): Controller {
  /** The monotonic time at which each pod has to leave. */
  const deadlines = new Map<string, { readonly uid: string | undefined; readonly dueAt: number }>();
  const nodeOf = (pod: Readonly<Pod>) => nodes.get(pod.spec?.nodeName ?? "");
  const isOnTaintedNode = (pod: Readonly<Pod>) => noExecuteTaints(nodeOf(pod)).length > 0;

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
        // A node that returns without its taints cancels the deadlines that outlived it.
        added: (node) => (deadlines.size > 0 || noExecuteTaints(node).length > 0) && enqueuePodsOn(node),
        updated: (old, node) => !equalJson(noExecuteTaints(old), noExecuteTaints(node)) && enqueuePodsOn(node),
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
      const decision = reconcileTaintEviction({ pod, node: nodeOf(pod), remainingMs, podEvictionMs }, context.now);
      if (decision.remainingMs === undefined) deadlines.delete(key);
      else deadlines.set(key, { uid, dueAt: now + decision.remainingMs });
      await context.execute(decision);
    },
  };
}
