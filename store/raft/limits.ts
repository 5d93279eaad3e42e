/** Bounds of the core. Relations are asserted in limits_test.ts. */
export interface RaftLimits {
  /** Unacknowledged appends per member. 64 x 256 KiB saturate a 1 Gbit/s link with a 0.1 s round trip. */
  readonly maxInflightAppends: number;
  /** Command bytes in one append; one entry always fits, whatever its size. */
  readonly maxAppendBytes: number;
  /** Command bytes proposed and not yet committed; beyond it proposals are refused. */
  readonly maxUncommittedBytes: number;
  /** Entries proposed and not yet committed; beyond it proposals are refused. */
  readonly maxUncommittedEntries: number;
  /** Reads waiting for a quorum; beyond it reads are refused. */
  readonly maxPendingReads: number;
  /** The most entries returned by one `ready()`, so that applying a backlog does not starve message handling. */
  readonly maxApplyEntries: number;
}

export const raftLimits: RaftLimits = {
  maxInflightAppends: 64,
  maxAppendBytes: 256 * 1024,
  maxUncommittedBytes: 64 * 1024 * 1024,
  maxUncommittedEntries: 16_384,
  maxPendingReads: 16_384,
  maxApplyEntries: 1024,
};

/** Members that lost the leader together campaign this far apart: a round trip each for the pre-vote and vote. */
export const lostLeaderStaggerTicks = 2;

/**
 * How many campaigns use a short timeout after startup, before any leader is known. There are only a few, so that
 * repeated split votes on a slow network fall back to the normal timeout.
 */
export const earlyCampaigns = 3;

/** The election timeout is this multiple of the longest silence from which the peer recently recovered. */
export const silenceTimeoutFactor = 3;
/** A silence of this many times a save's duration is expected, because a peer may wait for several saves in a row. */
export const saveSilenceFactor = 3;
/** How long a save that outlasted the election timeout is remembered, since the next snapshot may repeat it. */
export const stalledDiskTicks = 4_800;
/** The election timeout grows to at most this multiple of its minimum. */
export const maxElectionTimeoutFactor = 8;
/** A leader counts a follower as unreachable after a silence of this many minimum election timeouts. */
export const followerTimeoutFactor = 1.5;
/** The length of the window for past silences. Each is remembered for one to two windows. */
export const silenceWindowTicks = 400;
/** The most entries that are batched for a follower outside the quorum. A larger batch is sent immediately. */
export const maxBatchedEntries = 32;
/** The most ticks for which such a batch grows. */
export const maxBatchTicks = 4;
/** A follower with more unacknowledged appends is not relied on for the next quorum. */
export const maxPromptInflight = 1;
/** A leader transfer is aborted after this many election timeouts. */
export const leaderTransferElections = 3;
