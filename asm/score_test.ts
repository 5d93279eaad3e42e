import assert from "node:assert/strict";
import { prng } from "../base/prng.ts";
import {
  absentNodeCode,
  createScoreEngine,
  insufficientCpuBit,
  nodeColumns,
  resultWordIndexes,
  type ScoreRequest,
} from "./mod.ts";

const request: ScoreRequest = { cpu: 1000, memory: 0, ephemeral: 0, any: true, nonZeroCpu: 1000, nonZeroMemory: 0 };

const weights = { fit: 1, balance: 1, taints: 3, affinity: 2 };

/** `cpus[i]` millicores on node i, 8 GiB, 10 pods. */
function engineWith(cpus: readonly number[]) {
  const engine = createScoreEngine(cpus.length, 2);
  cpus.forEach((cpu, i) => {
    const set = (column: number, value: number) => {
      const values = engine.columns[column];
      assert.ok(values);
      values[i] = value;
    };
    set(nodeColumns.allocCpu, cpu);
    set(nodeColumns.allocMemory, 8 * 2 ** 30);
    set(nodeColumns.allocPods, 10);
    set(nodeColumns.balance, 100);
    engine.derive(i);
  });
  engine.slot(0).code.fill(absentNodeCode, cpus.length);
  return engine;
}

Deno.test("the WASM score engine filters, scores and picks nodes, and two instances do not affect each other", () => {
  const engine = engineWith([4000, 500, 4000, 2000, 4000]);
  const other = engineWith([500]);
  engine.filter(5, 0, false, request);
  engine.score(5, 0, request, weights);
  other.filter(1, 0, false, request);
  assert.deepEqual([...engine.reasons.subarray(0, 5)], [0, insufficientCpuBit, 0, 0, 0]);
  assert.equal(engine.result[resultWordIndexes.feasible], 4);
  assert.equal(other.result[resultWordIndexes.feasible], 0);
  assert.equal(engine.result[resultWordIndexes.ties], 3);
  const best = engine.result[resultWordIndexes.best] ?? 0;
  assert.deepEqual([0, 1, 2, 3].map((tie) => engine.pick(5, best, tie)), [0, 2, 4, -1]);
  // 75 % of the cpu and all of the memory stay free: 87; balance from 100 to 87: 50 + (50 - 13) / 2 = 68; taints 300.
  assert.deepEqual([best, engine.scores[1]], [87 + 68 + 300, -1]);
});

Deno.test("the WASM score engine computes exact int64 node scores for capacities that would overflow float64 precision", () => {
  const engine = engineWith([4000]);
  const memory = engine.columns[nodeColumns.allocMemory];
  const used = engine.columns[nodeColumns.nonZeroMemory];
  assert.ok(memory && used);
  memory[0] = 9_007_199_254_740_991;
  // Just less than 11 % is free; in float64, (capacity - requested) * 100 / capacity is 11.
  used[0] = 8_016_407_336_719_482;
  engine.derive(0);
  engine.filter(1, 0, false, { ...request, cpu: 0 });
  engine.score(1, 0, { ...request, cpu: 0, memory: 0 }, weights);
  assert.equal(engine.scores[0], Math.floor((75 + 10) / 2) + 300);
});

Deno.test("the WASM score engine's least-allocated score equals int64 arithmetic at every rounding boundary", () => {
  const random = prng(1);
  const count = 64;
  const engine = engineWith(Array.from({ length: count }, () => 1));
  const allocatable = engine.columns[nodeColumns.allocMemory];
  const used = engine.columns[nodeColumns.nonZeroMemory];
  assert.ok(allocatable && used);
  const nothing = { ...request, cpu: 0, nonZeroCpu: 0 };
  for (let round = 0; round < 2_000; round++) {
    const expected = Array.from({ length: count }, (_, i) => {
      // Up to four times the largest capacity that is scored in float64.
      const capacity = Math.ceil(random.next() * 2 ** (1 + random.int(48)));
      const free = Math.min(capacity, Math.max(0, Math.round(capacity * random.int(101) / 100) + random.int(3) - 1));
      allocatable[i] = capacity;
      used[i] = capacity - free;
      engine.derive(i);
      return (100 + Number(BigInt(free) * 100n / BigInt(capacity))) >> 1;
    });
    engine.filter(count, 0, false, nothing);
    engine.score(count, 0, nothing, { ...weights, taints: 0 });
    assert.deepEqual([...engine.scores.subarray(0, count)], expected);
  }
});

Deno.test("the WASM score engine rounds the balanced-allocation score exactly as kube-scheduler's float64 code does", () => {
  const random = prng(2);
  const count = 64;
  const engine = engineWith(Array.from({ length: count }, () => 4_000));
  const cpu = engine.columns[nodeColumns.usedCpu];
  const memory = engine.columns[nodeColumns.usedMemory];
  const allocatable = engine.columns[nodeColumns.allocMemory]?.fill(100 * 2 ** 20);
  assert.ok(cpu && memory && allocatable);
  for (let round = 0; round < 200; round++) {
    const expected: number[] = Array.from({ length: count }, (_, i): number => {
      cpu[i] = 40 * random.int(76);
      memory[i] = random.int(110) * 2 ** 20 + round % 2;
      engine.derive(i);
      const difference: number = ((cpu[i] ?? 0) + request.cpu) / 4_000 -
        Math.min((memory[i] ?? 0) / (100 * 2 ** 20), 1);
      return 50 + Math.trunc((Math.trunc((1 - Math.abs(difference / 2)) * 100) - 50) / 2);
    });
    engine.filter(count, 0, false, request);
    engine.score(count, 0, request, { fit: 0, balance: 1, taints: 0, affinity: 0 });
    assert.deepEqual([...engine.scores.subarray(0, count)], expected);
  }
});
