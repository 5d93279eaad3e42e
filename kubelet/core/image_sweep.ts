/** An image as garbage collection sees it. All times must come from the same clock. */
export interface GcImage {
  readonly id: string;
  readonly sizeBytes: number;
  /** Whether a pod of this node uses the image. */
  readonly isInUse: boolean;
  readonly isPinned: boolean;
  readonly firstSeenMs: number;
  readonly lastUsedMs: number;
}

export interface ImageGcPolicy {
  /** The disk usage at which image garbage collection starts. It stops at `lowPercent`. */
  readonly highPercent: number;
  readonly lowPercent: number;
  readonly minAgeMs: number;
}

/** Returns the number of bytes that garbage collection must free, or 0 below the high threshold. */
export function bytesToFree(disk: { totalBytes: number; freeBytes: number }, limits: ImageGcPolicy): number {
  if (disk.totalBytes <= 0) return 0;
  const usedPercent = 100 - Math.floor(disk.freeBytes * 100 / disk.totalBytes);
  if (usedPercent < limits.highPercent) return 0;
  return Math.max(0, Math.floor(disk.totalBytes * (100 - limits.lowPercent) / 100) - disk.freeBytes);
}

/** Returns the images that may be removed, least recently used first. */
export function imageGcOrder(images: readonly GcImage[], nowMs: number, limits: ImageGcPolicy): GcImage[] {
  return images
    .filter((each) => !each.isInUse && !each.isPinned && nowMs - each.firstSeenMs >= limits.minAgeMs)
    .toSorted((a, b) => a.lastUsedMs - b.lastUsedMs || a.firstSeenMs - b.firstSeenMs);
}
