/** Replays a log's bindings and ends in their order, to find the nodes that were given more than they have. */
import type { Pod } from "../../../api/gen/types.ts";
import { allocatableOf } from "../../../scheduler/core/node_info.ts";
import { requestOf } from "../../../scheduler/core/requests.ts";
import { amountsOf } from "../input/resource_amounts.ts";
import type { PodLog } from "../pod_log.ts";

/** Returns a sentence for the first pod that overfilled each node. */
export function overfullNodes(log: PodLog): string[] {
  const freeByNode = new Map(
    log.nodeObjects.entries().map(([name, node]) => {
      const allocatable = allocatableOf({
        status: { allocatable: node.status?.allocatable ?? node.status?.capacity ?? {} },
      });
      return [name, new Map(amountsOf(allocatable)).set("pods", allocatable.pods)];
    }),
  );
  const requests = new Map<Readonly<Pod>, (readonly [string, number])[]>();
  const requestsOf = (pod: Readonly<Pod>) => [...amountsOf(requestOf(pod)), ["pods", 1] as const];
  const found = new Map<string, string>();
  log.replay((row, isBinding) => {
    const node = log.nodes[row] ?? "";
    const free = freeByNode.get(node);
    const pod = log.templates[row];
    // A node that the run did not create has no known size.
    if (free === undefined || pod === undefined) return;
    for (const [resource, amount] of requests.getOrInsertComputed(pod, requestsOf)) {
      const left = (free.get(resource) ?? 0) + (isBinding ? -amount : amount);
      free.set(resource, left);
      // A pod that came with its node's name was no decision of the scheduler.
      if (left >= 0 || !isBinding || pod.spec?.nodeName) continue;
      found.getOrInsert(node, `${node} has too little ${resource} for ${log.names[row]}`);
    }
  });
  return [...found.values()];
}
