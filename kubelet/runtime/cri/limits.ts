/** Every bound of talking to a container runtime over CRI. */

/** A call that the runtime answers by itself; upstream's --runtime-request-timeout. */
export const criCallMs = 120_000;
/** A pull, which takes as long as the network does. */
export const criPullMs = 30 * 60_000;
/** How often containers are looked at: a runtime need not tell of their ends. Upstream's. */
export const relistMs = 1_000;
/** Before events are asked for again when they broke off. */
export const eventsRetryMs = 5_000;
/** How often logs are looked at for their size. */
export const logRotationMs = 10_000;
/** The size limit of the status that the runtime sends when a command ends. */
export const maxStatusBytes = 64 * 1024;
