// deno-fmt-ignore-file: the formatter drops the decorators that AssemblyScript needs.
// @ts-nocheck: AssemblyScript, compiled by asm/compiler; its types (usize, v128, ...) are not TypeScript's.
// Filter and score over columns, four nodes at a time. Every amount is a float64 that holds an integer below 2^53, so sums,
// differences and comparisons are exact. Scores are estimated in float32, and computed again in float64 or int64 wherever the
// estimate's error could change them, so they are those of kube-scheduler, bit for bit. The loops avoid the instructions
// that V8 expands into many on x64: floating-point min and max, saturating conversions, and bitselect.
import {
  ALLOC_CPU,
  ALLOC_EPHEMERAL,
  ALLOC_MEMORY,
  ALLOC_PODS,
  BALANCE,
  BALANCE_CPU,
  BALANCE_MEMORY,
  BIT_CPU,
  BIT_EPHEMERAL,
  BIT_MEMORY,
  BIT_PODS,
  FIT_CPU,
  FIT_MEMORY,
  FREE_CPU,
  FREE_EPHEMERAL,
  FREE_MEMORY,
  FREE_PODS,
  NONZERO_CPU,
  NONZERO_MEMORY,
  RESULT_BEST,
  RESULT_FEASIBLE,
  RESULT_MAX_AFFINITY,
  RESULT_MAX_TAINTS,
  RESULT_TIES,
  SLOT_AFFINITY,
  SLOT_CODE,
  SLOT_TAINTS,
  UNSURE,
  USED_CPU,
  USED_EPHEMERAL,
  USED_MEMORY,
  USED_PODS,
} from "./layout.ts";
import { column, entry, INTEGER_BIAS, maxLane, narrow } from "./lanes.ts";
import { addMeans } from "./strategy.ts";

export { addScored, deriveScored } from "./strategy.ts";

// A loop takes four nodes at a time. Their byte offset is `offset32` in a column of 32-bit values, and `offset64`, which is
// twice that, in a column of 64-bit values.

// A float32 from 256 to 512 is a fixed-point number with 15 bits of fraction, and one from 512 to 1,024 has 14. With these
// offsets, the bits of half a percentage (for the fit) and of a quarter (for the balance) are a 16.16 fixed-point number.
const FIT_OFFSET: f64 = 256;
const BALANCE_OFFSET: f64 = 512;
// In units of the last of those bits, a percentage is off by 0.5 when stored, 0.5 when subtracted from, and by three relative
// errors of 2^-24 in the pod's share: 1.6 in all for the fit, and 2 * 1.3 for the balance. Estimates are raised by this margin,
// so one whose fraction is at least twice the margin has the right whole part.
const MARGIN: i32 = 3;
// Up to these capacities, spare * 100 is exact, and a quotient that is no integer is not rounded to one.
const MAX_FLOAT32_CAPACITY: f64 = 262143; // 2^18 - 1
const MAX_FLOAT64_CAPACITY: f64 = 70368744177664; // 2^46

// Writes one node's lane in each of the two vectors that a column holds for its group of four nodes.
@inline
function storeLanes<T>(lane: usize, capacity: usize, index: usize, first: f64, second: T): void {
  store<f32>(column(lane, capacity, index), <f32> first);
  store<T>(column(lane, capacity, index), second, 16);
}

/** Computes a node's derived columns (FREE_*, FIT_*, BALANCE_*) from its input columns. */
export function derive(columns: usize, capacity: usize, index: usize): void {
  const base = columns + index * 8;
  const cpu = entry(base, capacity, ALLOC_CPU);
  const memory = entry(base, capacity, ALLOC_MEMORY);
  store<f64>(column(base, capacity, FREE_CPU), cpu - entry(base, capacity, USED_CPU));
  store<f64>(column(base, capacity, FREE_MEMORY), memory - entry(base, capacity, USED_MEMORY));
  store<f64>(
    column(base, capacity, FREE_EPHEMERAL),
    entry(base, capacity, ALLOC_EPHEMERAL) - entry(base, capacity, USED_EPHEMERAL),
  );
  store<f64>(column(base, capacity, FREE_PODS), entry(base, capacity, ALLOC_PODS) - entry(base, capacity, USED_PODS));
  const lane = base - (index & 3) * 4;
  if (min(cpu, memory) <= 0 || cpu > MAX_FLOAT32_CAPACITY) {
    // These values make every estimate a whole number, which forces an exact recomputation.
    storeLanes<f32>(lane, capacity, FIT_CPU, 0, 1);
    storeLanes<f32>(lane, capacity, FIT_MEMORY, FIT_OFFSET + 2, 0);
    storeLanes<f32>(lane, capacity, BALANCE_CPU, BALANCE_OFFSET, 0);
    storeLanes<i32>(lane, capacity, BALANCE_MEMORY, BALANCE_OFFSET, 0);
    return;
  }
  const spareMemory = (memory - entry(base, capacity, NONZERO_MEMORY)) * 100 / memory;
  const freeCpu = entry(base, capacity, FREE_CPU) * 100 / cpu;
  const freeMemory = entry(base, capacity, FREE_MEMORY) * 100 / memory;
  // The score is 50 + (50 + after - before) / 2, and `after` is 100 minus half the distance of the two percentages.
  const evenScore = ((250 - <i32> entry(base, capacity, BALANCE)) << 15) + MARGIN;
  storeLanes<f32>(lane, capacity, FIT_CPU, (cpu - entry(base, capacity, NONZERO_CPU)) * 100, <f32> cpu);
  storeLanes<f32>(lane, capacity, FIT_MEMORY, FIT_OFFSET + spareMemory + <f64> MARGIN / 32768, <f32> (100 / memory));
  storeLanes<f32>(lane, capacity, BALANCE_CPU, BALANCE_OFFSET + freeCpu, <f32> (100 / cpu));
  storeLanes<i32>(lane, capacity, BALANCE_MEMORY, BALANCE_OFFSET + freeMemory, evenScore);
}

@inline
function short4(free: usize, want: v128, bit: v128): v128 {
  return v128.and(narrow(f64x2.lt(v128.load(free), want), f64x2.lt(v128.load(free, 16), want)), bit);
}

@inline
function sumLanes(x: v128): i32 {
  return i32x4.extract_lane(x, 0) + i32x4.extract_lane(x, 1) + i32x4.extract_lane(x, 2) + i32x4.extract_lane(x, 3);
}

/** Sets `bit` in the int32 `flags` of each node whose amount is less than `wanted`. @param keeps 0 clears other bits */
export function flagShort(amounts: usize, count: usize, flags: usize, wanted: f64, bit: i32, keeps: i32): void {
  const want = f64x2.splat(wanted);
  const bits = i32x4.splat(bit);
  const kept = i32x4.splat(keeps != 0 ? -1 : 0);
  for (let offset32: usize = 0; offset32 < count << 2; offset32 += 16) {
    v128.store(flags + offset32, v128.or(v128.and(v128.load(flags + offset32), kept), short4(amounts + (offset32 << 1), want, bits)));
  }
}

/**
 * Writes each node's filter reason and the maxima for score normalization. Nodes from `count` to the next multiple of
 * four must have a non-zero slot code.
 * @param extra 0, or the address of a column of reason bits for insufficient extended resources
 * @param anyRequest 0 if the pod requests no resources, in which case only the pod count is checked
 */
export function filter(
  base: usize,
  capacity: usize,
  count: usize,
  slot: usize,
  extra: usize,
  reasons: usize,
  result: usize,
  cpu: f64,
  memory: f64,
  ephemeral: f64,
  anyRequest: i32,
): void {
  const wantCpu = f64x2.splat(cpu);
  const wantMemory = f64x2.splat(memory);
  const wantEphemeral = f64x2.splat(ephemeral);
  const one = f64x2.splat(1);
  const podsBit = i32x4.splat(BIT_PODS);
  // A resource that the pod does not request never fails the filter, even on an overcommitted node.
  const cpuBit = i32x4.splat(anyRequest != 0 && cpu > 0 ? BIT_CPU : 0);
  const memoryBit = i32x4.splat(anyRequest != 0 && memory > 0 ? BIT_MEMORY : 0);
  const ephemeralBit = i32x4.splat(BIT_EPHEMERAL);
  const hasRarities = extra != 0 || (anyRequest != 0 && ephemeral > 0);
  const zero = i32x4.splat(0);
  const codes = slot + SLOT_CODE * capacity * 4;
  const taints = slot + SLOT_TAINTS * capacity * 4;
  const affinity = slot + SLOT_AFFINITY * capacity * 4;
  const freeCpu = column(base, capacity, FREE_CPU);
  const freeMemory = column(base, capacity, FREE_MEMORY);
  const freeEphemeral = column(base, capacity, FREE_EPHEMERAL);
  const freePods = column(base, capacity, FREE_PODS);
  let feasible = zero;
  let maxTaints = zero;
  let maxAffinity = zero;
  for (let offset32: usize = 0; offset32 < count << 2; offset32 += 16) {
    const offset64 = offset32 << 1;
    let reason = short4(freePods + offset64, one, podsBit);
    reason = v128.or(reason, short4(freeCpu + offset64, wantCpu, cpuBit));
    reason = v128.or(reason, short4(freeMemory + offset64, wantMemory, memoryBit));
    if (hasRarities) {
      if (anyRequest != 0 && ephemeral > 0) reason = v128.or(reason, short4(freeEphemeral + offset64, wantEphemeral, ephemeralBit));
      if (extra != 0) reason = v128.or(reason, v128.load(extra + offset32));
    }
    // The cached result for the pod's signature comes before NodeResourcesFit, and a node stops at its first failing
    // plugin.
    const code = v128.load(codes + offset32);
    reason = v128.or(code, v128.and(reason, i32x4.eq(code, zero)));
    v128.store(reasons + offset32, reason);
    const fits = i32x4.eq(reason, zero);
    feasible = i32x4.sub(feasible, fits);
    maxTaints = i32x4.max_s(maxTaints, v128.and(fits, v128.load(taints + offset32)));
    maxAffinity = i32x4.max_s(maxAffinity, v128.and(fits, v128.load(affinity + offset32)));
  }
  store<i32>(result + RESULT_FEASIBLE * 4, sumLanes(feasible));
  store<i32>(result + RESULT_MAX_TAINTS * 4, maxLane(maxTaints));
  store<i32>(result + RESULT_MAX_AFFINITY * 4, maxLane(maxAffinity));
}

function leastExact(capacity: f64, requested: f64): i32 {
  if (capacity == 0 || requested > capacity) return 0;
  const wide = <i64> capacity;
  return <i32> (((wide - <i64> requested) * 100) / wide);
}

// Returns one node's exact NodeResourcesFit score: the mean over the resources that the node has.
function fitOfOne(base: usize, capacity: usize, nonZeroWantCpu: f64, nonZeroWantMemory: f64): i32 {
  const cpu = entry(base, capacity, ALLOC_CPU);
  const memory = entry(base, capacity, ALLOC_MEMORY);
  const sum = leastExact(cpu, entry(base, capacity, NONZERO_CPU) + nonZeroWantCpu) +
    leastExact(memory, entry(base, capacity, NONZERO_MEMORY) + nonZeroWantMemory);
  return cpu != 0 && memory != 0 ? sum >> 1 : sum;
}

// Returns twice one node's exact NodeResourcesBalancedAllocation score. A node without cpu or memory counts as balanced.
function doubledBalanceOfOne(base: usize, capacity: usize, wantCpu: f64, wantMemory: f64): i32 {
  const cpu = entry(base, capacity, ALLOC_CPU);
  const memory = entry(base, capacity, ALLOC_MEMORY);
  const difference = cpu == 0 || memory == 0 ? 0 : min((entry(base, capacity, USED_CPU) + wantCpu) / cpu, 1) -
    min((entry(base, capacity, USED_MEMORY) + wantMemory) / memory, 1);
  return 150 + <i32> ((1 - abs(difference * 0.5)) * 100) - <i32> entry(base, capacity, BALANCE);
}

// Returns, for two nodes, the whole percentage of a resource left after placing the pod, or 0 if it is overcommitted.
@inline
function left2(allocatable: v128, requested: usize, want: v128): v128 {
  const spare = f64x2.pmax(f64x2.sub(allocatable, f64x2.add(v128.load(requested), want)), f64x2.splat(0));
  return f64x2.trunc(f64x2.div(f64x2.mul(spare, f64x2.splat(100)), allocatable));
}

// Returns twice the NodeResourcesFit score of two nodes, plus INTEGER_BIAS.
@inline
function doubledFit2(base: usize, capacity: usize, wantCpu: v128, wantMemory: v128): v128 {
  const cpu = left2(v128.load(column(base, capacity, ALLOC_CPU)), column(base, capacity, NONZERO_CPU), wantCpu);
  const memory = left2(v128.load(column(base, capacity, ALLOC_MEMORY)), column(base, capacity, NONZERO_MEMORY), wantMemory);
  return f64x2.add(f64x2.add(cpu, memory), f64x2.splat(INTEGER_BIAS));
}

// Like `doubledFit2`, for NodeResourcesBalancedAllocation. The order of operations matches kube-scheduler's.
@inline
function doubledBalance2(base: usize, capacity: usize, wantCpu: v128, wantMemory: v128): v128 {
  const one = f64x2.splat(1);
  const cpu = f64x2.add(v128.load(column(base, capacity, USED_CPU)), wantCpu);
  const memory = f64x2.add(v128.load(column(base, capacity, USED_MEMORY)), wantMemory);
  const distance = f64x2.abs(f64x2.sub(
    f64x2.pmin(f64x2.div(cpu, v128.load(column(base, capacity, ALLOC_CPU))), one),
    f64x2.pmin(f64x2.div(memory, v128.load(column(base, capacity, ALLOC_MEMORY))), one),
  ));
  const after = f64x2.trunc(f64x2.mul(f64x2.sub(one, f64x2.mul(distance, f64x2.splat(0.5))), f64x2.splat(100)));
  return f64x2.add(f64x2.sub(after, v128.load(column(base, capacity, BALANCE))), f64x2.splat(INTEGER_BIAS + 150));
}

// Whether two nodes have both resources, in amounts that float64 divides exactly enough.
@inline
function areRegular2(base: usize, capacity: usize): v128 {
  const cpu = v128.load(column(base, capacity, ALLOC_CPU));
  const memory = v128.load(column(base, capacity, ALLOC_MEMORY));
  return v128.and(
    f64x2.gt(f64x2.pmin(cpu, memory), f64x2.splat(0)),
    f64x2.le(f64x2.pmax(cpu, memory), f64x2.splat(MAX_FLOAT64_CAPACITY)),
  );
}

// floor(raw * 100 / max) of four int32.
@inline
function normalized4(raw: v128, most: v128): v128 {
  return narrow(normalized2(raw, most), normalized2(v128.shuffle<i32>(raw, raw, 2, 3, 2, 3), most));
}

@inline
function normalized2(raw: v128, most: v128): v128 {
  const quotient = f64x2.trunc(f64x2.div(f64x2.mul(f64x2.convert_low_i32x4_s(raw), f64x2.splat(100)), most));
  return f64x2.add(quotient, f64x2.splat(INTEGER_BIAS));
}

// Returns, for four nodes, the percentage left after placing the pod. It keeps the offset of `free` and is at least
// `least`.
@inline
function left4(free: v128, unit: v128, want: v128, least: v128): v128 {
  return f32x4.pmax(f32x4.sub(free, f32x4.mul(want, unit)), least);
}

// Sets the scores to the estimates of the two resource plug-ins, and lists in UNSURE the groups of four whose estimates may be
// wrong, by their offset in `scores`. Returns the end of that list. A list costs less than a branch that is hard to predict.
function estimate(
  base: usize,
  capacity: usize,
  count: usize,
  scores: usize,
  nonZeroCpu: f64,
  nonZeroMemory: f64,
  cpu: f64,
  memory: f64,
  fitWeight: i32,
  balanceWeight: i32,
  doublesBalance: i32,
): usize {
  const fitCpu = column(base, capacity, FIT_CPU);
  const fitMemory = column(base, capacity, FIT_MEMORY);
  const balanceCpu = column(base, capacity, BALANCE_CPU);
  const balanceMemory = column(base, capacity, BALANCE_MEMORY);
  const fitWantCpu = f32x4.splat(<f32> (nonZeroCpu * 100));
  const fitWantMemory = f32x4.splat(<f32> nonZeroMemory);
  const wantCpu = f32x4.splat(<f32> cpu);
  const wantMemory = f32x4.splat(<f32> memory);
  const fitWeights = i32x4.splat(fitWeight);
  const balanceWeights = i32x4.splat(balanceWeight);
  // Less than one percent scores 0. Clamping to 0.5 keeps such an estimate outside the error margin.
  const fitLeast = f32x4.splat(<f32> (FIT_OFFSET + 0.5));
  const balanceLeast = f32x4.splat(<f32> BALANCE_OFFSET);
  const trusted = i32x4.splat((2 * MARGIN) << doublesBalance);
  const zero = f32x4.splat(0);
  let unsure = column(base, capacity, UNSURE);
  for (let offset32: usize = 0; offset32 < count << 2; offset32 += 16) {
    const offset64 = offset32 << 1;
    const unitMemory = v128.load(fitMemory + offset64, 16);
    let total = i32x4.splat(0);
    let fraction = i32x4.splat(-1);
    if (fitWeight != 0) {
      // Round cpu amounts often leave a whole percentage, which an estimate cannot resolve, so cpu is divided exactly.
      const spareCpu = f32x4.pmax(f32x4.sub(v128.load(fitCpu + offset64), fitWantCpu), zero);
      fraction = f32x4.add(
        f32x4.trunc(f32x4.div(spareCpu, v128.load(fitCpu + offset64, 16))),
        left4(v128.load(fitMemory + offset64), unitMemory, fitWantMemory, fitLeast),
      );
      total = i32x4.mul(i32x4.shr_u(i32x4.shl(fraction, 9), 25), fitWeights);
    }
    if (balanceWeight != 0) {
      const distance = i32x4.abs(i32x4.sub(
        left4(v128.load(balanceCpu + offset64), v128.load(balanceCpu + offset64, 16), wantCpu, balanceLeast),
        left4(v128.load(balanceMemory + offset64), unitMemory, wantMemory, balanceLeast),
      ));
      let balance = i32x4.sub(v128.load(balanceMemory + offset64, 16), distance);
      if (doublesBalance != 0) balance = i32x4.add(balance, balance);
      total = i32x4.add(total, i32x4.mul(i32x4.shr_s(balance, 16), balanceWeights));
      fraction = i16x8.min_u(fraction, balance);
    }
    v128.store(scores + offset32, total);
    store<u32>(unsure, offset32);
    unsure += <usize> v128.any_true(i16x8.sub_sat_u(trusted, fraction)) << 2;
  }
  return unsure;
}

// Adds `weight` times the normalized values of a slot's column.
function scoreNormalized(raw: usize, count: usize, scores: usize, most: i32, weight: i32): void {
  const divisor = f64x2.splat(<f64> most);
  const weights = i32x4.splat(weight);
  for (let offset32: usize = 0; offset32 < count << 2; offset32 += 16) {
    const weighted = i32x4.mul(normalized4(v128.load(raw + offset32), divisor), weights);
    v128.store(scores + offset32, i32x4.add(v128.load(scores + offset32), weighted));
  }
}

/**
 * Scores the nodes that `filter` found feasible (others get -1), and finds the best score and the number of ties.
 * Weights are integers. 0 disables a plugin, such as NodeResourcesBalancedAllocation for a pod that requests neither
 * cpu nor memory.
 * @param doublesBalance 1 for the balance score of versions before 1.36, which is twice that of a node whose BALANCE is 150
 * @param sums 0, or the address of the sums of `addScored`, whose means then replace the default fit
 * @param rounding what is added to those means before they are rounded down
 */
export function score(
  base: usize,
  capacity: usize,
  count: usize,
  slot: usize,
  reasons: usize,
  scores: usize,
  result: usize,
  nonZeroWantCpu: f64,
  nonZeroWantMemory: f64,
  cpu: f64,
  memory: f64,
  anyFitWeight: i32,
  balanceWeight: i32,
  taintsWeight: i32,
  affinityWeight: i32,
  doublesBalance: i32,
  sums: usize,
  rounding: f32,
): void {
  const fitWeight = sums == 0 ? anyFitWeight : 0;
  const end = estimate(base, capacity, count, scores, nonZeroWantCpu, nonZeroWantMemory, cpu, memory, fitWeight, balanceWeight, doublesBalance);
  for (let unsure = column(base, capacity, UNSURE); unsure < end; unsure += 4) {
    const offset32 = <usize> load<u32>(unsure);
    const group = base + (offset32 << 1);
    if (i64x2.all_true(v128.and(areRegular2(group, capacity), areRegular2(group + 16, capacity)))) {
      const fit = fitWeight == 0 ? i32x4.splat(0) : narrow(
        doubledFit2(group, capacity, f64x2.splat(nonZeroWantCpu), f64x2.splat(nonZeroWantMemory)),
        doubledFit2(group + 16, capacity, f64x2.splat(nonZeroWantCpu), f64x2.splat(nonZeroWantMemory)),
      );
      const balance = narrow(
        doubledBalance2(group, capacity, f64x2.splat(cpu), f64x2.splat(memory)),
        doubledBalance2(group + 16, capacity, f64x2.splat(cpu), f64x2.splat(memory)),
      );
      v128.store(scores + offset32, i32x4.add(
        i32x4.mul(i32x4.shr_s(fit, 1), i32x4.splat(fitWeight)),
        i32x4.mul(i32x4.shr_s(balance, 1 - doublesBalance), i32x4.splat(balanceWeight)),
      ));
      continue;
    }
    for (let i: usize = 0; i < 4; i++) {
      const fit = fitOfOne(group + i * 8, capacity, nonZeroWantCpu, nonZeroWantMemory);
      const balance = doubledBalanceOfOne(group + i * 8, capacity, cpu, memory) >> (1 - doublesBalance);
      store<i32>(scores + offset32 + i * 4, fitWeight * fit + balanceWeight * balance);
    }
  }
  if (sums != 0) addMeans(sums, count, scores, anyFitWeight, rounding);
  const maxTaints = load<i32>(result + RESULT_MAX_TAINTS * 4);
  const maxAffinity = load<i32>(result + RESULT_MAX_AFFINITY * 4);
  // TaintToleration is reversed: 100 - normalized.
  if (maxTaints != 0) scoreNormalized(slot + SLOT_TAINTS * capacity * 4, count, scores, maxTaints, -taintsWeight);
  if (maxAffinity != 0) scoreNormalized(slot + SLOT_AFFINITY * capacity * 4, count, scores, maxAffinity, affinityWeight);

  const untainted = i32x4.splat(100 * taintsWeight);
  const zero = i32x4.splat(0);
  // Each lane tracks its own best score and tie count.
  let best = i32x4.splat(-1);
  let ties = zero;
  for (let offset32: usize = 0; offset32 < count << 2; offset32 += 16) {
    // For an infeasible node the comparison sets all bits, which makes its score -1.
    const total = v128.or(i32x4.add(v128.load(scores + offset32), untainted), i32x4.gt_s(v128.load(reasons + offset32), zero));
    v128.store(scores + offset32, total);
    ties = v128.andnot(ties, i32x4.gt_s(total, best));
    best = i32x4.max_s(best, total);
    ties = i32x4.sub(ties, i32x4.eq(total, best));
  }
  const most = maxLane(best);
  store<i32>(result + RESULT_BEST * 4, most);
  store<i32>(result + RESULT_TIES * 4, most < 0 ? 0 : sumLanes(v128.and(ties, i32x4.eq(best, i32x4.splat(most)))));
}

/** Returns the index of the `tie`-th node (from 0) whose score is `best`, or -1 if there are fewer such nodes. */
export function pick(scores: usize, count: usize, best: i32, tie: i32): i32 {
  const wanted = i32x4.splat(best);
  let left = tie;
  for (let i: usize = 0; i < count; i += 4) {
    let mask = i32x4.bitmask(i32x4.eq(v128.load(scores + (i << 2)), wanted));
    const here = popcnt(mask);
    if (left >= here) {
      left -= here;
      continue;
    }
    for (; left > 0; left--) mask &= mask - 1;
    return <i32> i + ctz(mask);
  }
  return -1;
}

/** Returns the index of the first node at or after `from` that scores above `bar`, or at least `count` if none does. */
export function firstAbove(scores: usize, count: usize, from: usize, bar: i32): i32 {
  const bars = i32x4.splat(bar);
  for (let i = from; i < count; i += 4) {
    const mask = i32x4.bitmask(i32x4.gt_s(v128.load(scores + (i << 2)), bars));
    if (mask != 0) return <i32> i + ctz(mask);
  }
  return <i32> count;
}
