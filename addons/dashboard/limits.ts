/** Above this limit the least recently used session is evicted. */
export const sessionsMax = 1_000;
/** Keeps one user from evicting all other users' sessions. */
export const sessionsPerUserMax = 20;
export const sessionIdleMs = 12 * 3_600_000;
/** The maximum number of open watches, logs and terminals per session. */
export const socketsPerSessionMax = 100;
/** The largest request body that an apiserver accepts. */
export const bodyBytesMax = 3 * 1024 * 1024;
/** The largest body of a sign-in or of a request to inject a fault. */
export const dashboardBodyBytesMax = 64 * 1024;
/** A stream pauses while this many bytes are buffered for the browser. */
export const backlogBytes = 1024 * 1024;
export const backlogPollMs = 20;
/** Sauropod's apiserver may batch watch events for this long. Other apiservers ignore the setting. */
export const batchWindowMs = 50;
/** A terminal has no backpressure, so it is disconnected when its backlog exceeds this size. */
export const terminalBacklogBytesMax = 16 * 1024 * 1024;
export const reviewTimeoutMs = 5_000;
/** How often the permission to view the control plane is rechecked. */
export const permissionRecheckMs = 5_000;
/** While no apiserver responds, a cached permission to view and heal stays valid for this long. */
export const permissionMaxStaleMs = 3_600_000;
export const logLinesMax = 2_000;
export const logCharsMax = 500_000;
