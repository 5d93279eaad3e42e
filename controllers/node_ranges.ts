import type { Node } from "../api/gen/types.ts";
import { must } from "../base/assert.ts";
import { parseCidr } from "../base/ip.ts";
import { independent, makeDecision } from "./core/action.ts";
import { allocatePodCidrs, podCidrsOf } from "./core/node_ranges.ts";
import type { Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import { onLatestState } from "./owned.ts";
import type { Controller } from "./runner.ts";

const singletonKey = "all";

export interface NodeCidrConfig {
  /** The IPv4 pool, a /24 or larger. */
  readonly cidr: string;
  /** Nodes with this annotation get their pod CIDR from another allocator. */
  readonly exceptAnnotation?: string;
}

export function nodeCidrController({ nodes }: Informers, { cidr, exceptAnnotation = "" }: NodeCidrConfig): Controller {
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
      onLatestState(nodes, (node) => needsCidr(node) && enqueueAll(), enqueueAll);
    },
    async sync(_key, context) {
      const actions = allocatePodCidrs(pool, nodes.list(), nodes.list().filter(needsCidr));
      await context.execute(makeDecision(actions.flatMap((action, i) => independent(`${i}`, [action]))));
    },
  };
}
