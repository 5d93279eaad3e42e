/** Bounds of the etcd facade and of the client of a real etcd. Sizes in bytes, times in milliseconds. */
export const etcdLimits = {
  /** A watch is paused when its unsent responses exceed this, and resumes from history once the client catches up. */
  streamCongestedBytes: 4 * 1024 ** 2,
  /** With `fragment` set, larger watch responses are split. This is etcd's request limit plus overhead. */
  fragmentBytes: 2 * 1024 ** 2,
  /** The delay before a watch that lost its member, or a progress request that it could not answer, is retried. */
  watchRetryMs: 50,
  /** A client that requires a leader gets an error after this long without one: three etcd election timeouts. */
  leaderlessMs: 3_000,
  /** The renewals of one stream that are under way at once. Further requests are read when these are answered. */
  keepAlivesAtOnce: 256,
  /** The calls that a gateway has under way at the store, which refuses more than 2,048. Further ones wait. */
  storeCallsMax: 1_024,
  /** The longest that a call waits for its member to have a leader, and again for its turn. */
  admissionWaitMs: 5_000,
  /** How often a gateway asks its member for the leader, the term and the revision. */
  statusIntervalMs: 1_000,
  leaderlessStatusIntervalMs: 50,
  /** A gateway that starts waits this long for its member. If that is down, it starts without listening. */
  firstContactWaitMs: 1_000,
  listenRetryMs: 1_000,
  /** The longest that a gateway's first calls wait for the term, which their responses carry. */
  firstStatusWaitMs: 200,
  /** A gateway disconnects from the store after one to two such periods without a call. */
  gatewayIdleMs: 15_000,
  leaseTtlSecondsMax: 9_000_000_000,
  /** Shorter TTLs are raised to this: 1.5 times etcd's election timeout, rounded up. */
  leaseTtlSecondsMin: 2,
  /** The lease TTL for a lock or election request that has no lease, as in etcd's sessions. */
  sessionTtlSeconds: 60,
  /** The size of one snapshot message, and the bytes generated before yielding to the event loop. */
  snapshotBlobBytes: 32 * 1024,
  snapshotTurnBytes: 256 * 1024,
  /** A snapshot restarts if its revision is compacted meanwhile, up to this many attempts. */
  snapshotAttempts: 3,
  snapshotsMax: 2,
  /** The pause after every member of a real etcd has been tried. */
  memberRetryMs: 50,
  /** The compaction interval for a real etcd, which is kube-apiserver's default. */
  compactionIntervalMs: 300_000,
} as const;

/** The etcd version that we announce. Below 3.5.13, kube-apiservers would ask for no progress notifications. */
export const announcedVersion = "3.6.8";
export const announcedStorageVersion = "3.6.0";
