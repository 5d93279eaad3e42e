const mebibyte = 1024 ** 2;

// The limits below apply to the store.

export const retentionMs = 7 * 86_400_000;
export const storeBytesMax = 1024 * mebibyte;
/** The largest fraction of the store's size and retention in one segment, which is the unit of deletion. */
export const segmentFractionMax = 1 / 16;
export const openSegmentsMax = 32;
export const sweepMs = 60_000;
/** The limit on the number of indices, and on that of templates and policies. */
export const catalogueEntriesMax = 1_000;
/** An index has at most this many fields. Further ones are kept in their documents and cannot be searched. */
export const fieldsMax = 1_000;
export const fieldNameMax = 256;
/** Only this many characters of a word or keyword are indexed. */
export const tokenLengthMax = 128;
/** The deepest nesting of documents, queries and aggregations. */
export const depthMax = 20;
export const bulkBytesMax = 32 * mebibyte;
export const bulkDocumentsMax = 100_000;
export const documentLengthMax = mebibyte;
/** The largest request body, except for bulk requests. */
export const requestBytesMax = mebibyte;
/** The limit on concurrent requests, counted separately for searches and other requests. */
export const requestsMax = 32;
export const clausesMax = 4_096;
export const patternLengthMax = 256;
/** Elasticsearch's defaults for `from + size`, `track_total_hits` and buckets per response. */
export const resultWindowMax = 10_000;
export const totalHitsMax = 10_000;
export const bucketsMax = 65_536;
/** The maximum number of buckets and distinct values that a search keeps in memory. */
export const heldValuesMax = 250_000;
/** The maximum total size of the documents in one response. */
export const responseLengthMax = 64 * mebibyte;
/** A response's warning names at most this many options that have no effect. */
export const ignoredNamesMax = 10;
export const multiSearchQueriesMax = 64;
export const searchTimeoutMs = 30_000;
/** A search yields to other requests after this long. */
export const timeSliceMs = 25;
/** The batch sizes for reading the index. The first is small because most searches need no more. */
export const indexPageSizes = { first: 256, max: 16_384 };

// The limits below apply to the collector.

/** A longer line is cut into several. */
export const lineLengthMax = 64 * 1024;
/** At most this many fields are taken from a line of JSON. */
export const lineFieldsMax = 32;
export const batchLengthMax = 512 * 1024;
/** Stays below the API server's 3 MiB body limit. Only heavily escaped text makes a batch this large. */
export const sendBytesMax = 2 * mebibyte;
/** How long a stopping collector keeps sending its queued entries. */
export const drainMs = 3_000;
export const sendTimeoutMs = 30_000;
export const sendBackoff = { initialMs: 200, maxMs: 5_000 };
/** How often the collector asks for the unread log of a deleted pod, which its kubelet may still be copying. */
export const deletedPodAttemptsMax = 5;
export const savePositionsMs = 2_000;
/** The maximum size of a forward protocol message, also after decompression. Fluentd's memory chunks are 8 MiB. */
export const forwardBytesMax = 16 * mebibyte;
/** The limit on the unfinished messages of all connections together. */
export const forwardBufferedBytesMax = 64 * mebibyte;
export const forwardValuesMax = 2_000_000;
export const forwardConnectionsMax = 256;
export const forwardUnreadAcksMax = 50_000;
export const handshakeMs = 10_000;
/** The maximum size of the output queue. When it is full, reading pauses and lines stay in the nodes' log files. */
export const queueLengthMax = 4 * mebibyte;
