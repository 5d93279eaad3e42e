import { keyOf } from "../../client/mod.ts";
import { makeDecision } from "../core/action.ts";
import { isNodeReady } from "../core/node_lifecycle.ts";
import * as limits from "../limits.ts";
import { onAnyChange } from "../owned.ts";
import type { Controller } from "../runner.ts";
import { deleteOrphanedNode, initializeNode } from "./core/instance.ts";
import type { CloudInformers } from "./informers.ts";
import type { CloudProvider } from "./provider.ts";

/** Initializes Nodes from instance metadata and deletes those whose instance is gone. Other Nodes are ignored. */
export function cloudNodeController({ nodes }: CloudInformers, provider: CloudProvider): Controller {
  return {
    name: "cloud-node",
    workers: limits.workloadWorkers,
    objects: nodes,
    keys: () => nodes.list().map(keyOf),
    subscribe: (enqueue) => onAnyChange(nodes, (node) => enqueue(keyOf(node))),
    async sync(key, context) {
      const node = nodes.get(key);
      if (node === undefined) return;
      const instance = await provider.instance(key);
      if (instance !== undefined) {
        // Poll an unready node, because no event signals that its machine was deleted.
        const requeueAfterMs = isNodeReady(node) ? undefined : limits.instancePollMs;
        await context.execute(makeDecision(initializeNode(node, instance), requeueAfterMs));
      } else if (!isNodeReady(node) && node.spec?.providerID?.startsWith(`${provider.name}://`)) {
        await context.execute(makeDecision(deleteOrphanedNode(node)));
      }
    },
  };
}
