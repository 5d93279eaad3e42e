/** The limits and timeouts of the cluster DNS server. */

export const maxQueryBytes = 4_096;
/** The maximum size of a UDP response, even if the client advertises a larger one. */
export const maxUdpBytes = 4_096;
/** The largest UDP response for a client that announces no size (RFC 1035). */
export const plainUdpBytes = 512;
/** The maximum number of concurrent queries. Further UDP queries are dropped. */
export const maxConcurrentQueries = 2_000;
export const maxConnections = 200;
export const connectionIdleMs = 10_000;
/** The maximum number of CNAMEs followed per query. */
export const maxCnameHops = 8;

/** The total timeout of a forwarded query, including retries. */
export const forwardTimeoutMs = 5_000;
/** The timeout for one upstream server before the next is tried. It is CoreDNS's. */
export const forwardAttemptMs = 2_000;
/** An upstream server that failed to respond is tried last for this long. */
export const upstreamCooldownMs = 2_000;
/** After all upstream servers fail for a name and type, such queries fail immediately for this long. */
export const failureCacheMs = 2_000;
export const maxCachedFailures = 1_000;
export const maxForwards = 1_000;
export const maxUpstreams = 15;

/** The cap on each server block's positive and negative cache. A Corefile cannot raise it. */
export const maxCachedAnswers = 10_000;
/** CoreDNS raises a smaller capacity to this. */
export const minCachedAnswers = 1_024;
export const maxCachedBytes = 4 * 1024 * 1024;

export const maxCorefileBytes = 256 * 1024;
/** The limit on the zones of all server blocks, and on those of one directive. One CIDR range may stand for 128. */
export const maxZones = 500;
/** Only this many settings without an effect are reported. */
export const maxNotes = 20;
/** If the informers have not synced by then, the server starts without the cluster's names. */
export const informerSyncTimeoutMs = 5_000;
/** The default time to keep serving after SIGTERM, so that proxies can remove this endpoint first. */
export const lameduckMs = 1_000;
/** The maximum number of cached encoded replies. Each takes at most 512 bytes, including its query. */
export const maxCachedReplies = 10_000;
/** How often hosts files and the files that name upstream resolvers are read again. */
export const fileReloadMs = 5_000;
