import type { NodeInfo } from "./node_info.ts";

/**
 * The results of filtering and scoring for one pod, valid until the evaluator's next call. Indexes are the snapshot's.
 */
export interface Evaluation {
  readonly feasible: number;
  /** The best total score; -1 when no node is feasible. */
  readonly best: number;
  /** How many nodes have it. */
  readonly ties: number;
  /** The weighted scores of a feasible node, by the plugins that had something to say. */
  scoresOf(node: NodeInfo): Readonly<Record<string, number>>;
  /** Index of the `tie`-th of the nodes that have the best score, in order of index. */
  pick(tie: number): number;
  /** A status code, which a `FilterRunner` turns into messages. */
  reason(index: number): number;
  /** Total score; -1 when not feasible. */
  score(index: number): number;
  /** Index of the first node from `from` on whose score is above `bar`; at least the number of nodes if there is none. */
  firstAbove(from: number, bar: number): number;
  /** Whether removing pods from a rejected node could help. Null: its filter must be asked, which is slower. */
  isPreemptible(index: number): boolean | null;
}
