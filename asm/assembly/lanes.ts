// deno-fmt-ignore-file: the formatter drops the decorators that AssemblyScript needs.
// @ts-nocheck: AssemblyScript, compiled by asm/compiler; its types (usize, v128, ...) are not TypeScript's.
// The helpers for columns and vectors that the kernels share.

/** 2^52. Adding it to a small number rounds that to the nearest integer, which is left in the low 32 bits. */
export const INTEGER_BIAS: f64 = 4503599627370496.0;

@inline
export function column(base: usize, capacity: usize, index: usize): usize {
  return base + index * capacity * 8;
}

// Reads column `index` for the node at `base`.
@inline
export function entry(base: usize, capacity: usize, index: usize): f64 {
  return load<f64>(column(base, capacity, index));
}

// Packs the low halves of the int64 lanes of two vectors into one vector of four nodes.
@inline
export function narrow(low: v128, high: v128): v128 {
  return v128.shuffle<i32>(low, high, 0, 2, 4, 6);
}

@inline
export function maxLane(x: v128): i32 {
  return max(
    max(i32x4.extract_lane(x, 0), i32x4.extract_lane(x, 1)),
    max(i32x4.extract_lane(x, 2), i32x4.extract_lane(x, 3)),
  );
}
