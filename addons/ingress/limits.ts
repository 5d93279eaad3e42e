/** The maximum size of a message's head or trailers, and of a single read from a connection. */
export const headBytesMax = 64 * 1024;
export const bufferBytes = 4 * 1024;
/** The maximum size of a chunk header line, including extensions. */
export const chunkLineBytesMax = 1024;
export const connectionsMax = 10_000;
/** The maximum number of in-flight requests per HTTP/2 connection, and in total. */
export const streamsMax = 100;
export const inFlightRequestsMax = 10_000;
/** The unread bytes that a client may send on one stream. The windows of all its streams fit a connection's buffer. */
export const clientStreamWindowBytes = 512 * 1024;

/** The time allowed for a client to send its next complete request head. */
export const clientIdleMs = 75_000;
/** Shorter than the 5 s idle timeout of Node and Apache, so that a request does not race with their close. */
export const backendIdleMs = 4_000;
export const connectMs = 2_000;
/** Idle timeouts. They match the defaults of ingress-nginx for Ingresses and of Envoy for routes. */
export const ingressIdleTimeoutMs = 60_000;
export const routeIdleTimeoutMs = 300_000;
export const tunnelIdleTimeoutMs = 3_600_000;
/** How long a rejected client may keep sending. Closing at once would reset the connection and lose the response. */
export const lingerMs = 2_000;
/** The resolution of the timeouts above. */
export const timeoutSweepMs = 250;

export const attemptsMax = 3;
/** This much of a streamed body is kept until the response begins, in case an HTTP/2 backend refuses the stream. */
export const rewindBytesMax = 128 * 1024;
/** How long a busy HTTP/2 backend may take to send its settings on a new connection. */
export const backendSettingsMs = 60_000;
/** An unreachable endpoint is tried last for this long. */
export const ejectionMs = 3_000;
export const mirrorBytesMax = 1024 ** 2;
export const mirrorChunksMax = 1024;
export const mirrorsMax = 128;

/** After SIGTERM: the time for Service proxies to drop this pod, then the grace period for in-flight requests. */
export const lameduckMs = 2_000;
export const drainMs = 25_000;

/** Changes are batched for this long, or for `rebuildDelayFactor` times the duration of the last rebuild if that is longer. */
export const rebuildDelayMs = 10;
export const rebuildDelayFactor = 5;
export const listenRetryMs = 1_000;
export const statusWriterCount = 4;
export const leaderElectionTimings = { leaseDurationMs: 15_000, renewDeadlineMs: 10_000, retryPeriodMs: 4_000 };

/** The ports of the controller's pod. Gateway ports lie below the kernel's ephemeral range. */
export const podPorts = { http: 10_080, https: 10_443, health: 10_254 };
export const gatewayPorts = { first: 11_000, count: 9_000 };
