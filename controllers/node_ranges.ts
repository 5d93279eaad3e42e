import type { Node } from "../api/gen/types.ts";
import { must } from "../base/assert.ts";
import { parseCidr } from "../base/ip.ts";
import { decide } from "./core/action.ts";
import { allocateRanges, rangesOf } from "./core/node_ranges.ts";
import { inBatches } from "./execute.ts";
import type { Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import { onLatest } from "./owned.ts";
import type { Controller } from "./runner.ts";

const onlyKey = "all";

export interface NodeRanges {
  /** IPv4, a /24 or wider. */
  readonly cidr: string;
  /** Nodes with it get their range from somebody else. */
  readonly exceptAnnotation?: string;
}

/** Gives a range of pod addresses to Nodes that come without one. */
export function nodeRangeController({ nodes }: Informers, { cidr, exceptAnnotation = "" }: NodeRanges): Controller {
  const pool = must(parseCidr(cidr), `not a range of addresses: ${cidr}`);
  const waits = (node: Readonly<Node>) =>
    rangesOf(node).length === 0 && node.metadata?.annotations?.[exceptAnnotation] === undefined;
  return {
    name: "node-ipam",
    queueName: "cidrallocator_node",
    serial: true,
    keys: () => [onlyKey],
    subscribe(enqueue) {
      const wake = () => enqueue(onlyKey, limits.gatherMs);
      onLatest(nodes, (node) => waits(node) && wake(), wake);
    },
    async sync(_key, context) {
      const actions = allocateRanges(pool, nodes.list(), nodes.list().filter(waits));
      await inBatches(actions, limits.maxBatch, context.signal, (action) => context.execute(decide([action])));
    },
  };
}
