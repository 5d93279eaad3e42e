/** The limits of the CRI client. */

/** The timeout of ordinary calls, as upstream's --runtime-request-timeout. */
export const criCallMs = 120_000;
export const criPullMs = 30 * 60_000;
/** The container relist interval, as upstream. It is needed because runtimes may not send exit events. */
export const relistMs = 1_000;
/** The delay before reconnecting a broken event stream. */
export const eventsRetryMs = 5_000;
/** The interval at which logs are checked for rotation. */
export const logRotationMs = 10_000;
/** The size limit of the status that the runtime sends when a command ends. */
export const maxStatusBytes = 64 * 1024;
