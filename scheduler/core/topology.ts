import { must } from "../../base/assert.ts";
import { labelOf, type NodeInfo } from "./node_info.ts";

/** The domains of one node label, numbered in the order of their first nodes. */
export interface Topology {
  /** The domain of each node by its index, or -1 if the node lacks the label. */
  readonly domains: Int32Array;
  /** The nodes of each domain. */
  readonly members: readonly (readonly NodeInfo[])[];
  readonly unlabeled: readonly NodeInfo[];
  /** Flags the indexes of the nodes whose pods are counted. Null stands for all nodes. */
  readonly counted: Uint8Array | null;
  /** The number of domains that have such a node. */
  readonly countedDomains: number;
}

export function topologyOf(nodes: readonly NodeInfo[], key: string): Topology {
  const numbers = new Map<string, number>();
  const members: NodeInfo[][] = [];
  const domains = Int32Array.from(nodes, (node) => {
    const value = labelOf(node.node, key);
    if (value === undefined) return -1;
    const domain = numbers.getOrInsertComputed(value, () => members.push([]) - 1);
    must(members[domain], "every domain has a list").push(node);
    return domain;
  });
  const unlabeled = nodes.filter(({ index }) => domains[index] === -1);
  return { domains, members, unlabeled, counted: null, countedDomains: members.length };
}

/** Returns the same domains, in which only the pods of some nodes are counted. */
export function restrictTopology(
  { domains, members, unlabeled }: Topology,
  includes: (node: NodeInfo) => boolean,
): Topology {
  const counted = new Uint8Array(domains.length);
  let countedDomains = 0;
  for (const nodes of members) {
    const included = nodes.filter(includes);
    for (const { index } of included) counted[index] = 1;
    if (included.length > 0) countedDomains++;
  }
  return { domains, members, unlabeled, counted, countedDomains };
}

/** Counts the domains of the nodes with these indexes. The nodes without the label form one more. */
export function countDomainsOf({ domains, members }: Topology, indexes: Int32Array): number {
  const seen = new Uint8Array(members.length + 1);
  let count = 0;
  for (let i = 0; i < indexes.length; i++) {
    const slot = (domains[indexes[i] ?? 0] ?? -1) + 1;
    count += 1 - (seen[slot] ?? 1);
    seen[slot] = 1;
  }
  return count;
}
