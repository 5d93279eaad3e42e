/** Loads the WebAssembly kernel and wraps it in a typed API. Columns live in WebAssembly memory, so calls pass only scalars. */
import {
  nodeColumnCount,
  resultWordCount,
  scoredColumnCount,
  scoredColumns,
  signatureCacheColumnCount,
  termTableLength,
  termWeightShift,
} from "./layout.ts";
import { scoreWasmBase64 } from "./gen/score.ts";

export * from "./layout.ts";

/** Each engine has an instance of its own, because two schedulers in one process must not share a memory. */
const scoreModule = new WebAssembly.Module(Uint8Array.fromBase64(scoreWasmBase64));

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
    doublesBalance: number,
    sums: number,
    rounding: number,
  ): void;
  flagShort(amounts: number, count: number, flags: number, wanted: number, bit: number, keeps: number): void;
  deriveScored(base: number, capacity: number, index: number, roundsUp: number): void;
  addScored(
    base: number,
    capacity: number,
    count: number,
    sums: number,
    wanted: number,
    table: number,
    step: number,
    roundsUp: number,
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

/** A scoring strategy of NodeResourcesFit: the weighted mean of each resource's score. */
export interface KernelStrategy {
  /** Each resource's weight. They are positive integers whose sum is at most `maxStrategyWeight`. */
  readonly weights: readonly number[];
  /** Whether `scores` is indexed by the percentage that is used with the pod or that is left free, rounded down. */
  readonly percentage: "used" | "free";
  /** The score from 0 to 100 for each percentage. Null leaves the resource out of the mean. */
  readonly scores: readonly (number | null)[];
  /** Whether the mean is rounded to the nearest integer rather than down. */
  readonly isRounded: boolean;
}

export interface EngineOptions {
  /** Replaces the default, LeastAllocated of cpu and memory. */
  readonly strategy?: KernelStrategy | undefined;
  /** Scores the balance as versions before 1.36 do. Every node's `balance` must be `absoluteBalanceBaseline`. */
  readonly isBalanceAbsolute?: boolean | undefined;
  /** The number of columns after those of {@linkcode nodeColumns}, for the amounts of extended resources. */
  readonly spareColumns?: number;
}

/** The WebAssembly filter and score kernel, with columns for `capacity` nodes (a multiple of four). */
export interface ScoreEngine {
  readonly capacity: number;
  readonly slots: number;
  readonly options: EngineOptions;
  /** The columns, in the order of {@linkcode nodeColumns}, and then the spare ones. */
  readonly columns: readonly Float64Array[];
  /** One slot's three columns. */
  slot(index: number): { readonly code: Int32Array; readonly taints: Int32Array; readonly affinity: Int32Array };
  /** Additional reason bits per node, for insufficient extended resources. */
  readonly extra: Int32Array;
  readonly reasons: Int32Array;
  readonly scores: Int32Array;
  /** The output of `filter` and `score`, indexed by {@linkcode resultWordIndexes}. */
  readonly result: Int32Array;
  /** The input columns of each of the strategy's resources. */
  readonly scored: readonly { readonly allocatable: Float64Array; readonly used: Float64Array }[];
  /** The pod's request for each of the strategy's resources, which `score` reads. -1 leaves the resource out. */
  readonly wanted: Float64Array;
  /** Sets `bit` in `extra` where a column's amount is less than `wanted`. @param isFirst clears the other bits */
  flagShort(count: number, column: number, wanted: number, bit: number, isFirst: boolean): void;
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

function memoryLayout(capacity: number, slots: number, columns: number, resources: number) {
  // The first kilobyte stays free: the compiler may keep constants there.
  const base = 1024;
  const scored = base + columns * capacity * 8;
  const slot = scored + resources * scoredColumnCount * capacity * 8;
  const extra = slot + slots * signatureCacheColumnCount * capacity * 4;
  const reasons = extra + capacity * 4;
  const scores = reasons + capacity * 4;
  const sums = scores + capacity * 4;
  const tables = sums + capacity * 4;
  const result = tables + resources * termTableLength * 4;
  return { base, scored, slot, extra, reasons, scores, sums, tables, result, bytes: result + resultWordCount * 4 };
}

/** Returns a resource's terms by free percentage, and their difference if it is constant and fits 16 bits, or else 0. */
function termsOf({ percentage, scores }: KernelStrategy, weight: number): { terms: number[]; step: number } {
  const terms = (percentage === "free" ? scores : scores.toReversed())
    .map((score) => score === null ? 0 : (weight << termWeightShift) + weight * score);
  const [first = 0, second = 0] = terms;
  const step = second - first;
  return { terms, step: Math.abs(step) < 2 ** 15 && terms.every((term, i) => term === first + i * step) ? step : 0 };
}

/** Creates an engine with zeroed memory for at least `capacity` nodes. To grow it, create another and refill it. */
export function createScoreEngine(capacity: number, slots: number, options: EngineOptions = {}): ScoreEngine {
  const { strategy, isBalanceAbsolute = false, spareColumns = 0 } = options;
  // Use an odd number of cache lines. With a power of two, all columns of a node would map to the same cache set.
  const rounded = Math.ceil(capacity / 16) * 16 + 8;
  const at = memoryLayout(rounded, slots, nodeColumnCount + spareColumns, strategy?.weights.length ?? 0);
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
  const floats = (base: number, column: number) => new Float64Array(buffer, base + column * rounded * 8, rounded);
  const resources = strategy?.weights.map((weight, index) => {
    const { terms, step } = termsOf(strategy, weight);
    const table = at.tables + index * termTableLength * 4;
    ints(table, termTableLength).set(terms);
    return { index, base: at.scored + index * scoredColumnCount * rounded * 8, table, step };
  }) ?? [];
  const wanted = new Float64Array(resources.length);
  const roundsUp = strategy?.percentage === "used" ? 1 : 0;
  return {
    capacity: rounded,
    slots,
    options,
    scored: resources.map(({ base }) => ({
      allocatable: floats(base, scoredColumns.allocatable),
      used: floats(base, scoredColumns.used),
    })),
    wanted,
    columns: Array.from({ length: nodeColumnCount + spareColumns }, (_, index) => floats(at.base, index)),
    slot(index) {
      const views = slotViews[index];
      if (views === undefined) throw new RangeError(`No slot ${index}: there are ${slots}`);
      return views;
    },
    extra: ints(at.extra),
    reasons: ints(at.reasons),
    scores: ints(at.scores),
    result: ints(at.result, resultWordCount),
    derive(index) {
      wasm.derive(at.base, rounded, index);
      for (const { base } of resources) wasm.deriveScored(base, rounded, index, roundsUp);
    },
    flagShort: (count, column, amount, bit, isFirst) =>
      wasm.flagShort(at.base + column * rounded * 8, count, at.extra, amount, bit, isFirst ? 0 : 1),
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
      const sums = at.sums + from * 4;
      for (const { index, base, table, step } of resources) {
        const amount = wanted[index] ?? -1;
        if (amount >= 0) wasm.addScored(base + from * 8, rounded, count - from, sums, amount, table, step, roundsUp);
      }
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
        isBalanceAbsolute ? 1 : 0,
        strategy === undefined ? 0 : sums,
        strategy?.isRounded ? 0.5 : 0,
      );
    },
    pick(count, best, tie, from = 0) {
      const found = wasm.pick(at.scores + from * 4, count - from, best, tie);
      return found < 0 ? found : from + found;
    },
    firstAbove: (count, from, bar) => wasm.firstAbove(at.scores, count, from, bar),
  };
}
