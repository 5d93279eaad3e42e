/** Bytes of one log segment, preallocated with zeros so that a sync changes no file size. A larger frame gets its own. */
export const segmentBytes = 16 * 1024 * 1024;
/** A new log's first segment is small, because a cluster's first start preallocates three of them on one disk. */
export const firstSegmentBytes = 512 * 1024;
/** The most obsolete segments kept for reuse, unless one snapshot freed more than that. */
export const maxRecycledSegments = 6;
/** The next segment is preallocated once this fraction of the current one is written. */
export const preallocateAtFraction = 0.25;
/** Preallocation and snapshots are synced in chunks of this size, so that WAL syncs can run in between. */
export const writeChunkBytes = 512 * 1024;
/** Snapshots kept: the newest, and the one before it in case the newest cannot be read. */
export const snapshotsKept = 2;
/** The largest buffer that the log keeps between two writes. */
export const maxKeptFrameBytes = 1024 * 1024;
