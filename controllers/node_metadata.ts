import { nextTtlSeconds, reconcileNodeMetadata } from "./core/node_metadata.ts";
import type { Informers } from "./informers.ts";
import { controllerFor } from "./object_controller.ts";
import type { Controller } from "./runner.ts";

/** Maintains node TTL annotations. As upstream, a new TTL is applied on each node's next change, not to all at once. */
export function nodeMetadataController({ nodes }: Informers): Controller {
  let count = 0;
  let ttlSeconds = 0;
  const counted = (change: number) => ttlSeconds = nextTtlSeconds(ttlSeconds, count += change);
  return controllerFor(nodes, {
    name: "ttl",
    queueName: "ttlcontroller",
    subscribe: () => nodes.subscribe({ added: () => counted(1), deleted: () => counted(-1) }),
    reconcile: (node, context) => context.execute(reconcileNodeMetadata(node, ttlSeconds)),
  });
}
