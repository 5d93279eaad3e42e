/** Every bound of Services across clusters. */

/** Services that are reconciled at once in one cluster. */
export const workersPerCluster = 4;
/** The first wait for CRDs that are not served yet. It doubles. */
export const installRetryMs = 50;
/** A Service that has failed this often in a row is logged as a warning. */
export const failuresBeforeWarning = 8;
