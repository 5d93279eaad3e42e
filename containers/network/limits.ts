/** The limits of pod networking. */

/** The interval between ARP requests. The kernel sends three. */
export const neighbourRetryMs = 100;

/** The timeout of one CNI plug-in call. */
export const pluginTimeoutMs = 60_000;
