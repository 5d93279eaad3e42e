/** Loads score.wasm and wraps it in a typed API. Columns live in WebAssembly memory, so calls pass only scalars. */
import { nodeColumnCount, resultWordCount, signatureCacheColumnCount } from "./layout.ts";
import scoreModule from "./score_module.js";

export * from "./layout.ts";

/** The functions of asm/assembly/score.ts; all addresses in bytes. */
interface ScoreExports {
  readonly memory: WebAssembly.Memory;
  derive(base: number, capacity: number, index: number): void;
  filter(
    base: number,
    capacity: number,
    count: number,
    slot: number,
    extra: number,
    reasons: number,
    result: number,
    cpu: number,
    memory: number,
    ephemeral: number,
    anyRequest: number,
  ): void;
  score(
    base: number,
    capacity: number,
    count: number,
    slot: number,
    reasons: number,
    scores: number,
    result: number,
    nonZeroCpu: number,
    nonZeroMemory: number,
    cpu: number,
    memory: number,
    fitWeight: number,
    balanceWeight: number,
    taintsWeight: number,
    affinityWeight: number,
  ): void;
  pick(scores: number, count: number, best: number, tie: number): number;
  firstAbove(scores: number, count: number, from: number, bar: number): number;
}

/** A pod's requests, in millicores and bytes. `nonZero*` includes defaults for containers that request nothing. */
export interface ScoreRequest {
  readonly cpu: number;
  readonly memory: number;
  readonly ephemeral: number;
  /** Whether the pod requests any resource, including extended ones. */
  readonly any: boolean;
  readonly nonZeroCpu: number;
  readonly nonZeroMemory: number;
}

/** The weight of each score plugin. 0 disables it. */
export interface ScoreWeights {
  /** NodeResourcesFit. */
  readonly fit: number;
  /** NodeResourcesBalancedAllocation. */
  readonly balance: number;
  /** TaintToleration, from the slot's column. */
  readonly taints: number;
  /** NodeAffinity, from the slot's column. */
  readonly affinity: number;
}

/** The WebAssembly filter and score kernel, with columns for `capacity` nodes (a multiple of four). */
export interface ScoreEngine {
  readonly capacity: number;
  readonly slots: number;
  /** The columns, in the order of {@linkcode nodeColumns}. */
  readonly columns: readonly Float64Array[];
  /** One slot's three columns. */
  slot(index: number): { readonly code: Int32Array; readonly taints: Int32Array; readonly affinity: Int32Array };
  /** Additional reason bits per node, for insufficient extended resources. */
  readonly extra: Int32Array;
  readonly reasons: Int32Array;
  readonly scores: Int32Array;
  /** The output of `filter` and `score`, indexed by {@linkcode resultWordIndexes}. */
  readonly result: Int32Array;
  /** Must be called after a node's columns have changed. */
  derive(index: number): void;
  /** `filter`, `score` and `pick` process the nodes in [from, count). `from` must be a multiple of four. */
  filter(count: number, slot: number, useExtra: boolean, request: ScoreRequest, from?: number): void;
  score(count: number, slot: number, request: ScoreRequest, weights: ScoreWeights, from?: number): void;
  /** Index of the `tie`-th node with the best score. */
  pick(count: number, best: number, tie: number, from?: number): number;
  /** Returns the first index from `from` on that scores above `bar`, or at least `count` if none does. */
  firstAbove(count: number, from: number, bar: number): number;
}

function memoryLayout(capacity: number, slots: number): {
  base: number;
  slot: number;
  extra: number;
  reasons: number;
  scores: number;
  result: number;
  bytes: number;
} {
  // The first kilobyte stays free: the compiler may keep constants there.
  const base = 1024;
  const slot = base + nodeColumnCount * capacity * 8;
  const extra = slot + slots * signatureCacheColumnCount * capacity * 4;
  const reasons = extra + capacity * 4;
  const scores = reasons + capacity * 4;
  const result = scores + capacity * 4;
  return { base, slot, extra, reasons, scores, result, bytes: result + resultWordCount * 4 };
}

/** Creates an engine with zeroed memory for at least `capacity` nodes. To grow it, create another and refill it. */
export function createScoreEngine(capacity: number, slots: number): ScoreEngine {
  // Use an odd number of cache lines. With a power of two, all columns of a node would map to the same cache set.
  const rounded = Math.ceil(capacity / 16) * 16 + 8;
  const at = memoryLayout(rounded, slots);
  const instance = new WebAssembly.Instance(scoreModule);
  // The cast is safe because score_test.ts calls every export.
  const wasm = instance.exports as unknown as ScoreExports;
  const missing = at.bytes - wasm.memory.buffer.byteLength;
  if (missing > 0) wasm.memory.grow(Math.ceil(missing / 65536));
  const buffer = wasm.memory.buffer;
  const ints = (offset: number, length = rounded) => new Int32Array(buffer, offset, length);
  const slotBytes = signatureCacheColumnCount * rounded * 4;
  const slotViews = Array.from({ length: slots }, (_, index) => {
    const start = at.slot + index * slotBytes;
    return { code: ints(start), taints: ints(start + rounded * 4), affinity: ints(start + rounded * 8) };
  });
  return {
    capacity: rounded,
    slots,
    columns: Array.from(
      { length: nodeColumnCount },
      (_, index) => new Float64Array(buffer, at.base + index * rounded * 8, rounded),
    ),
    slot(index) {
      const views = slotViews[index];
      if (views === undefined) throw new RangeError(`No slot ${index}: there are ${slots}`);
      return views;
    },
    extra: ints(at.extra),
    reasons: ints(at.reasons),
    scores: ints(at.scores),
    result: ints(at.result, resultWordCount),
    derive: (index) => wasm.derive(at.base, rounded, index),
    filter(count, slot, useExtra, request, from = 0) {
      wasm.filter(
        at.base + from * 8,
        rounded,
        count - from,
        at.slot + slot * slotBytes + from * 4,
        useExtra ? at.extra + from * 4 : 0,
        at.reasons + from * 4,
        at.result,
        request.cpu,
        request.memory,
        request.ephemeral,
        request.any ? 1 : 0,
      );
    },
    score(count, slot, request, weights, from = 0) {
      wasm.score(
        at.base + from * 8,
        rounded,
        count - from,
        at.slot + slot * slotBytes + from * 4,
        at.reasons + from * 4,
        at.scores + from * 4,
        at.result,
        request.nonZeroCpu,
        request.nonZeroMemory,
        request.cpu,
        request.memory,
        weights.fit,
        request.cpu !== 0 || request.memory !== 0 ? weights.balance : 0,
        weights.taints,
        weights.affinity,
      );
    },
    pick(count, best, tie, from = 0) {
      const found = wasm.pick(at.scores + from * 4, count - from, best, tie);
      return found < 0 ? found : from + found;
    },
    firstAbove: (count, from, bar) => wasm.firstAbove(at.scores, count, from, bar),
  };
}
