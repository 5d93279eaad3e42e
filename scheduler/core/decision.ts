import type { Evaluation } from "./evaluation.ts";
import type { FilterRunner } from "./filter_runner.ts";
import type { Snapshot } from "./snapshot.ts";

/** One node in a decision's record. */
export type NodeVerdict =
  | { readonly node: string; readonly total: number; readonly scores: Readonly<Record<string, number>> }
  | { readonly node: string; readonly reasons: readonly string[] };

/** The decision on a pod and its reasons. It is enough to decide again from the same snapshot. */
export interface DecisionRecord {
  /** Counts the scheduler's cycles from 1. */
  readonly cycle: number;
  readonly pod: string;
  readonly uid: string;
  /** Wall clock, milliseconds. */
  readonly at: number;
  readonly attempt: number;
  readonly snapshotVersion: number;
  /** The scheduler's seed, and which of the best nodes its generator chose. */
  readonly seed: number;
  readonly tie: number | null;
  readonly ties: number;
  readonly evaluated: number;
  readonly feasible: number;
  /** Null: none fitted. */
  readonly node: string | null;
  readonly message: string;
  /** The best nodes of a success, best first, the chosen one first of all; of a failure, nodes in order of name. */
  readonly nodes: readonly NodeVerdict[];
}

/** The best nodes with their scores by plugin, the chosen one first. @param count at most so many */
export function bestNodes(
  snapshot: Snapshot,
  evaluation: Evaluation,
  chosen: number,
  count: number,
): NodeVerdict[] {
  const best: { index: number; total: number }[] = [];
  const others = count - 1;
  const { length } = snapshot.nodes;
  // A node must beat this score to be listed. If many tie for the best score, the first few end the search.
  let bar = others > 0 ? -1 : evaluation.best;
  for (let index = 0; bar < evaluation.best; index++) {
    index = evaluation.firstAbove(index, bar);
    if (index >= length) break;
    if (index === chosen) continue;
    const total = evaluation.score(index);
    best.splice(best.findLastIndex((other) => other.total >= total) + 1, 0, { index, total });
    if (best.length > others) best.pop();
    bar = best[others - 1]?.total ?? -1;
  }
  best.unshift({ index: chosen, total: evaluation.score(chosen) });
  const verdicts: NodeVerdict[] = [];
  for (const { index, total } of best) {
    const node = snapshot.nodes[index];
    if (node !== undefined) {
      verdicts.push({ node: node.name, total, scores: evaluation.scoresOf(node) });
    }
  }
  return verdicts;
}

/** Why the first nodes were rejected, for a pod that fits nowhere in a sorted snapshot. @param count at most so many */
export function rejectedNodes(filterRunner: FilterRunner, evaluation: Evaluation, count: number): NodeVerdict[] {
  const first = filterRunner.snapshot.nodes.slice(0, count);
  return first.map((node) => ({ node: node.name, reasons: filterRunner.texts(evaluation.reason(node.index), node) }));
}

/** The last decisions, in a ring. */
export class DecisionLog {
  readonly #ring: DecisionRecord[] = [];
  readonly #size: number;
  #next = 0;

  constructor(size: number) {
    this.#size = size;
  }

  add(record: DecisionRecord): void {
    this.#ring[this.#next] = record;
    this.#next = (this.#next + 1) % this.#size;
  }

  /** Newest first. @param pod `namespace/name` or a uid; all when absent */
  list(pod?: string): DecisionRecord[] {
    const found = this.#ring.filter((record) => pod === undefined || record.pod === pod || record.uid === pod);
    return found.sort((a, b) => b.cycle - a.cycle);
  }
}
