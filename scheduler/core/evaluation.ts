import type { NodeInfo } from "./node_info.ts";

/** One pod's filter and score results, valid until the evaluator's next call. Indexes are the snapshot's. */
export interface Evaluation {
  readonly feasible: number;
  /** The best total score; -1 when no node is feasible. */
  readonly best: number;
  /** The number of nodes with the best score. */
  readonly ties: number;
  /** Returns a feasible node's weighted scores by plugin, omitting plugins that do not apply. */
  scoresOf(node: NodeInfo): Readonly<Record<string, number>>;
  /** Returns the index of the `tie`-th node among those with the best score. */
  pick(tie: number): number;
  /** A status code, which a `FilterRunner` turns into messages. */
  reason(index: number): number;
  /** Total score; -1 when not feasible. */
  score(index: number): number;
  /** Returns the first index >= `from` whose score exceeds `bar`, or a value >= the node count if there is none. */
  firstAbove(from: number, bar: number): number;
  /** Returns whether preemption could help on a rejected node, or null if only the slower filter can tell. */
  isPreemptible(index: number): boolean | null;
  /** Groups the nodes by status code. Call it only if no node is feasible. */
  groups(): readonly CodeGroup[];
}

/** The nodes that have one status code. */
export interface CodeGroup {
  readonly code: number;
  /** The index of the first such node. */
  readonly first: number;
  size: number;
  /** The number of these nodes on which preemption could help, or null if only the slower filter can tell. */
  preemptible: number | null;
}

/**
 * Groups the first `count` codes, in the order of their first nodes.
 * @param tooSmall 0 for each node that the pod would fit if it were empty and otherwise 1, if that is known
 */
export function groupByCode(codes: Int32Array, count: number, tooSmall: Int32Array | null): CodeGroup[] {
  const groups: (CodeGroup & { preemptible: number })[] = [];
  // An array is several times faster than a Map here. A code is either below 256 or a multiple of it.
  const byKey: (typeof groups[number] | undefined)[] = new Array(512);
  for (let index = 0; index < count; index++) {
    const code = codes[index] ?? 0;
    const key = code < 256 ? code : 255 + (code >> 8);
    let group = byKey[key];
    if (group === undefined) groups.push(group = byKey[key] = { code, first: index, size: 0, preemptible: 0 });
    group.size++;
    if (tooSmall !== null) group.preemptible += 1 - (tooSmall[index] ?? 1);
  }
  return groups.map((group) => tooSmall !== null && group.code >= 256 ? group : { ...group, preemptible: null });
}
