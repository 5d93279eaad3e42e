/** Limits on a single patch, the same as upstream's. */
export const patchLimits = {
  operationsMax: 10_000,
  /** The total JSON size that the `copy` operations of one patch may add. */
  copiedBytesMax: 3 * 1024 * 1024,
} as const;
