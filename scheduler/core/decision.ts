import type { Evaluation } from "./evaluation.ts";
import type { FilterRunner } from "./filter_runner.ts";
import type { Snapshot } from "./snapshot.ts";

export type NodeVerdict =
  | { readonly node: string; readonly total: number; readonly scores: Readonly<Record<string, number>> }
  | { readonly node: string; readonly reasons: readonly string[] };

/** A scheduling decision and its reasons, with enough data to reproduce it from the same snapshot. */
export interface DecisionRecord {
  /** The scheduling cycle's number, starting at 1. */
  readonly cycle: number;
  readonly pod: string;
  readonly uid: string;
  /** Wall clock, milliseconds. */
  readonly at: number;
  readonly attempt: number;
  readonly snapshotVersion: number;
  /** The scheduler's seed. `tie` is the index that it chose among the best-scoring nodes. */
  readonly seed: number;
  readonly tie: number | null;
  readonly ties: number;
  readonly evaluated: number;
  readonly feasible: number;
  /** The chosen node, or null if none fit. */
  readonly node: string | null;
  readonly message: string;
  /** On success, the chosen node and then the next best. On failure, rejected nodes sorted by name. */
  readonly nodes: readonly NodeVerdict[];
}

/** Returns up to `count` of the best nodes with their per-plugin scores, the chosen one first. */
export function bestNodes(
  snapshot: Snapshot,
  evaluation: Evaluation,
  chosen: number,
  count: number,
): NodeVerdict[] {
  if (count === 0) return [];
  const best: { index: number; total: number }[] = [];
  const others = count - 1;
  const { length } = snapshot.nodes;
  // A node must beat this score to be listed. If many tie for the best score, the first few end the search.
  let minScore = others > 0 ? -1 : evaluation.best;
  for (let index = 0; minScore < evaluation.best; index++) {
    index = evaluation.firstAbove(index, minScore);
    if (index >= length) break;
    if (index === chosen) continue;
    const total = evaluation.score(index);
    best.splice(best.findLastIndex((other) => other.total >= total) + 1, 0, { index, total });
    if (best.length > others) best.pop();
    minScore = best[others - 1]?.total ?? -1;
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

/** Returns the rejection reasons of the first `count` nodes in a sorted snapshot, for an unschedulable pod. */
export function rejectedNodes(filterRunner: FilterRunner, evaluation: Evaluation, count: number): NodeVerdict[] {
  const first = filterRunner.snapshot.nodes.slice(0, count);
  return first.map((node) => ({ node: node.name, reasons: filterRunner.texts(evaluation.reason(node.index), node) }));
}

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
