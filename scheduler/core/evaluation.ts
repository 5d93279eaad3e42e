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
}
