/** Beyond it the session that was used longest ago ends. */
export const sessionsMax = 1_000;
/** So that one user cannot end everybody else's. */
export const sessionsOfUserMax = 20;
export const sessionIdleMs = 12 * 3_600_000;
/** Watches, logs and terminals of one session. */
export const socketsMax = 100;
/** The largest request body that an apiserver accepts. */
export const bodyBytesMax = 3 * 1024 * 1024;
/** The largest body of a sign-in or of a request to inject a fault. */
export const ownBodyBytesMax = 64 * 1024;
/** A stream waits while the browser is so far behind. */
export const backlogBytes = 1024 * 1024;
export const backlogPollMs = 20;
/** Our apiservers may keep a watch's changes so long and send them together; others ignore it. */
export const gatherMs = 50;
/** A terminal cannot be made to wait: it is cut off. */
export const terminalBacklogBytesMax = 16 * 1024 * 1024;
export const reviewTimeoutMs = 5_000;
/** How often the right to see the control plane is asked for again. */
export const rightFreshMs = 5_000;
/** While no apiserver answers, its last word counts so long for looking and healing. */
export const rightStaleMs = 3_600_000;
/** The page keeps this many lines of a log. */
export const logLinesMax = 2_000;
export const logCharsMax = 500_000;
