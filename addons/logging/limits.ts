const mebibyte = 1024 ** 2;

// The store.

export const retentionMs = 7 * 86_400_000;
export const storeBytes = 1024 * mebibyte;
/** A segment takes this part of the store's size and of its retention at most: so much goes at once. */
export const segmentShare = 1 / 16;
export const openSegmentsMax = 32;
export const sweepMs = 60_000;
/** The limit on the number of indices, and on that of templates and policies. */
export const namesMax = 1_000;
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
/** Under way at once, of searches and of the rest. */
export const requestsMax = 32;
export const clausesMax = 4_096;
export const patternLengthMax = 256;
/** Elasticsearch's: `from + size`, how far hits are counted unasked, and buckets in an answer. */
export const windowMax = 10_000;
export const countedHits = 10_000;
export const bucketsMax = 65_536;
/** Buckets and distinct values that a search holds while it runs. */
export const heldValuesMax = 250_000;
/** The total size of the documents in one response. */
export const answerLengthMax = 64 * mebibyte;
export const searchesMax = 64;
export const searchMs = 30_000;
/** A search lets others in after this long. */
export const turnMs = 25;
/** Lines that are taken from the index at once: few first, since most searches end there. */
export const page = { first: 256, max: 16_384 };

// The collector.

/** A longer line is cut into several. */
export const lineLengthMax = 64 * 1024;
/** At most this many fields are taken from a line of JSON. */
export const lineFieldsMax = 32;
export const batchLengthMax = 512 * 1024;
/** Below the 3 MiB that an API server passes on. Only characters that need escapes make a batch so large. */
export const sendBytesMax = 2 * mebibyte;
/** How long a collector that is told to end goes on sending what it holds. */
export const drainMs = 3_000;
export const sendTimeoutMs = 30_000;
export const retry = { initialMs: 200, maxMs: 5_000 };
export const savePositionsMs = 2_000;
/** One message of the forward protocol, also when unpacked. Fluentd's chunks in memory have 8 MiB. */
export const forwardBytesMax = 16 * mebibyte;
/** The limit on the unfinished messages of all connections together. */
export const forwardHeldBytesMax = 64 * mebibyte;
export const forwardValuesMax = 2_000_000;
export const forwardConnectionsMax = 256;
export const forwardUnreadAcksMax = 50_000;
export const handshakeMs = 10_000;
/**
 * The limit on entries that wait for the output. Beyond it nothing more is read: the lines wait in their nodes' files.
 */
export const queueLengthMax = 4 * mebibyte;
