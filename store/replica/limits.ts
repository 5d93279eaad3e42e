/** The largest command. It must fit in one append frame, and a peer's buffer must hold several such frames. */
export const maxCommandBytes = 8 * 1024 * 1024;
/** The most reads that may wait for a read index. Further ones are rejected. */
export const maxWaitingReads = 65_536;
/** A proposal or read times out after this many election timeouts, but no sooner than `minRequestMs`. */
export const requestTimeoutElections = 10;
export const minRequestMs = 4_000;
/** A leader whose save hangs for this many election timeouts stops its heartbeats, so that another is elected. */
export const stuckDiskElections = 3;
/** A snapshot is due after this many entries, unless the log is smaller than the last snapshot and so cheaper to replay. */
export const defaultSnapshotEntries = 20_000;
/** The log size in bytes at which a snapshot is due, for large entries. */
export const snapshotLogBytes = 96 * 1024 * 1024;
/**
 * The newest log data that stays in memory for followers that have not acknowledged it; the overflow buffers as much
 * again. It is small so that entries die in V8's young generation instead of waiting for a major GC.
 */
export const defaultLogResidentBytes = 256 * 1024;
/** The fraction of `snapshotEntries` kept after a snapshot, so that a slightly lagging follower needs no snapshot. */
export const retainedEntriesFraction = 0.5;
/** Creating a snapshot blocks the event loop for about this long at a time. */
export const snapshotTimeSliceMs = 5;
/** How often a member advances its watermark to the end of its log. */
export const watermarkIntervalMs = 250;
/** A quiescent follower wakes when the leader has been silent for this many of its slow heartbeats. */
export const missedQuiescedHeartbeats = 2;
