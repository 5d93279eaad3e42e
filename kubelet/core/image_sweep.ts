/** An image on the node, as the sweep knows it. Times are milliseconds of any one clock. */
export interface SweptImage {
  readonly id: string;
  readonly sizeBytes: number;
  /** Whether a pod of this node uses the image. */
  readonly isInUse: boolean;
  readonly isPinned: boolean;
  readonly firstSeenMs: number;
  readonly lastUsedMs: number;
}

export interface SweepLimits {
  /** Beginning at this part of the disk in use images go, until it is the other. Percent. */
  readonly highPercent: number;
  readonly lowPercent: number;
  readonly minAgeMs: number;
}

/** How many bytes have to go; 0: none. */
export function bytesToFree(disk: { totalBytes: number; freeBytes: number }, limits: SweepLimits): number {
  if (disk.totalBytes <= 0) return 0;
  const usedPercent = 100 - Math.floor(disk.freeBytes * 100 / disk.totalBytes);
  if (usedPercent < limits.highPercent) return 0;
  return Math.max(0, Math.floor(disk.totalBytes * (100 - limits.lowPercent) / 100) - disk.freeBytes);
}

/** The images that may go, the longest unused first. */
export function sweepOrder(images: readonly SweptImage[], nowMs: number, limits: SweepLimits): SweptImage[] {
  return images
    .filter((each) => !each.isInUse && !each.isPinned && nowMs - each.firstSeenMs >= limits.minAgeMs)
    .toSorted((a, b) => a.lastUsedMs - b.lastUsedMs || a.firstSeenMs - b.firstSeenMs);
}
