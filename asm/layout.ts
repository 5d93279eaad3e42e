/**
 * The kernel's memory layout, which must match asm/assembly/layout.ts (layout_test.ts checks this). Node columns hold
 * one float64 per node. A slot holds three int32 columns for one pod signature: the static plugins' code (0 passes),
 * the number of untolerated PreferNoSchedule taints, and the summed weights of preferred node affinity terms.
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
