/** The limits of the delay relay. */

/** The most packets that one queue of the delay relay holds. */
export const delayedPacketsMax = 16_384;

/** The most queues in use at once. A cluster has twice as many numbers, so that a change need not reuse one. */
export const delayQueuesMax = 128;

/** The time in which the delay relay must start or respond, also on a busy machine. */
export const delayRelayTimeoutMs = 20_000;
