/** The apiserver's limits. Sizes are in bytes and durations in milliseconds, unless named otherwise. */
export const limits = {
  /** Largest request body; upstream's MaxRequestBodyBytes. */
  requestBodyBytes: 3 * 1024 * 1024,
  /** The timeout for receiving a request body; upstream's --request-timeout. */
  requestBodyMs: 60_000,
  /** The maximum concurrent read-only and mutating requests, excluding long-running ones. */
  readsInFlight: 400,
  mutationsInFlight: 200,
  /** How long shutdown waits for in-flight requests. */
  drainMs: 10_000,
  /** How long a request may wait for a seat at its priority level. */
  queueWaitMs: 15_000,
  requestSeries: 4096,
  /** The maximum number of users in the FlowSchema cache, which is cleared when full. */
  flowUsers: 4096,
  /** Caps on a priority level's queue count and hand size. Larger configured values are clamped. */
  flowQueues: 4096,
  flowHandSize: 60,
  /** The maximum concurrent watches, followed logs, and exec and attach sessions. */
  longRunning: 20_000,
  retryAfterSeconds: 1,

  /** Events buffered per resource for resuming watches. Older ones are read from the store. */
  ringEvents: 4096,
  /** The byte limit of that buffer, since a single CRD can take hundreds of kilobytes. */
  ringBytes: 16 * 1024 * 1024,
  /** Events older than this many bookmark periods are evicted, down to `ringEventsMin`, to save idle memory. */
  ringPeriods: 2,
  ringEventsMin: 100,
  /** A starting cache loads this many revisions in the past, so that its ring buffers have some history. */
  ringRevisions: 4096,
  /** Limits on unsent data per watcher. Exceeding either closes the watch, and the client resumes it. */
  watcherPendingBytes: 8 * 1024 * 1024,
  watcherPendingEvents: 16_384,
  /** Events that arrive within this time of a watch's last flush are batched. */
  watchFlushMs: 2,
  /** Immediate flushes allowed in a burst after idling, e.g. for a pod's creation and then its binding. */
  watchFlushesSaved: 3,
  /** The flush interval is at least this per flushed watcher, so flushing takes at most half of the server's time. */
  watchFlushMsAWrite: 0.05,
  /** Under continuous events the interval doubles up to this, for clients that specified no delay. */
  watchFlushMsBusy: 8,
  /** The upper bound of the flush interval, regardless of the number of watchers. */
  watchFlushMsLoaded: 50,
  /** The flush intervals available to clients that specify a tolerable delay, in ascending order. */
  watchGatherMs: [10, 25, 50, 100, 250, 500],
  /** The most open write streams, in all and of one user. A further one ends the oldest. */
  writeStreams: 1_024,
  writeStreamsPerUser: 32,
  /** A write stream ends when its client has left this many bytes of responses unread. */
  writeStreamUnreadBytes: 4 * 1024 * 1024,
  chunkBytes: 64 * 1024,
  /** Larger responses are gzipped if the client accepts it; upstream's defaultGzipThresholdBytes. */
  gzipBytes: 128 * 1024,
  /** Lists larger than this are streamed rather than concatenated in memory. */
  listJoinBytes: 2 * 1024 * 1024,
  /** The number of recent events per resource whose encoded frames are cached for later watchers. */
  ringFrames: 64,
  knownAcceptHeaders: 128,
  /** The combinations of method and headers for which a batch or a write stream keeps a Request. */
  sharedRequests: 8,
  /** The maximum concurrent watches that start before the ring buffer and read from the store. */
  historicWatches: 256,
  /** Keys per page when a cache loads, or a list is read at an old revision. */
  rangePageKeys: 1000,
  /** The backoff for reopening the store watch. */
  rewatch: { initialMs: 20, maxMs: 2000 },
  /** How long a request waits until the cache has reached a revision. */
  cacheWaitMs: 3000,
  /** How often a waiting request asks the store watch for a progress notification. */
  progressPollMs: 50,

  /** Read-modify-write attempts before returning Conflict or ServerTimeout. */
  updateAttempts: 32,
  /** Update attempts on a contended object. Each failure means that a competing write succeeded. */
  contendedAttempts: 1000,
  collectionDeletes: 64,
  /** How long a write waits for the preceding write to the same object. */
  turnWaitMs: 1000,
  /** The lookup attempts and minimum retry delay for a missing default ServiceAccount, as in upstream. */
  defaultAccountLooks: 10,
  defaultAccountPauseMs: 100,
  /** Names tried for one generateName; upstream's maxNameGenerationCreateAttempts. */
  generateNameAttempts: 8,
  /** Attempts to allocate a Service's addresses or ports before returning 500. */
  allocationAttempts: 16,
  /** The total time and backoff for retrying a store call that finds no leader or gets no response. */
  storeRetryForMs: 10_000,
  storeRetry: { initialMs: 20, maxMs: 250 },
  /** The pause after the first call of unknown outcome, in which the responses that have already arrived are handled. */
  storeFirstRetryMs: 1,
  /** The timeout of the health checks' quorum read, and the least time between two reads, as in upstream. */
  quorumCheckTimeoutMs: 2000,
  quorumCheckIntervalMs: 1000,
  /** Watches end once that read has been pending for this long, which an election or a busy machine should not cause. */
  watchesWithoutQuorumMs: 5000,
  selectorLength: 16 * 1024,

  /** The maximum number of existing pods checked against a namespace's new PodSecurity level. */
  podSecurityPods: 3000,
  /** Eviction attempts when the pod or its disruption budget is modified concurrently. */
  evictionAttempts: 20,
  disruptedPods: 2000,

  /** Default roles and bindings written per transaction; the store allows 128 operations. */
  bootstrapBatch: 100,
  /** The delay before retrying a startup step when the store does not respond. */
  bootstrapRetryMs: 500,
  /** How long a request waits for RBAC roles to load during startup. */
  policyWaitMs: 10_000,
  /** The size and TTL of the cache of verified bearer tokens. */
  tokenCacheEntries: 4096,
  tokenCacheMs: 10_000,
  /** The minimum interval between JWKS fetches, and the size and time limits of issuer and webhook responses. */
  issuerKeysMs: 10_000,
  issuerAnswerBytes: 1024 * 1024,
  issuerAnswerMs: 10_000,
  /** How long token webhook results are cached (--authentication-token-webhook-cache-ttl). */
  webhookTokenMs: 120_000,
  /** Limits on buffered audit events. Excess events are dropped and counted. */
  auditEvents: 10_000,
  auditBytes: 16 * 1024 * 1024,
  /** The size at which the audit log is rotated, keeping one backup (--audit-log-maxsize). */
  auditFileBytes: 100 * 1024 * 1024,
  auditIdLength: 64,
  /** Bytes queued on one side of an exec or attach session before it is closed. */
  channelBufferedBytes: 16 * 1024 * 1024,
  /** The read buffer size for proxying an upgraded connection. */
  spliceBytes: 64 * 1024,
  /** The maximum WebSocket message size for logs and translated exec. Some clients disconnect above 64 KiB. */
  streamMessageBytes: 32 * 1024,
  /** The timeout for the kubelet's response to an upgrade or log request. */
  kubeletDialMs: 30_000,
  /** The cost limits of one CEL call, and of all calls for one object. They are upstream's runtime limits. */
  celCallBudget: 1_000_000,
  celObjectBudget: 10_000_000,
  /** The limits on estimated worst-case cost for one CRD rule (over all its values) and for a whole schema. */
  celRuleEstimate: 10_000_000,
  celSchemaEstimate: 100_000_000,
  /** The cost limit for all match conditions of one webhook or policy. */
  celMatchBudget: 2_500_000,
  /** The size limit of a webhook's response, and the limit on its warnings. */
  webhookAnswerBytes: 3 * 1024 * 1024,
  webhookWarnings: 16,
  /** If a response's warnings exceed this total length, each is truncated and the last ones are dropped. */
  warningsLength: 4096,
  truncatedWarningLength: 256,
  upgradeDialMs: 30_000,
  /** The timeout, attempt count and interval of availability checks on an extension apiserver. */
  remoteCallMs: 5000,
  availabilityAttempts: 5,
  availabilityMs: 30_000,
  /** The check interval while an extension apiserver is unavailable. */
  availabilityRetryMs: 2000,
  /** The maximum size of an extension apiserver's discovery or OpenAPI document. */
  remoteDocumentBytes: 16 * 1024 * 1024,
  /** The timing of pods ends this long after a benchmark's last request, and keeps this many marks until the next. */
  podTimingMs: 60_000,
  podTimingMarks: 200_000,
  /** The maximum number of objects per conversion webhook request. */
  conversionBatch: 500,
  /** The sweep interval and capacity of the cache for compiled CRD schemas and OpenAPI documents. */
  idleMs: 60_000,
  idleValues: 256,
  /** The delay before retrying failed background work, such as CRD reconciliation. */
  definitionRetryMs: 1000,
  /** The maximum number of validation errors reported for one custom resource. */
  schemaErrors: 100,
  /** How much of a proxied HTML page is buffered to rewrite its links. */
  proxiedPageBytes: 4 << 20,

  depth: 64,
} as const;
