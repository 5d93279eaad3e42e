/** Limits for multi-cluster Services. */

/** Services that are reconciled at once in one cluster. */
export const workersPerCluster = 4;
/** The initial backoff while waiting for CRDs to be served. It doubles on each retry. */
export const installRetryMs = 50;
export const failuresBeforeWarning = 8;
