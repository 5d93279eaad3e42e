/** Every bound of the proxy. */

/** Services that the table holds; more are left out, with a line in the log. */
export const maxServices = 10_000;
/** Connections that one proxy carries at once; beyond them new ones are closed. */
export const maxConnections = 20_000;
/** Each direction's copy buffer. 256 KiB measured best on loopback; half of it costs little and is two a connection. */
export const spliceBufferBytes = 64 * 1024;
/** How long an endpoint may take to accept before another is tried. */
export const dialTimeoutMs = 2_000;
/** Endpoints tried for one connection. */
export const maxDialTries = 4;
/** Clients remembered for session affinity, per service port. */
export const maxAffinityEntries = 10_000;
/** Slice changes that come within this time make one new table. */
export const coalesceMs = 5;
/** Ports below 1024 are served here above when the process may not bind them. */
export const lowPortOffset = 20_000;
/** Between tries to bind an address that is in use by somebody else. */
export const bindRetryMs = 5_000;
/** UDP clients that one proxy serves at once, a socket each; beyond them the one idle for longest is forgotten. */
export const maxFlows = 1_000;
/** A UDP client that is silent, and gets no answer, for so long is forgotten. Linux's nf_conntrack_udp_timeout. */
export const flowIdleMs = 30_000;
/** A question whose endpoint has gone is asked again within this time: so long resolvers wait for an answer. */
export const questionMs = 5_000;
/** Resolvers ask for addresses of both families at once. A client that sends more has no question, but a stream. */
export const maxQuestions = 2;
/** Datagrams of a new client that wait for its socket; later ones are dropped. */
export const maxEarlyDatagrams = 16;
/** Between tries to bind a UDP address that another proxy has: how long a dead proxy's addresses stay unserved. */
export const electionRetryMs = 500;
/** A TCP client that policies keep from all endpoints is judged once more after this, as its repeated SYN would be. */
export const deniedRetryMs = 1_000;
/** So many wait for that at once; more are closed, and take no connection slot from clients that are let through. */
export const maxDeniedWaiting = 1_000;
/** Denied datagrams for this port wait too, as many and up to this size: resolvers ask again only after seconds. */
export const dnsPort = 53;
export const maxDeniedBytes = 512;
/** Changes of policies, pods and namespaces that come within this time make one new set of rules. */
export const policyCoalesceMs = 10;
/** Between looks whether the kernel's tables have lost their writer, or their rules. */
export const kernelCheckMs = 500;
/** Between tries to write tables that the kernel has refused. */
export const kernelRetryMs = 5_000;
/** Between looks which workers and machines there are. */
export const machineCheckMs = 1_000;
/** Empty maps that the kernel keeps, a lookup each: a rolling update goes back and forth between a few sizes. */
export const maxUnusedMaps = 8;
