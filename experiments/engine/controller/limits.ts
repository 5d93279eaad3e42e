/** How long a controller may take for its first object. It may have to wait for a Lease, and to fill its caches. */
export const firstObjectMs = 60_000;
/** The objects of which one must be in time before a run begins. */
export const warmUpObjects = 5;
/** A replica that has written within this time is taken to be at work. */
export const activeMs = 2_000;
/** A deposed leader of client-go works on until its renewDeadline, which is 10 s by default. */
export const stepDownMs = 20_000;
/** How long the controller may take to finalize the probe's objects at the end. */
export const finalizeMs = 5_000;
/** The tokens outlast the longest run. They end with their ServiceAccounts. */
export const tokenSeconds = 30 * 86_400;
export const relayBufferBytes = 64 * 1_024;
/** Go accepts no larger frame by default, and other implementations far smaller ones. */
export const frameBytesMax = 2 ** 20;
export const headerBytesMax = 2 ** 20;
export const requestLineBytesMax = 4_096;
