/** Every bound of the cluster's DNS. */

/** Longest query that is read; questions are short. */
export const maxQueryBytes = 4_096;
/** Longest answer by UDP, however much a client says it takes. */
export const maxUdpBytes = 4_096;
/** The largest UDP response for a client that announces no size (RFC 1035). */
export const plainUdpBytes = 512;
/** Queries under way at once; beyond them datagrams are dropped, as by a full network. */
export const maxQueries = 2_000;
export const maxConnections = 200;
/** A TCP client that asks nothing for so long is cut off. */
export const connectionIdleMs = 10_000;
/** Aliases followed for one question. */
export const maxAliases = 8;

/** Time for one question to others, with every try. */
export const forwardTimeoutMs = 5_000;
/** Time for one server before the next is asked. */
export const forwardTryMs = 1_500;
/** A server that did not answer is asked last for so long. */
export const forwardRestMs = 2_000;
/** A name that no server answered for fails at once for so long. */
export const failureCacheMs = 2_000;
export const maxCachedFailures = 1_000;
export const maxForwards = 1_000;
export const maxUpstreams = 15;

/** Answers kept of each block, good and bad; more memory than this no Corefile can ask for. */
export const maxCachedAnswers = 10_000;
export const maxCachedBytes = 4 * 1024 * 1024;

export const maxCorefileBytes = 256 * 1024;
export const maxServerBlocks = 100;
/** Queries are answered without the cluster's names after this, until the API server is reached. */
export const startUpMs = 5_000;
/** How long answers go on after SIGTERM, if the Corefile does not say: proxies need a moment to learn of it. */
export const lameduckMs = 1_000;
/** Replies that are kept as bytes, at most 512 with their query. */
export const maxKeptReplies = 10_000;
/** How often the files that name upstream resolvers are read again. */
export const upstreamCheckMs = 10_000;
