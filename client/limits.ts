/** The timeout of a non-watch request, from connecting to the last byte of the response. */
export const requestTimeoutMs = 10_000;
export const watchOpenTimeoutMs = 10_000;
/** An endpoint that failed is tried last for this long. */
export const endpointCooldownMs = 2_000;
/** Watches per connection stay well below the 200 HTTP/2 streams that servers allow, as further ones hang silently. */
export const streamsPerWatchClient = 50;
/** An endpoint is probed when its watches have been silent, or a request has waited, for this long. */
export const watchProbePeriodMs = 2_000;
/** The probe timeout, after which all in-flight requests to the endpoint are aborted. */
export const watchProbeTimeoutMs = 3_000;
/** The worst-case time to fail over from an unresponsive apiserver, allowing for one skipped probe. */
export const silentApiServerMs = 2 * watchProbePeriodMs + watchProbeTimeoutMs;
/** The maximum retries of 429 and 503 responses that have a Retry-After. */
export const maxThrottleRetries = 5;
export const maxRetryAfterSeconds = 10;

/** A remote request fails after this long without a byte. kube-apiserver itself gives up on a request after 60 s. */
export const remoteStallTimeoutMs = 65_000;
/** client-go waits as long for the response to its HTTP/2 PING. */
export const remoteProbeTimeoutMs = 15_000;
/** client-go repeats a request as often, and waits as long after a broken connection. */
export const maxRemoteRetries = 10;
export const remoteResendDelayMs = 1_000;
export const maxRemoteRetryAfterSeconds = 60;
/** The limit of a decompressed response. V8 holds no longer string, so longer JSON could not be parsed. */
export const maxRemoteResponseBytes = 512 * 1024 * 1024;
/** An error quotes this much of a response that is no Status. */
export const maxQuotedCharacters = 200;

/** The maximum size of one watch event. etcd's largest object is 1.5 MiB; JSON escapes may triple it. */
export const maxWatchEventBytes = 16 * 1024 * 1024;

/** The maximum random delay before reopening a watch that ended cleanly. */
export const rewatchJitterMs = 20;
/** A watch that ends cleanly in less than this time counts as a failure. */
export const minHealthyWatchMs = 500;
/** The informer's initial retry delay, which doubles up to the maximum. */
export const reflectorBackoffBaseMs = 50;
export const reflectorBackoffMaxMs = 10_000;
/** A watch that lasts this long resets the backoff. */
export const reflectorBackoffResetMs = 5_000;
/** How long an informer's `reaches` waits for the watch, and its `caughtUp` before it lists again. */
export const catchUpTimeoutMs = 500;
/** The wait of `reaches` doubles up to this after each that was in vain. */
export const catchUpTimeoutMaxMs = 4_000;
/** `caughtUp` rejects after this many such waits. */
export const catchUpWaitsMax = 20;
/** At this event rate an informer switches to `busyGatherMs`, until the rate falls below half of it. */
export const busyChangesPerSecond = 150;
/** Watches last 5 to 10 minutes, as in client-go, so that connections rebalance across apiservers. */
export const watchTimeoutSecondsMin = 300;

/** The per-key backoff of work queues. client-go also starts at 5 ms, but its maximum is 1000 s. */
export const requeueBaseMs = 5;
export const requeueMaxMs = 60_000;
/** The number of keys that a work queue hands out before yielding to the event loop. Must be even. */
export const keysBeforeYield = 512;

/** Events waiting to be written; more are dropped and counted. */
export const maxQueuedEvents = 4_096;
export const maxConcurrentEvents = 64;
/** Event series remembered for aggregation (client-go: an LRU of 4096). */
export const maxEventSeries = 4_096;
/** Per object: a burst of 25 events, then one every 300 s (client-go's spam filter). */
export const eventBurst = 25;
export const eventRefillMs = 300_000;
/** More than this many events that differ only in their message within the window become one combined event. */
export const maxSimilarEvents = 10;
export const similarEventsWindowMs = 600_000;
/** Attempts to write an Event before it is dropped, as in client-go. */
export const maxEventTries = 12;
export const eventRetryMs = 2_000;
/** The maximum Event message size in UTF-8 bytes, which is the core/v1 validation limit. */
export const maxEventMessageBytes = 1_024;

/** The maximum concurrent batches. Further writes wait for the next batch. */
export const maxConcurrentBatches = 2;
export const maxBatchedBodyBytes = 64 * 1024;
/** The estimated per-request overhead in a batch, excluding path and body. */
export const batchItemOverheadBytes = 256;
/** The maximum writes waiting for a batch. Further ones are sent individually. */
export const maxBatchQueue = 4_096;

/** Limits for delegated auth: concurrent reviews, cached results, and their TTL (10 s, as upstream). */
export const maxAccessReviews = 32;
export const maxCachedAccessReviews = 256;
export const accessReviewTtlMs = 10_000;
/** The maximum concurrent low-priority requests, with (`beside`) and without (`alone`) urgent ones in flight. */
export const maxLowPriorityRequests = { beside: 16, alone: 64 };

/** A write uses the write stream if it follows another within this time. An idle component then sets no extra timer. */
export const streamedWriteGapMs = 200;
/** How long a client sends ordinary requests to an apiserver that has refused a write stream. */
export const writeStreamRetryMs = 10_000;
