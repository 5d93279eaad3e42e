import { resultWordIndexes, type ScoreEngine, type ScoreRequest, type ScoreWeights } from "../../asm/mod.ts";
import type { Kernel } from "./scalar_kernel.ts";

/** Nodes per block: about √n for a large cluster, which balances rescanning a block against combining all blocks. */
const blockNodes = 64;

interface Block {
  readonly from: number;
  readonly to: number;
  isFiltered: boolean;
  isScored: boolean;
  feasible: number;
  maxTaints: number;
  maxAffinity: number;
  best: number;
  ties: number;
}

/** Caches the kernel's result for each block of nodes, so that similar pods recompute only the changed blocks. */
export class BlockResultCache {
  readonly #kernel: Kernel;
  readonly #result: Int32Array;
  #blocks: Block[] = [];
  #maxTaints = 0;
  #maxAffinity = 0;

  constructor(kernel: Kernel, { result }: ScoreEngine) {
    this.#kernel = kernel;
    this.#result = result;
  }

  /** Discards all cached results. @param isOne use a single block, which is faster if results will not be reused */
  reset(count: number, isOne: boolean): void {
    const size = isOne ? Math.max(count, 1) : blockNodes;
    this.#blocks = [];
    for (let from = 0; from < count; from += size) {
      this.#blocks.push({
        from,
        to: Math.min(count, from + size),
        isFiltered: false,
        isScored: false,
        feasible: 0,
        maxTaints: 0,
        maxAffinity: 0,
        best: -1,
        ties: 0,
      });
    }
  }

  changed(index: number): void {
    const block = this.#blocks[Math.floor(index / blockNodes)];
    if (block !== undefined) block.isFiltered = block.isScored = false;
  }

  filter(slot: number, useExtra: boolean, request: ScoreRequest): void {
    const result = this.#result;
    let feasible = 0, maxTaints = 0, maxAffinity = 0;
    for (const block of this.#blocks) {
      if (!block.isFiltered) {
        this.#kernel.filter(block.to, slot, useExtra, request, block.from);
        block.isFiltered = true;
        block.feasible = result[resultWordIndexes.feasible] ?? 0;
        block.maxTaints = result[resultWordIndexes.maxTaints] ?? 0;
        block.maxAffinity = result[resultWordIndexes.maxAffinity] ?? 0;
      }
      feasible += block.feasible;
      if (block.maxTaints > maxTaints) maxTaints = block.maxTaints;
      if (block.maxAffinity > maxAffinity) maxAffinity = block.maxAffinity;
    }
    result[resultWordIndexes.feasible] = feasible;
    result[resultWordIndexes.maxTaints] = maxTaints;
    result[resultWordIndexes.maxAffinity] = maxAffinity;
  }

  score(slot: number, request: ScoreRequest, weights: ScoreWeights): void {
    const result = this.#result;
    const hasSameScale = this.#maxTaints === result[resultWordIndexes.maxTaints] &&
      this.#maxAffinity === result[resultWordIndexes.maxAffinity];
    this.#maxTaints = result[resultWordIndexes.maxTaints] ?? 0;
    this.#maxAffinity = result[resultWordIndexes.maxAffinity] ?? 0;
    let best = -1, ties = 0;
    for (const block of this.#blocks) {
      if (!block.isScored || !hasSameScale) {
        this.#kernel.score(block.to, slot, request, weights, block.from);
        block.isScored = true;
        block.best = result[resultWordIndexes.best] ?? -1;
        block.ties = result[resultWordIndexes.ties] ?? 0;
      }
      if (block.best > best) {
        best = block.best;
        ties = 0;
      }
      if (block.best === best) ties += block.ties;
    }
    result[resultWordIndexes.best] = best;
    result[resultWordIndexes.ties] = ties;
  }

  pick(best: number, tie: number): number {
    let left = tie;
    for (const block of this.#blocks) {
      if (block.best !== best) continue;
      if (left < block.ties) return this.#kernel.pick(block.to, best, left, block.from);
      left -= block.ties;
    }
    return -1;
  }
}
