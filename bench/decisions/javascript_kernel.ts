/**
 * The algorithm of asm/assembly/score.ts for the default profile, in JavaScript. It reads the same derived columns,
 * estimates scores in the same fixed-point format, computes them exactly where an estimate is unsure, and allocates
 * nothing for a node. It handles one node at a time, because JavaScript has no SIMD.
 *
 * All indexes below `count` are in range, so the `as number` casts are safe.
 */
import {
  insufficientCpuBit,
  insufficientEphemeralBit,
  insufficientMemoryBit,
  insufficientPodsBit,
  nodeColumns,
  resultWordIndexes,
  type ScoreEngine,
  type ScoreRequest,
  type ScoreWeights,
} from "../../asm/mod.ts";
import { invariant, must } from "../../base/assert.ts";
import { type Kernel, scalarKernel } from "../../scheduler/hot/scalar_kernel.ts";

// asm/assembly/score.ts explains these three constants.
const fitOffset = 256;
const balanceOffset = 512;
const margin = 3;

export function javascriptKernel(engine: ScoreEngine): Kernel {
  const { strategy, isBalanceAbsolute } = engine.options;
  invariant(strategy === undefined && !isBalanceAbsolute, "only the default scores are ported");
  const exact = scalarKernel(engine);
  return {
    filter: (count, slot, useExtra, request, from = 0) => filter(engine, { from, count, slot }, useExtra, request),
    score: (count, slot, request, weights, from = 0) => score(engine, exact, { from, count, slot }, request, weights),
    pick: exact.pick,
  };
}

interface Range {
  readonly from: number;
  readonly count: number;
  readonly slot: number;
}

function columnOf(engine: ScoreEngine, column: number): Float64Array {
  return must(engine.columns[column], "every column exists");
}

/** Such a column holds two vectors of four 32-bit lanes for each group of four nodes. */
function lanesOf(engine: ScoreEngine, column: number): Float32Array {
  const { buffer, byteOffset, length } = columnOf(engine, column);
  return new Float32Array(buffer, byteOffset, 2 * length);
}

function filter(engine: ScoreEngine, { from, count, slot }: Range, useExtra: boolean, request: ScoreRequest): void {
  const freeCpu = columnOf(engine, nodeColumns.freeCpu);
  const freeMemory = columnOf(engine, nodeColumns.freeMemory);
  const freeEphemeral = columnOf(engine, nodeColumns.freeEphemeral);
  const freePods = columnOf(engine, nodeColumns.freePods);
  const { reasons, extra, result } = engine;
  const { code, taints, affinity } = engine.slot(slot);
  const { cpu, memory, ephemeral, any } = request;
  const cpuBit = any && cpu > 0 ? insufficientCpuBit : 0;
  const memoryBit = any && memory > 0 ? insufficientMemoryBit : 0;
  const wantsEphemeral = any && ephemeral > 0;
  let feasible = 0;
  let maxTaints = 0;
  let maxAffinity = 0;
  for (let i = from; i < count; i++) {
    let reason = code[i] as number;
    if (reason === 0) {
      if ((freePods[i] as number) < 1) reason |= insufficientPodsBit;
      if ((freeCpu[i] as number) < cpu) reason |= cpuBit;
      if ((freeMemory[i] as number) < memory) reason |= memoryBit;
      if (wantsEphemeral && (freeEphemeral[i] as number) < ephemeral) reason |= insufficientEphemeralBit;
      if (useExtra) reason |= extra[i] as number;
    }
    reasons[i] = reason;
    if (reason !== 0) continue;
    feasible++;
    maxTaints = Math.max(maxTaints, taints[i] as number);
    maxAffinity = Math.max(maxAffinity, affinity[i] as number);
  }
  result[resultWordIndexes.feasible] = feasible;
  result[resultWordIndexes.maxTaints] = maxTaints;
  result[resultWordIndexes.maxAffinity] = maxAffinity;
}

function score(engine: ScoreEngine, exact: Kernel, range: Range, request: ScoreRequest, weights: ScoreWeights): void {
  const { from, count, slot } = range;
  const fitCpu = lanesOf(engine, nodeColumns.fitCpu);
  const fitMemory = lanesOf(engine, nodeColumns.fitMemory);
  const balanceCpu = lanesOf(engine, nodeColumns.balanceCpu);
  const balanceMemory = lanesOf(engine, nodeColumns.balanceMemory);
  const evenScores = new Int32Array(balanceMemory.buffer, balanceMemory.byteOffset, balanceMemory.length);
  const { reasons, scores, result } = engine;
  const { taints, affinity } = engine.slot(slot);
  const maxTaints = result[resultWordIndexes.maxTaints] as number;
  const maxAffinity = result[resultWordIndexes.maxAffinity] as number;
  const { cpu, memory, nonZeroCpu, nonZeroMemory } = request;
  const { fit: fitWeight, taints: taintsWeight, affinity: affinityWeight } = weights;
  const balanceWeight = cpu !== 0 || memory !== 0 ? weights.balance : 0;
  let best = -1;
  let ties = 0;
  for (let i = from; i < count; i++) {
    if (reasons[i] !== 0) {
      scores[i] = -1;
      continue;
    }
    const first = 2 * i - (i & 3);
    const second = first + 4;
    const unitMemory = fitMemory[second] as number;
    const spareCpu = (fitCpu[first] as number) - nonZeroCpu * 100;
    const leftCpu = spareCpu > 0 ? (spareCpu / (fitCpu[second] as number)) | 0 : 0;
    const leftMemory = atLeast((fitMemory[first] as number) - nonZeroMemory * unitMemory, fitOffset + 0.5);
    const fit = ((leftCpu - fitOffset) << 15) + ((leftMemory * 32_768) | 0);
    const distance = atLeast((balanceCpu[first] as number) - cpu * (balanceCpu[second] as number), balanceOffset) -
      atLeast((balanceMemory[first] as number) - memory * unitMemory, balanceOffset);
    const balance = (evenScores[second] as number) - ((Math.abs(distance) * 16_384) | 0);
    let total = fitWeight * (fit >> 16) + balanceWeight * (balance >> 16) + 100 * taintsWeight;
    if ((fit & 0xffff) < 2 * margin || (balance & 0xffff) < 2 * margin) {
      exact.score(i + 1, slot, request, weights, i);
      total = scores[i] as number;
    } else {
      if (maxTaints !== 0) total -= taintsWeight * ((100 * (taints[i] as number) / maxTaints) | 0);
      if (maxAffinity !== 0) total += affinityWeight * ((100 * (affinity[i] as number) / maxAffinity) | 0);
      scores[i] = total;
    }
    if (total > best) {
      best = total;
      ties = 1;
    } else if (total === best) ties++;
  }
  result[resultWordIndexes.best] = best;
  result[resultWordIndexes.ties] = ties;
}

/** `Math.max` is slower on floats, because it must handle NaN and -0. */
function atLeast(value: number, least: number): number {
  return value > least ? value : least;
}
