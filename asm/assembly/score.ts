// deno-fmt-ignore-file: the formatter drops the decorators that AssemblyScript needs.
// @ts-nocheck: AssemblyScript, compiled by asm/build.ts; its types (usize, v128, ...) are not TypeScript's.
// Filter and score over columns, four nodes at a time. Every amount is a float64 that holds an integer below 2^53, so sums,
// differences and comparisons are exact, and the scores are those of kube-scheduler, bit for bit. The loops avoid the
// instructions that V8 expands into many on x64: f64x2.min and max, saturating conversions, and bitselect.
import {
  ALLOC_CPU,
  ALLOC_EPHEMERAL,
  ALLOC_MEMORY,
  ALLOC_PODS,
  BALANCE,
  BIT_CPU,
  BIT_EPHEMERAL,
  BIT_MEMORY,
  BIT_PODS,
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
  SPARE_CPU,
  SPARE_MEMORY,
  UNIT_CPU,
  UNIT_MEMORY,
  USED_CPU,
  USED_EPHEMERAL,
  USED_MEMORY,
  USED_PODS,
} from "./layout.ts";

// floor(spare * 100 / capacity) is computed as floor(spare * unit), where unit is 100 / capacity made slightly too large.
// After three roundings the product still is not below the quotient, and exceeds it by less than 100 * 2^-50. A quotient that
// is no integer lies at least 1 / capacity below the next one, so the floors agree for capacities up to 2^43 (8 TiB).
const UNIT_EXCESS: f64 = 1.0 + 1.0 / 2251799813685248.0; // 2^-51
const MAX_UNIT_CAPACITY: f64 = 8796093022208.0;
/** Far more than the rounding errors of a percentage, which are below 10^-12. */
const ROUNDING_MARGIN: f64 = 1e-9;
/** 2^52. Adding it to a small whole number leaves that number in the low 32 bits. */
const INTEGER_BIAS: f64 = 4503599627370496.0;

@inline
function column(base: usize, capacity: usize, index: usize): usize {
  return base + index * capacity * 8;
}

// The entry of the node at `base` in a column.
@inline
function entry(base: usize, capacity: usize, index: usize): f64 {
  return load<f64>(column(base, capacity, index));
}

/** Computes what the loops need of one node from its other columns. @param base the address of its entry in the first one */
export function derive(base: usize, capacity: usize): void {
  const cpu = entry(base, capacity, ALLOC_CPU);
  const memory = entry(base, capacity, ALLOC_MEMORY);
  store<f64>(column(base, capacity, FREE_CPU), cpu - entry(base, capacity, USED_CPU));
  store<f64>(column(base, capacity, FREE_MEMORY), memory - entry(base, capacity, USED_MEMORY));
  store<f64>(
    column(base, capacity, FREE_EPHEMERAL),
    entry(base, capacity, ALLOC_EPHEMERAL) - entry(base, capacity, USED_EPHEMERAL),
  );
  store<f64>(column(base, capacity, FREE_PODS), entry(base, capacity, ALLOC_PODS) - entry(base, capacity, USED_PODS));
  store<f64>(column(base, capacity, SPARE_CPU), cpu - entry(base, capacity, NONZERO_CPU));
  store<f64>(column(base, capacity, SPARE_MEMORY), memory - entry(base, capacity, NONZERO_MEMORY));
  // A unit of 0 marks a node that lacks one of the two, or has too much of it: it is scored by itself.
  const isRegular = min(cpu, memory) > 0 && max(cpu, memory) <= MAX_UNIT_CAPACITY;
  store<f64>(column(base, capacity, UNIT_CPU), isRegular ? 100 / cpu * UNIT_EXCESS : 0);
  store<f64>(column(base, capacity, UNIT_MEMORY), isRegular ? 100 / memory * UNIT_EXCESS : 0);
}

// The low halves of the int64 lanes of two vectors, as one vector of four nodes.
@inline
function narrow(low: v128, high: v128): v128 {
  return v128.shuffle<i32>(low, high, 0, 2, 4, 6);
}

@inline
function short4(free: usize, want: v128, bit: v128): v128 {
  return v128.and(narrow(f64x2.lt(v128.load(free), want), f64x2.lt(v128.load(free, 16), want)), bit);
}

@inline
function maxLane(x: v128): i32 {
  return max(
    max(i32x4.extract_lane(x, 0), i32x4.extract_lane(x, 1)),
    max(i32x4.extract_lane(x, 2), i32x4.extract_lane(x, 3)),
  );
}

@inline
function sumLanes(x: v128): i32 {
  return i32x4.extract_lane(x, 0) + i32x4.extract_lane(x, 1) + i32x4.extract_lane(x, 2) + i32x4.extract_lane(x, 3);
}

/**
 * Writes each node's reason and the maxima that normalising needs. Nodes from `count` to the next multiple of four must
 * carry a non-zero slot code.
 * @param extra 0, or the address of a column of more bits: the extended resources that are short
 * @param anyRequest 0 when the pod asks for no resource at all: then only the number of pods is checked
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
  // A resource that is not asked for is never short, even where more is used than allocatable.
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
  for (let slim: usize = 0; slim < count << 2; slim += 16) {
    const wide = slim << 1;
    let reason = short4(freePods + wide, one, podsBit);
    reason = v128.or(reason, short4(freeCpu + wide, wantCpu, cpuBit));
    reason = v128.or(reason, short4(freeMemory + wide, wantMemory, memoryBit));
    if (hasRarities) {
      if (anyRequest != 0 && ephemeral > 0) reason = v128.or(reason, short4(freeEphemeral + wide, wantEphemeral, ephemeralBit));
      if (extra != 0) reason = v128.or(reason, v128.load(extra + slim));
    }
    // What is known of the pod's signature comes before NodeResourcesFit, and a node stops at its first failing plugin.
    const code = v128.load(codes + slim);
    reason = v128.or(code, v128.and(reason, i32x4.eq(code, zero)));
    v128.store(reasons + slim, reason);
    const fits = i32x4.eq(reason, zero);
    feasible = i32x4.sub(feasible, fits);
    maxTaints = i32x4.max_s(maxTaints, v128.and(fits, v128.load(taints + slim)));
    maxAffinity = i32x4.max_s(maxAffinity, v128.and(fits, v128.load(affinity + slim)));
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

// NodeResourcesFit's score of any one node: the mean over the resources that it has.
function fitOfOne(base: usize, capacity: usize, nonZeroWantCpu: f64, nonZeroWantMemory: f64): i32 {
  const cpu = entry(base, capacity, ALLOC_CPU);
  const memory = entry(base, capacity, ALLOC_MEMORY);
  const sum = leastExact(cpu, entry(base, capacity, NONZERO_CPU) + nonZeroWantCpu) +
    leastExact(memory, entry(base, capacity, NONZERO_MEMORY) + nonZeroWantMemory);
  return cpu != 0 && memory != 0 ? sum >> 1 : sum;
}

// NodeResourcesBalancedAllocation's score of any one node. Without both resources the pod changes nothing.
function balanceOfOne(base: usize, capacity: usize, wantCpu: f64, wantMemory: f64): i32 {
  const cpu = entry(base, capacity, ALLOC_CPU);
  const memory = entry(base, capacity, ALLOC_MEMORY);
  const difference = cpu == 0 || memory == 0 ? 0 : min((entry(base, capacity, USED_CPU) + wantCpu) / cpu, 1) -
    min((entry(base, capacity, USED_MEMORY) + wantMemory) / memory, 1);
  return 50 + ((50 + <i32> ((1 - abs(difference * 0.5)) * 100) - <i32> entry(base, capacity, BALANCE)) >> 1);
}

// The percentage of two regular nodes that is left with the pod; 0 where more is requested than there is.
@inline
function left2(free: usize, unit: usize, want: v128, zero: v128): v128 {
  return f64x2.pmax(f64x2.mul(f64x2.sub(v128.load(free), want), v128.load(unit)), zero);
}

@inline
function distance2(a: v128, b: v128): v128 {
  return f64x2.abs(f64x2.sub(a, b));
}

// The balance of two regular nodes with the pod, by upstream's operations in upstream's order.
@inline
function exactBalance2(base: usize, capacity: usize, wantCpu: v128, wantMemory: v128): v128 {
  const one = f64x2.splat(1);
  const cpu = f64x2.add(v128.load(column(base, capacity, USED_CPU)), wantCpu);
  const memory = f64x2.add(v128.load(column(base, capacity, USED_MEMORY)), wantMemory);
  const distance = distance2(
    f64x2.pmin(f64x2.div(cpu, v128.load(column(base, capacity, ALLOC_CPU))), one),
    f64x2.pmin(f64x2.div(memory, v128.load(column(base, capacity, ALLOC_MEMORY))), one),
  );
  return f64x2.trunc(f64x2.mul(f64x2.sub(one, f64x2.mul(distance, f64x2.splat(0.5))), f64x2.splat(100)));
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

// Each plug-in has a loop of its own, whose values fit into the registers. They score infeasible nodes too.

// Sets the scores to those of NodeResourcesFit. Returns whether a node in a whole group of four is not regular.
function scoreFit(base: usize, capacity: usize, count: usize, scores: usize, cpu: f64, memory: f64, weight: i32): bool {
  const spareCpu = column(base, capacity, SPARE_CPU);
  const spareMemory = column(base, capacity, SPARE_MEMORY);
  const unitCpu = column(base, capacity, UNIT_CPU);
  const unitMemory = column(base, capacity, UNIT_MEMORY);
  const wantCpu = f64x2.splat(cpu);
  const wantMemory = f64x2.splat(memory);
  const weights = i32x4.splat(weight);
  const bias = f64x2.splat(INTEGER_BIAS);
  const zero = f64x2.splat(0);
  let leastUnit = bias;
  for (let wide: usize = 0; wide < count << 3; wide += 32) {
    if (wide + 32 <= count << 3) {
      leastUnit = f64x2.pmin(leastUnit, f64x2.pmin(v128.load(unitCpu + wide), v128.load(unitCpu + wide, 16)));
    }
    const low = f64x2.add(
      f64x2.trunc(left2(spareCpu + wide, unitCpu + wide, wantCpu, zero)),
      f64x2.trunc(left2(spareMemory + wide, unitMemory + wide, wantMemory, zero)),
    );
    const high = f64x2.add(
      f64x2.trunc(left2(spareCpu + wide + 16, unitCpu + wide + 16, wantCpu, zero)),
      f64x2.trunc(left2(spareMemory + wide + 16, unitMemory + wide + 16, wantMemory, zero)),
    );
    const mean = i32x4.shr_s(narrow(f64x2.add(low, bias), f64x2.add(high, bias)), 1);
    v128.store(scores + (wide >> 1), i32x4.mul(mean, weights));
  }
  return v128.any_true(f64x2.eq(leastUnit, zero));
}

// Adds the scores of NodeResourcesBalancedAllocation. The balance is 100 minus half the distance of the two percentages,
// rounded down. Only where that half is next to a whole number does upstream's rounding matter, and only there is it repeated.
function scoreBalance(base: usize, capacity: usize, count: usize, scores: usize, cpu: f64, memory: f64, weight: i32): void {
  const freeCpu = column(base, capacity, FREE_CPU);
  const freeMemory = column(base, capacity, FREE_MEMORY);
  const unitCpu = column(base, capacity, UNIT_CPU);
  const unitMemory = column(base, capacity, UNIT_MEMORY);
  const balance = column(base, capacity, BALANCE);
  const wantCpu = f64x2.splat(cpu);
  const wantMemory = f64x2.splat(memory);
  const weights = i32x4.splat(weight);
  const zero = f64x2.splat(0);
  const half = f64x2.splat(0.5);
  const margin = f64x2.splat(ROUNDING_MARGIN);
  // The score is 50 + (50 + after - before) / 2, which is (250 - (100 - after) - before) / 2.
  const bias = f64x2.splat(INTEGER_BIAS + 250);
  for (let wide: usize = 0; wide < count << 3; wide += 32) {
    const lowGap = f64x2.mul(half, distance2(
      left2(freeCpu + wide, unitCpu + wide, wantCpu, zero),
      left2(freeMemory + wide, unitMemory + wide, wantMemory, zero),
    ));
    const highGap = f64x2.mul(half, distance2(
      left2(freeCpu + wide + 16, unitCpu + wide + 16, wantCpu, zero),
      left2(freeMemory + wide + 16, unitMemory + wide + 16, wantMemory, zero),
    ));
    let low = f64x2.ceil(f64x2.add(lowGap, margin));
    let high = f64x2.ceil(f64x2.add(highGap, margin));
    const lowUnsure = v128.xor(low, f64x2.ceil(f64x2.sub(lowGap, margin)));
    if (v128.any_true(v128.or(lowUnsure, v128.xor(high, f64x2.ceil(f64x2.sub(highGap, margin)))))) {
      low = f64x2.sub(f64x2.splat(100), exactBalance2(base + wide, capacity, wantCpu, wantMemory));
      high = f64x2.sub(f64x2.splat(100), exactBalance2(base + wide + 16, capacity, wantCpu, wantMemory));
    }
    const doubled = narrow(
      f64x2.sub(bias, f64x2.add(low, v128.load(balance + wide))),
      f64x2.sub(bias, f64x2.add(high, v128.load(balance + wide, 16))),
    );
    const at = scores + (wide >> 1);
    v128.store(at, i32x4.add(v128.load(at), i32x4.mul(i32x4.shr_s(doubled, 1), weights)));
  }
}

// Adds `weight` times the normalized values of a slot's column.
function scoreNormalized(raw: usize, count: usize, scores: usize, most: i32, weight: i32): void {
  const divisor = f64x2.splat(<f64> most);
  const weights = i32x4.splat(weight);
  for (let slim: usize = 0; slim < count << 2; slim += 16) {
    const weighted = i32x4.mul(normalized4(v128.load(raw + slim), divisor), weights);
    v128.store(scores + slim, i32x4.add(v128.load(scores + slim), weighted));
  }
}

/**
 * Scores the nodes that `filter` found feasible (-1 for the others) and finds the best score and how many have it.
 * The weights are whole numbers; 0: that plugin stays out, as NodeResourcesBalancedAllocation does for a pod that
 * requests neither cpu nor memory.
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
  fitWeight: i32,
  balanceWeight: i32,
  taintsWeight: i32,
  affinityWeight: i32,
): void {
  const hasIrregular = scoreFit(base, capacity, count, scores, nonZeroWantCpu, nonZeroWantMemory, fitWeight);
  if (balanceWeight != 0) scoreBalance(base, capacity, count, scores, cpu, memory, balanceWeight);
  // The last group is always looked at here, because the entries behind the last node have no unit either.
  for (let i: usize = hasIrregular ? 0 : count & ~3; i < count; i++) {
    const node = base + (i << 3);
    if (entry(node, capacity, UNIT_CPU) != 0) continue;
    const fit = fitOfOne(node, capacity, nonZeroWantCpu, nonZeroWantMemory);
    store<i32>(scores + (i << 2), fitWeight * fit + balanceWeight * balanceOfOne(node, capacity, cpu, memory));
  }
  const maxTaints = load<i32>(result + RESULT_MAX_TAINTS * 4);
  const maxAffinity = load<i32>(result + RESULT_MAX_AFFINITY * 4);
  // TaintToleration is reversed: 100 - normalized.
  if (maxTaints != 0) scoreNormalized(slot + SLOT_TAINTS * capacity * 4, count, scores, maxTaints, -taintsWeight);
  if (maxAffinity != 0) scoreNormalized(slot + SLOT_AFFINITY * capacity * 4, count, scores, maxAffinity, affinityWeight);

  const untainted = i32x4.splat(100 * taintsWeight);
  const zero = i32x4.splat(0);
  let best = i32x4.splat(-1);
  for (let slim: usize = 0; slim < count << 2; slim += 16) {
    // All bits set is -1.
    const total = v128.or(i32x4.add(v128.load(scores + slim), untainted), i32x4.gt_s(v128.load(reasons + slim), zero));
    v128.store(scores + slim, total);
    best = i32x4.max_s(best, total);
  }
  const most = maxLane(best);
  const wanted = i32x4.splat(most);
  let ties = zero;
  for (let slim: usize = 0; slim < count << 2; slim += 16) {
    ties = i32x4.sub(ties, i32x4.eq(v128.load(scores + slim), wanted));
  }
  store<i32>(result + RESULT_BEST * 4, most);
  store<i32>(result + RESULT_TIES * 4, most < 0 ? 0 : sumLanes(ties));
}

/** The index of the `tie`-th node (from 0) whose score is `best`; -1 when there are not so many. */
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
