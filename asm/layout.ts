/**
 * The kernel's memory layout, which must match asm/assembly/layout.ts (scheduler/hot/hot_test.ts compares the two).
 * Node columns hold one float64 per node. A slot holds three int32 columns for one pod signature: the static plugins'
 * code (0 passes), the number of untolerated PreferNoSchedule taints, and the summed weights of preferred node
 * affinity terms.
 */
export const nodeColumns = {
  allocCpu: 0,
  allocMemory: 1,
  allocEphemeral: 2,
  allocPods: 3,
  usedCpu: 4,
  usedMemory: 5,
  usedEphemeral: 6,
  usedPods: 7,
  nonZeroCpu: 8,
  nonZeroMemory: 9,
  balance: 10,
  // The kernel computes the remaining columns from those above.
  freeCpu: 11,
  freeMemory: 12,
  freeEphemeral: 13,
  freePods: 14,
  fitCpu: 15,
  fitMemory: 16,
  balanceCpu: 17,
  balanceMemory: 18,
  unsure: 19,
} as const;
export const nodeColumnCount = 20;

/** The `balance` of every node under the score of versions before 1.36, which the kernel then gets by doubling. */
export const absoluteBalanceBaseline = 150;

/** The float64 columns of each resource of a scoring strategy. The kernel computes the last two. */
export const scoredColumns = { allocatable: 0, used: 1, free: 2, unit: 3 } as const;
export const scoredColumnCount = 4;
/** A node's sum has the weights from this bit on, and the weighted scores below, which bounds the total weight. */
export const termWeightShift = 18;
export const maxStrategyWeight = Math.floor(2 ** termWeightShift / 100);
/** A table has a term for each percentage from 0 to 100, and zeros for the kernel's own marks. */
export const termTableLength = 104;

export const signatureCacheColumns = { code: 0, taints: 1, affinity: 2 } as const;
export const signatureCacheColumnCount = 3;

/** NodeResourcesFit's bits in a node's filter reason. The low byte holds the static plugins' code. */
export const insufficientPodsBit = 1 << 8;
export const insufficientCpuBit = 1 << 9;
export const insufficientMemoryBit = 1 << 10;
export const insufficientEphemeralBit = 1 << 11;
/** Marks an index that holds no node. */
export const absentNodeCode = 255;

/** Indexes into the int32 result block. */
export const resultWordIndexes = { feasible: 0, maxTaints: 1, maxAffinity: 2, best: 3, ties: 4 } as const;
export const resultWordCount = 8;
