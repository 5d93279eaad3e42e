import {
  insufficientCpuBit,
  insufficientEphemeralBit,
  insufficientMemoryBit,
  insufficientPodsBit,
  type KernelStrategy,
  nodeColumns,
  resultWordIndexes,
  type ScoreEngine,
  type ScoreRequest,
} from "../../asm/mod.ts";
import { leastRequested } from "../plugins/node_resources_fit.ts";

export type Kernel = Pick<ScoreEngine, "filter" | "score" | "pick">;

/**
 * A scalar TypeScript port of asm/assembly/score.ts that uses the same memory. It is the baseline for checking the WASM
 * kernel's results bit for bit, and its speed. WASM handles four nodes at a time; this handles one.
 */
export function scalarKernel(engine: ScoreEngine): Kernel {
  const column = (index: number): Float64Array => engine.columns[index] ?? new Float64Array(0);
  const allocCpu = column(nodeColumns.allocCpu);
  const allocMemory = column(nodeColumns.allocMemory);
  const allocEphemeral = column(nodeColumns.allocEphemeral);
  const allocPods = column(nodeColumns.allocPods);
  const usedCpu = column(nodeColumns.usedCpu);
  const usedMemory = column(nodeColumns.usedMemory);
  const usedEphemeral = column(nodeColumns.usedEphemeral);
  const usedPods = column(nodeColumns.usedPods);
  const nonZeroCpu = column(nodeColumns.nonZeroCpu);
  const nonZeroMemory = column(nodeColumns.nonZeroMemory);
  const balance = column(nodeColumns.balance);
  const { reasons, scores, extra, result, options: { strategy, isBalanceAbsolute } } = engine;

  // All indexes below `count` are in range, so the `as number` casts are safe.
  function fit(i: number, request: ScoreRequest): number {
    let bits = (usedPods[i] as number) + 1 > (allocPods[i] as number) ? insufficientPodsBit : 0;
    if (!request.any) return bits;
    if (request.cpu > 0 && request.cpu > (allocCpu[i] as number) - (usedCpu[i] as number)) bits |= insufficientCpuBit;
    if (request.memory > 0 && request.memory > (allocMemory[i] as number) - (usedMemory[i] as number)) {
      bits |= insufficientMemoryBit;
    }
    if (request.ephemeral > 0 && request.ephemeral > (allocEphemeral[i] as number) - (usedEphemeral[i] as number)) {
      bits |= insufficientEphemeralBit;
    }
    return bits;
  }

  function least(i: number, request: ScoreRequest): number {
    const cpu = allocCpu[i] as number;
    const memory = allocMemory[i] as number;
    const sum = (cpu === 0 ? 0 : leastRequested((nonZeroCpu[i] as number) + request.nonZeroCpu, cpu)) +
      (memory === 0 ? 0 : leastRequested((nonZeroMemory[i] as number) + request.nonZeroMemory, memory));
    return cpu !== 0 && memory !== 0 ? sum >> 1 : sum;
  }

  function byStrategy(i: number, { weights, percentage, scores, isRounded }: KernelStrategy): number {
    let sum = 0, total = 0;
    engine.scored.forEach(({ allocatable, used }, resource) => {
      const capacity = allocatable[i] as number;
      const wanted = engine.wanted[resource] as number;
      if (capacity === 0 || wanted < 0) return;
      const requested = Math.min((used[i] as number) + wanted, capacity);
      const score = scores[leastRequested(percentage === "free" ? requested : capacity - requested, capacity)] ?? null;
      if (score === null) return;
      sum += score * (weights[resource] as number);
      total += weights[resource] as number;
    });
    return total === 0 ? 0 : isRounded ? Math.round(sum / total) : Math.floor(sum / total);
  }

  function balanced(i: number, request: ScoreRequest): number {
    const cpu = allocCpu[i] as number;
    const memory = allocMemory[i] as number;
    let after = 100;
    if (cpu !== 0 && memory !== 0) {
      const cpuShare = Math.min(((usedCpu[i] as number) + request.cpu) / cpu, 1);
      const memoryShare = Math.min(((usedMemory[i] as number) + request.memory) / memory, 1);
      after = Math.trunc((1 - Math.abs((cpuShare - memoryShare) / 2)) * 100);
    }
    return isBalanceAbsolute ? after : 50 + Math.trunc((50 + after - (balance[i] as number)) / 2);
  }

  return {
    filter(count, slot, useExtra, request, from = 0) {
      const { code, taints, affinity } = engine.slot(slot);
      let feasible = 0;
      let maxTaints = 0;
      let maxAffinity = 0;
      for (let i = from; i < count; i++) {
        let reason = code[i] as number;
        if (reason === 0) reason = fit(i, request) | (useExtra ? extra[i] as number : 0);
        reasons[i] = reason;
        if (reason !== 0) continue;
        feasible++;
        maxTaints = Math.max(maxTaints, taints[i] as number);
        maxAffinity = Math.max(maxAffinity, affinity[i] as number);
      }
      result[resultWordIndexes.feasible] = feasible;
      result[resultWordIndexes.maxTaints] = maxTaints;
      result[resultWordIndexes.maxAffinity] = maxAffinity;
    },
    score(count, slot, request, weights, from = 0) {
      const { taints, affinity } = engine.slot(slot);
      const maxTaints = result[resultWordIndexes.maxTaints] as number;
      const maxAffinity = result[resultWordIndexes.maxAffinity] as number;
      const useBalance = request.cpu !== 0 || request.memory !== 0;
      let best = -1;
      let ties = 0;
      for (let i = from; i < count; i++) {
        if (reasons[i] !== 0) {
          scores[i] = -1;
          continue;
        }
        let total = weights.fit * (strategy ? byStrategy(i, strategy) : least(i, request)) + 100 * weights.taints;
        if (useBalance) total += weights.balance * balanced(i, request);
        if (maxTaints !== 0) total -= weights.taints * Math.floor(100 * (taints[i] as number) / maxTaints);
        if (maxAffinity !== 0) total += weights.affinity * Math.floor(100 * (affinity[i] as number) / maxAffinity);
        scores[i] = total;
        if (total > best) {
          best = total;
          ties = 1;
        } else if (total === best) {
          ties++;
        }
      }
      result[resultWordIndexes.best] = best;
      result[resultWordIndexes.ties] = ties;
    },
    pick(count, best, tie, from = 0) {
      let left = tie;
      for (let i = from; i < count; i++) {
        if (scores[i] === best && left-- === 0) return i;
      }
      return -1;
    },
  };
}
