import type { Node } from "../api/gen/types.ts";
import { must } from "../base/assert.ts";
import { parseCidr } from "../base/ip.ts";
import { decide } from "./core/action.ts";
import { allocateRanges, podCidrsOf } from "./core/node_ranges.ts";
import { inBatches } from "./execute.ts";
import type { Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import { onLatest } from "./owned.ts";
import type { Controller } from "./runner.ts";

const singletonKey = "all";

export interface NodeRanges {
  /** The IPv4 pool, a /24 or larger. */
  readonly cidr: string;
  /** Nodes with this annotation get their pod CIDR from another allocator. */
  readonly exceptAnnotation?: string;
}

export function nodeRangeController({ nodes }: Informers, { cidr, exceptAnnotation = "" }: NodeRanges): Controller {
  const pool = must(parseCidr(cidr), `not a range of addresses: ${cidr}`);
  const needsCidr = (node: Readonly<Node>) =>
    podCidrsOf(node).length === 0 && node.metadata?.annotations?.[exceptAnnotation] === undefined;
  return {
    name: "node-ipam",
    queueName: "cidrallocator_node",
    serial: true,
    keys: () => [singletonKey],
    subscribe(enqueue) {
      const enqueueAll = () => enqueue(singletonKey, limits.batchDelayMs);
      onLatest(nodes, (node) => needsCidr(node) && enqueueAll(), enqueueAll);
    },
    async sync(_key, context) {
      const actions = allocateRanges(pool, nodes.list(), nodes.list().filter(needsCidr));
      await inBatches(actions, limits.maxBatch, context.signal, (action) => context.execute(decide([action])));
    },
  };
}
