import { invariant } from "../base/assert.ts";

/** Every bound of the store, by name. Sizes in bytes, times in milliseconds unless the name says otherwise. */
export const storeLimits = {
  /** One encoded transaction; etcd's default (1.5 MiB). */
  requestBytesMax: 1_572_864,
  /** The most comparisons or operations per transaction branch, as in etcd. Nested transactions share the budget. */
  txnOperationsMax: 128,
  /** The default quota, as in etcd. Above it puts are rejected, but deletes and compaction still work. */
  databaseBytesMax: 2 * 1024 ** 3,
  /** A larger range response fails with TooLarge, so callers must paginate with `limit`. */
  rangeResponseBytesMax: 128 * 1024 ** 2,
  /** Longer messages are split into several frames. */
  fragmentBytesMax: 4 * 1024 ** 2,
  /** The largest message that is reassembled from fragments. A larger one closes the connection. */
  messageBytesMax: 512 * 1024 ** 2,
  /** Pairs are copied out of larger messages, so that one retained pair does not keep the whole message alive. */
  sharedMessageBytesMax: 64 * 1024,

  /** Paging for full reads of the store: the target page size, and the key limits of the first and later pages. */
  pageBytes: 1024 ** 2,
  pageKeysFirst: 100,
  pageKeysMax: 1_000,

  leaseTtlSecondsMin: 1,
  leaseTtlSecondsMax: 9_000_000_000,
  leasesMax: 1_000_000,
  /** The shortest time between two checks for expired leases, and so the longest that an expiry is late. */
  leaseExpiryIntervalMs: 500,
  /** Leases proposed for revocation in one interval. */
  leaseExpiryBatch: 500,
  /** The lease checkpoint interval, which bounds how far a leader change extends a lease. It is etcd's default. */
  leaseCheckpointIntervalMs: 300_000,
  /** Leases in one checkpoint; etcd's maximum. */
  leaseCheckpointBatch: 1_000,

  /** History entries one pass over unsynced watches may look at before it yields the event loop. */
  watchSyncBudgetEntries: 20_000,
  /** A catch-up batch ends at the first revision boundary after reaching either limit. */
  watchDeliveryEventsMax: 1_000,
  watchDeliveryBytesMax: 1024 ** 2,
  watchSyncRetryMs: 10,
  watchProgressIntervalMs: 5_000,
  watchesPerConnectionMax: 10_000,
  /** Above this many queued bytes a connection's watches wait and catch up from history. */
  connectionCongestedBytes: 4 * 1024 ** 2,
  /** A connection with more queued bytes is considered dead and is closed. */
  connectionBufferedBytesMax: 256 * 1024 ** 2,
  /** The most pending requests per connection. Further ones fail with Overloaded. */
  connectionInFlightMax: 4_096,
  connectionsMax: 1_024,

  /** The most requests in flight per client connection. It is below the server's limit, so it is reached first. */
  clientInFlightMax: 2_048,
  /** The most calls per client that may wait for a leader. */
  clientWaitingMax: 8_192,
  clientReconnect: { initialMs: 10, maxMs: 500 },
  clientRetryMs: 10,
  /** How long after a leader change the client still waits for responses from the old leader. */
  clientLeaderGraceMs: 300,
  clientSweepMs: 100,
  /** After this long without a response, a client wakes quiescent members so that they check on the leader. */
  clientOverdueMs: 25,
  /** After this long without a connection to the leader, a client suspects that it is a new member. */
  clientMembersMs: 500,
  /** The most members that a client connects to, including discovered ones. */
  clientEndpointsMax: 16,
  requestTimeoutMs: 5_000,
  /** Servers report the leader every `serverBeatMs`. A client drops a connection after `clientSilenceMs` of silence. */
  serverBeatMs: 1_000,
  clientSilenceMs: 4_000,
  /** A member that has known no leader for this many election timeouts ends its watches. */
  leaderlessElections: 8,

  /** The revisions of history that automatic compaction retains. */
  compactionRetentionRevisions: 100_000,
  /** History may take this share of the quota even if the current values leave less. */
  historyQuotaShareMin: 1 / 32,
  compactionIntervalMs: 10_000,
  /** The samples per retention period in periodic compaction. History is kept at most one sample interval too long. */
  compactionSamples: 10,
  /** How much recent history stays in memory. The values of older, superseded versions spill to disk. */
  historyResidentBytes: 4 * 1024 ** 2,
  historyResidentEntries: 1_024,
  /** Shorter values stay in memory, because spilling them would not save anything. */
  overflowValueBytesMin: 128,
  /** Overflow files are small, because they are freed and flushed one whole file at a time. */
  overflowFileBytes: 4 * 1024 ** 2,
  /** History entries freed per applied command and per idle step after a compaction. */
  compactionStepEntries: 256,
  compactionStepMs: 2,

  /** Defragmentation pauses for `defragmentPauseMs` after moving this many values or bytes. */
  defragmentStepValues: 256,
  defragmentStepBytes: 256 * 1024,
  defragmentPauseMs: 2,
  defragmentTimeoutMs: 600_000,

  /** How many times, and at what interval, a member reports its full disk to the leader. */
  noSpaceTries: 5,
  noSpaceRetryMs: 200,
  /** How often a member checks whether a NoSpace alarm can end. */
  spaceCheckMs: 2_000,

  hashCheckIntervalMs: 10_000,
  /**
   * The data covered by one hash request, and the requests per check (16 MiB in total). Requests are small because old
   * values may have to be read from disk one by one.
   */
  hashCheckBytes: 64 * 1024,
  hashCheckQuestions: 256,
  /** The retry interval and count for a member that must catch up before it can respond to a hash request. */
  hashCheckAnswerMs: 20,
  hashCheckAnswerTries: 50,
} as const;

invariant(storeLimits.clientInFlightMax < storeLimits.connectionInFlightMax, "the client's bound must be met first");
invariant(storeLimits.connectionCongestedBytes < storeLimits.connectionBufferedBytesMax, "congested comes before dead");
invariant(storeLimits.serverBeatMs * 3 < storeLimits.clientSilenceMs, "three beats may be lost");
invariant(storeLimits.rangeResponseBytesMax < storeLimits.connectionBufferedBytesMax, "one answer must fit");
invariant(storeLimits.watchDeliveryBytesMax <= storeLimits.connectionCongestedBytes, "one delivery must not congest");
