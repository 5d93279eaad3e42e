import { keyOf } from "../client/mod.ts";
import { nextTtlSeconds, reconcileNodeMetadata } from "./core/node_metadata.ts";
import type { Informers } from "./informers.ts";
import type { Controller } from "./runner.ts";

/** As upstream, a node gets another TTL with its next change: all nodes are not rewritten at once. */
export function nodeMetadataController({ nodes }: Informers): Controller {
  let count = 0;
  let ttlSeconds = 0;
  const counted = (change: number) => ttlSeconds = nextTtlSeconds(ttlSeconds, count += change);
  return {
    name: "ttl",
    queueName: "ttlcontroller",
    objects: nodes,
    keys: () => nodes.list().map(keyOf),
    subscribe(enqueue) {
      nodes.subscribe({
        added(node) {
          counted(1);
          enqueue(keyOf(node));
        },
        updated: (_, node) => enqueue(keyOf(node)),
        deleted: () => counted(-1),
      });
    },
    async sync(key, context) {
      const node = nodes.get(key);
      if (node !== undefined) await context.execute(reconcileNodeMetadata(node, ttlSeconds));
    },
  };
}
