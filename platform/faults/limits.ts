/** The most bytes queued per direction while a link is cut or slow. Exceeding it breaks the connection. */
export const maxQueuedBytes = 64 * 1024 * 1024;
/** The delay caused by a lost segment: Linux's minimum retransmission timeout, as in the simulator. */
export const retransmitMs = 200;
/** The longest that closing a connection is deferred while its link is cut. */
export const lingerMs = 30_000;
/** The most rules in one table. Partitioning forty components into two halves takes 800. */
export const rulesMax = 20_000;
/** The most unsynced bytes that a lossy disk buffers. Beyond this it writes back the oldest, as a kernel would. */
export const unsyncedBytesMax = 64 * 1024 * 1024;
