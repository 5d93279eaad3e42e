/** The limits of pod networking. */

/** The interval between ARP requests. The kernel sends three. */
export const neighbourRetryMs = 100;

export const pluginTimeoutMs = 60_000;
