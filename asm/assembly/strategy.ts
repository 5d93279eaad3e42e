// deno-fmt-ignore-file: the formatter drops the decorators that AssemblyScript needs.
// @ts-nocheck: AssemblyScript, compiled by asm/compiler; its types (usize, v128, ...) are not TypeScript's.
// Scores by a configured strategy of NodeResourcesFit, one resource at a time. Each resource adds a term to each node's
// int32 sum: the resource's weight from bit TERM_WEIGHT_SHIFT on, and its weighted score below. A table gives the term for
// each whole percentage that is left free, so the kernel does not know which strategy it runs.
import { SCORED_ALLOCATABLE, SCORED_FREE, SCORED_UNIT, SCORED_USED, TERM_WEIGHT_SHIFT } from "./layout.ts";
import { column, entry, INTEGER_BIAS, maxLane, narrow } from "./lanes.ts";

// The percentage `free - want * unit` has five rounding errors, less than 2^-44.5 in all. Up to this capacity, a true
// percentage that is not whole is at least 2^-43 from the next whole one. So the nudge makes every rounding exact.
const MAX_CAPACITY: f64 = 8796093022208; // 2^43
const NUDGE: f64 = 1.0 / 17592186044416.0; // 2^-44
// These percentages mark a node that lacks the resource, and one that needs int64. Their terms in the table are 0.
const LACKING: i32 = 101;
const HUGE: i32 = 102;

/**
 * Computes a node's SCORED_FREE and SCORED_UNIT for one resource.
 * @param roundsUp 1 if the free percentage is rounded up, as it is when the used one is rounded down
 */
export function deriveScored(columns: usize, capacity: usize, index: usize, roundsUp: i32): void {
  const base = columns + index * 8;
  const allocatable = entry(base, capacity, SCORED_ALLOCATABLE);
  const isRegular = allocatable > 0 && allocatable <= MAX_CAPACITY;
  // The bias turns the later rounding to the nearest integer into a floor or a ceiling.
  const free = (allocatable - entry(base, capacity, SCORED_USED)) * 100 / allocatable + (roundsUp != 0 ? 0.5 - NUDGE : NUDGE - 0.5);
  store<f64>(column(base, capacity, SCORED_FREE), isRegular ? free : <f64> (allocatable > 0 ? HUGE : LACKING));
  store<f64>(column(base, capacity, SCORED_UNIT), isRegular ? 100 / allocatable : 0);
}

@inline
function left2(free: v128, unit: v128, want: v128): v128 {
  return f64x2.add(f64x2.pmax(f64x2.sub(free, f64x2.mul(want, unit)), f64x2.splat(0)), f64x2.splat(INTEGER_BIAS));
}

// Returns, for four nodes, the whole percentage that is free after placing the pod.
@inline
function left4(free: usize, unit: usize, want: v128): v128 {
  return narrow(left2(v128.load(free), v128.load(unit), want), left2(v128.load(free, 16), v128.load(unit, 16), want));
}

/**
 * Adds one resource's terms to `sums`.
 * @param step the difference of successive terms if it is constant, which saves the look-ups; otherwise 0
 */
export function addScored(
  base: usize,
  capacity: usize,
  count: usize,
  sums: usize,
  wanted: f64,
  table: usize,
  step: i32,
  roundsUp: i32,
): void {
  const free = column(base, capacity, SCORED_FREE);
  const unit = column(base, capacity, SCORED_UNIT);
  const want = f64x2.splat(wanted);
  let most = i32x4.splat(0);
  if (step != 0) {
    const first = v128.load32_splat(table);
    const steps = i32x4.splat(step);
    const lacking = i32x4.splat(LACKING);
    for (let offset32: usize = 0; offset32 < count << 2; offset32 += 16) {
      const left = left4(free + (offset32 << 1), unit + (offset32 << 1), want);
      const terms = v128.and(i32x4.add(first, i32x4.dot_i16x8_s(left, steps)), i32x4.gt_s(lacking, left));
      v128.store(sums + offset32, i32x4.add(v128.load(sums + offset32), terms));
      most = i32x4.max_s(most, left);
    }
  } else {
    const tables = i32x4.splat(<i32> table);
    for (let offset32: usize = 0; offset32 < count << 2; offset32 += 16) {
      const left = left4(free + (offset32 << 1), unit + (offset32 << 1), want);
      const at = i32x4.add(tables, i32x4.shl(left, 2));
      let terms = v128.load32_zero(<usize> i32x4.extract_lane(at, 0));
      terms = v128.load32_lane(<usize> i32x4.extract_lane(at, 1), terms, 1);
      terms = v128.load32_lane(<usize> i32x4.extract_lane(at, 2), terms, 2);
      terms = v128.load32_lane(<usize> i32x4.extract_lane(at, 3), terms, 3);
      v128.store(sums + offset32, i32x4.add(v128.load(sums + offset32), terms));
      most = i32x4.max_s(most, left);
    }
  }
  if (maxLane(most) < HUGE) return;
  for (let i: usize = 0; i < count; i++) {
    if (load<f64>(free + i * 8) != <f64> HUGE) continue;
    const allocatable = entry(base + i * 8, capacity, SCORED_ALLOCATABLE);
    const requested = min(entry(base + i * 8, capacity, SCORED_USED) + wanted, allocatable);
    const wide = <i64> allocatable;
    const left = ((wide - <i64> requested) * 100 + (roundsUp != 0 ? wide - 1 : 0)) / wide;
    store<i32>(sums + i * 4, load<i32>(sums + i * 4) + load<i32>(table + <usize> left * 4));
  }
}

/** Adds `weight` times each node's weighted mean to `scores`, and clears `sums`. @param rounding 0.5 or 0 for a floor */
export function addMeans(sums: usize, count: usize, scores: usize, weight: i32, rounding: f32): void {
  const weights = i32x4.splat(weight);
  const roundings = f32x4.splat(rounding);
  const scoreBits = i32x4.splat((1 << TERM_WEIGHT_SHIFT) - 1);
  // Adding 2^23 to a small whole number leaves that number in the low bits.
  const bias = f32x4.splat(8388608);
  const one = i32x4.splat(1);
  for (let offset32: usize = 0; offset32 < count << 2; offset32 += 16) {
    const sum = v128.load(sums + offset32);
    v128.store(sums + offset32, i32x4.splat(0));
    // Both numbers are below 2^18, so a quotient that is no multiple of a half is not rounded to one.
    const mean = f32x4.div(
      f32x4.convert_i32x4_s(v128.and(sum, scoreBits)),
      f32x4.convert_i32x4_s(i32x4.max_s(i32x4.shr_u(sum, TERM_WEIGHT_SHIFT), one)),
    );
    const whole = v128.xor(f32x4.add(f32x4.trunc(f32x4.add(mean, roundings)), bias), bias);
    v128.store(scores + offset32, i32x4.add(v128.load(scores + offset32), i32x4.mul(whole, weights)));
  }
}
