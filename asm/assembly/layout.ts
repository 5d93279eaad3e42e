// @ts-nocheck: AssemblyScript, compiled by asm/compiler.
// The memory layout, which must match asm/layout.ts (scheduler/hot/hot_test.ts compares the two).
// Offsets are in elements.

// Indexes of the float64 columns, which hold one value per node. Column c starts at base + c * capacity * 8.
export const ALLOC_CPU: usize = 0;
export const ALLOC_MEMORY: usize = 1;
export const ALLOC_EPHEMERAL: usize = 2;
export const ALLOC_PODS: usize = 3;
export const USED_CPU: usize = 4;
export const USED_MEMORY: usize = 5;
export const USED_EPHEMERAL: usize = 6;
export const USED_PODS: usize = 7;
export const NONZERO_CPU: usize = 8;
export const NONZERO_MEMORY: usize = 9;
export const BALANCE: usize = 10;
// Written by `derive`: allocatable minus used.
export const FREE_CPU: usize = 11;
export const FREE_MEMORY: usize = 12;
export const FREE_EPHEMERAL: usize = 13;
export const FREE_PODS: usize = 14;
// Written by `derive` too, as two vectors of 32-bit lanes for each group of four nodes.
export const FIT_CPU: usize = 15;
export const FIT_MEMORY: usize = 16;
export const BALANCE_CPU: usize = 17;
export const BALANCE_MEMORY: usize = 18;
// Scratch space of `score`.
export const UNSURE: usize = 19;

// Each resource of a scoring strategy has these float64 columns. `deriveScored` writes the last two.
export const SCORED_ALLOCATABLE: usize = 0;
export const SCORED_USED: usize = 1;
export const SCORED_FREE: usize = 2;
export const SCORED_UNIT: usize = 3;
export const TERM_WEIGHT_SHIFT: i32 = 18;

// A slot caches the static plugins' results for one pod signature, in three int32 columns.
export const SLOT_CODE: usize = 0;
export const SLOT_TAINTS: usize = 1;
export const SLOT_AFFINITY: usize = 2;

// A node's filter reason is an int32: 0 if feasible, else a static plugin's code (low byte) or these NodeResourcesFit
// bits.
export const BIT_PODS: i32 = 1 << 8;
export const BIT_CPU: i32 = 1 << 9;
export const BIT_MEMORY: i32 = 1 << 10;
export const BIT_EPHEMERAL: i32 = 1 << 11;

// Indexes into the int32 result block.
export const RESULT_FEASIBLE: usize = 0;
export const RESULT_MAX_TAINTS: usize = 1;
export const RESULT_MAX_AFFINITY: usize = 2;
export const RESULT_BEST: usize = 3;
export const RESULT_TIES: usize = 4;
