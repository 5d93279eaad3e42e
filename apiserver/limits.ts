/** Every bound of this package, by name. Sizes in bytes, durations in milliseconds unless the name says otherwise. */
export const limits = {
  /** Largest request body; upstream's MaxRequestBodyBytes. */
  requestBodyBytes: 3 * 1024 * 1024,
  /** How long a request's body may take to come; upstream's --request-timeout. */
  requestBodyMs: 60_000,
  /** Requests under way at once that only read, resp. that may write (long-running ones are not counted). */
  readsInFlight: 400,
  mutationsInFlight: 200,
  /** How long a server that stops waits for the requests that are under way. */
  drainMs: 10_000,
  /** How long a request may wait for a seat at its priority level. */
  queueWaitMs: 15_000,
  /** Kinds of requests whose series are remembered. */
  requestSeries: 4096,
  /** Users whose FlowSchemas are remembered; beyond that all are looked up anew. */
  flowUsers: 4096,
  /** Queues of a priority level, and of a flow's hand; a configuration that asks for more gets this many. */
  flowQueues: 4096,
  flowHandSize: 60,
  /** Watches, followed logs, exec and attach sessions at once. */
  longRunning: 20_000,
  retryAfterSeconds: 1,

  /** Changes kept in memory for one resource, for watches that resume. Older ones come from the store. */
  ringEvents: 4096,
  /** The same in bytes of their objects: definitions have hundreds of kilobytes each. */
  ringBytes: 16 * 1024 * 1024,
  /** Changes older than so many bookmark periods leave a ring, down to so many: a cluster at rest must not fill it. */
  ringPeriods: 2,
  ringEventsMin: 100,
  /** How far back of the store's revision a starting cache loads, so that its rings hold some history at once. */
  ringRevisions: 4096,
  /** Bytes and changes waiting for one watcher's client; beyond either the watch is closed and the client resumes. */
  watcherPendingBytes: 8 * 1024 * 1024,
  watcherPendingEvents: 16_384,
  /** Changes within this time of the last write are written together. */
  watchFlushMs: 2,
  /** After a quiet time so many more writes go out at once: a pod's binding follows its creation within that time. */
  watchFlushesSaved: 3,
  /** That time is at least this for each watcher that wrote, so that writing takes half of a busy server's at most. */
  watchFlushMsAWrite: 0.05,
  /** While no pause passes without a change it doubles, up to this, for who did not say how long it can wait. */
  watchFlushMsBusy: 8,
  /** However many watchers wrote, they write again after this. */
  watchFlushMsLoaded: 50,
  /** The same for watches whose clients say that they can wait; ascending. */
  watchGatherMs: [10, 25, 50, 100, 250, 500],
  /** One chunk of a list or watch body. */
  chunkBytes: 64 * 1024,
  /** Longer answers are compressed for who takes gzip; upstream's defaultGzipThresholdBytes. */
  gzipBytes: 128 * 1024,
  /** Lists larger than this are streamed rather than joined. */
  listJoinBytes: 2 * 1024 * 1024,
  /** Newest changes of a resource whose encoded frames are kept for watchers yet to come. */
  ringFrames: 64,
  /** Accept headers whose reading is remembered. */
  knownAcceptHeaders: 32,
  /** Watches served from the store's history at the same time (older than the ring). */
  historicWatches: 256,
  /** Keys per page when a cache loads, or a list is read at an old revision. */
  rangePageKeys: 1000,
  /** First and longest pause before the store watch is opened again. */
  rewatch: { initialMs: 20, maxMs: 2000 },
  /** How long a request waits until the cache has reached a revision. */
  cacheWaitMs: 3000,
  /** How often a waiting request asks the store watch for its progress. */
  progressPollMs: 50,

  /** Attempts of a read-modify-write before the caller hears Conflict or ServerTimeout. */
  updateAttempts: 32,
  /**
   * Attempts to change an object that others change at the same time. Each one that fails means that another's write
   * succeeded, so this is how many may be faster.
   */
  contendedAttempts: 1000,
  /** Objects of one collection that are deleted at once. */
  collectionDeletes: 64,
  /** How long one of them waits for the one before to be done. */
  turnWaitMs: 1000,
  /** How often a new pod looks for its namespace's default ServiceAccount, and the least pause between; upstream's. */
  defaultAccountLooks: 10,
  defaultAccountPauseMs: 100,
  /** Names tried for one generateName; upstream's maxNameGenerationCreateAttempts. */
  generateNameAttempts: 8,
  /** Addresses or ports tried for one Service before 500. */
  allocationAttempts: 16,
  /** How long one store call is tried again while there is no leader or no answer, and the pauses between. */
  storeRetryForMs: 10_000,
  storeRetry: { initialMs: 20, maxMs: 250 },
  /** Longest label or field selector, and largest `limit`. */
  selectorLength: 16 * 1024,

  /** Existing pods that a namespace's new PodSecurity level is tried on. */
  podSecurityPods: 3000,
  /** How often an eviction tries again when pod or budget change under it. */
  evictionAttempts: 20,
  /** Evictions under way that a disruption budget may know of before more are refused. */
  disruptedPods: 2000,

  /** Default roles and bindings written in one transaction; the store takes 128 operations in one. */
  bootstrapBatch: 100,
  /** The pause before a step of the start is repeated because the store did not respond. */
  bootstrapRetryMs: 500,
  /** How long a request waits for the roles of a server that is starting. */
  policyWaitMs: 10_000,
  /** Verified bearer tokens remembered. */
  tokenCacheEntries: 4096,
  tokenCacheMs: 10_000,
  /** An issuer's keys are not fetched more often, and what it, or a webhook, may answer, and how long it may take. */
  issuerKeysMs: 10_000,
  issuerAnswerBytes: 1024 * 1024,
  issuerAnswerMs: 10_000,
  /** How long a token webhook's word counts (--authentication-token-webhook-cache-ttl). */
  webhookTokenMs: 120_000,
  /** Audit events, and their bytes, that wait for the disk; more are dropped and counted. */
  auditEvents: 10_000,
  auditBytes: 16 * 1024 * 1024,
  /** An audit log that has grown beyond this is put aside, in the place of the one before it (--audit-log-maxsize). */
  auditFileBytes: 100 * 1024 * 1024,
  /** Longest Audit-ID taken from a client. */
  auditIdLength: 64,
  /** Bytes queued on one side of an exec or attach session before it is closed. */
  channelBufferedBytes: 16 * 1024 * 1024,
  /** One read of an upgraded connection that is passed on. */
  spliceBytes: 64 * 1024,
  /** One WebSocket message of a log or a translated exec. Some clients hang up above 64 KiB. */
  streamMessageBytes: 32 * 1024,
  /** How long the kubelet may take to answer an upgrade or to start a log. */
  kubeletDialMs: 30_000,
  /** The cost limits of one CEL call, and of all calls for one object. They are upstream's runtime limits. */
  celCallBudget: 1_000_000,
  celObjectBudget: 10_000_000,
  /** The estimated worst case of one rule of a definition, over all values it applies to, and of a whole schema. */
  celRuleEstimate: 10_000_000,
  celSchemaEstimate: 100_000_000,
  /** Match conditions of one webhook or policy, together. */
  celMatchBudget: 1_000_000,
  /** The size limit of a webhook's response, and the limit on its warnings. */
  webhookAnswerBytes: 3 * 1024 * 1024,
  webhookWarnings: 16,
  /** The total length of a response's warnings. Beyond it each is cut short, and the last ones are left out. */
  warningsLength: 4096,
  truncatedWarningLength: 256,
  /** How long an extension apiserver may take to answer an upgrade. */
  upgradeDialMs: 30_000,
  /** How long an extension apiserver may take to answer a check, how often one is tried, and the pause between checks. */
  remoteCallMs: 5000,
  availabilityAttempts: 5,
  availabilityMs: 30_000,
  /** The pause while one does not answer. */
  availabilityRetryMs: 2000,
  /** A discovery or OpenAPI document of an extension apiserver. */
  remoteDocumentBytes: 16 * 1024 * 1024,
  /** Objects that a conversion webhook is asked about at once. */
  conversionBatch: 500,
  /**
   * Data derived from CRDs and OpenAPI documents is dropped after one to two such periods without use, and when there
   * is too much.
   */
  idleMs: 60_000,
  idleValues: 256,
  /** Pause before work on definitions that failed is tried again. */
  definitionRetryMs: 1000,
  /** Complaints about one custom resource; more are not looked for. */
  schemaErrors: 100,

  /** Deepest object accepted. */
  depth: 64,
} as const;
