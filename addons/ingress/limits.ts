/** A request's or an answer's head, and its trailers. Also the most that is read from a connection at once. */
export const headBytesMax = 64 * 1024;
/** The initial size of a connection's buffers. */
export const bufferBytes = 4 * 1024;
/** The line before a chunk, with its extensions. */
export const chunkLineBytesMax = 1024;
export const connectionsMax = 10_000;
/** Requests under way on one HTTP/2 connection, and on all connections. */
export const streamsMax = 100;
export const callsMax = 10_000;

/** Until a client's next head is all there. */
export const clientIdleMs = 75_000;
/** Below the 5 s after which Node and Apache close: a request must not cross their closing. */
export const backendIdleMs = 4_000;
export const connectMs = 2_000;
/** Without a byte in either direction: ingress-nginx's figure for Ingresses, Envoy's for routes. */
export const ingressSilenceMs = 60_000;
export const routeSilenceMs = 300_000;
export const tunnelSilenceMs = 3_600_000;
/** A refused client may go on sending so long: to close at once would reset the connection, and lose the answer. */
export const lingerMs = 2_000;
/** How exact all of the above are. */
export const sweepMs = 250;

export const attemptsMax = 3;
/** An endpoint that could not be reached is the last choice for so long. */
export const shunMs = 3_000;
export const mirrorBytesMax = 1024 ** 2;
export const mirrorPiecesMax = 1024;
export const mirrorsMax = 128;

/** After SIGTERM: until the Services' proxies have heard of it, and until requests under way are cut off. */
export const lameduckMs = 2_000;
export const drainMs = 25_000;

/** Changes gather for so long, or for `rebuildRest` times what the last table took to build. */
export const rebuildMs = 10;
export const rebuildRest = 5;
export const listenRetryMs = 1_000;
export const statusWriters = 4;
export const election = { leaseDurationMs: 15_000, renewDeadlineMs: 10_000, retryPeriodMs: 4_000 };

/** The ports of the controller's pod. Gateways get ports below those that the kernel gives to outgoing connections. */
export const podPorts = { http: 10_080, https: 10_443, health: 10_254 };
export const gatewayPorts = { first: 11_000, count: 9_000 };
