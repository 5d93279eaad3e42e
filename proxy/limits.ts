/** The proxy's limits and timeouts. */

/** The maximum number of Services. Further ones are skipped with a warning. */
export const maxServices = 10_000;
/** The maximum number of concurrent connections per proxy. Further ones are closed. */
export const maxConnections = 20_000;
/** The copy buffer size per direction. 256 KiB was fastest on loopback, but each connection needs two buffers. */
export const spliceBufferBytes = 64 * 1024;
/** How long an endpoint may take to accept before another is tried. */
export const dialTimeoutMs = 2_000;
export const maxDialTries = 4;
export const maxAffinityEntries = 10_000;
/** EndpointSlice changes within this window are batched into one table update. */
export const coalesceMs = 5;
/** The offset added to a port below 1024 if the process is not allowed to bind it. */
export const lowPortOffset = 20_000;
/** The interval between attempts to bind an address that another program is using. */
export const bindRetryMs = 5_000;
/** The maximum number of UDP flows per proxy, each with its own socket. The least recently used is evicted. */
export const maxFlows = 1_000;
/** A UDP flow expires after this long without traffic. Matches Linux's nf_conntrack_udp_timeout. */
export const flowIdleMs = 30_000;
/** The maximum age of a DNS query that is resent when its endpoint is removed. Matches resolvers' timeout. */
export const dnsQueryRetentionMs = 5_000;
/** The most DNS queries (an A and an AAAA) kept per flow for resending. If a client sends more, none are resent. */
export const maxRetainedDnsQueries = 2;
/** The number of datagrams queued while a new flow's socket opens. Further ones are dropped. */
export const maxPendingDatagrams = 16;
/** The interval between attempts to bind an address that another proxy holds, which bounds the failover time. */
export const electionRetryMs = 500;
/** A TCP client denied by policy is checked once more after this delay, like a retransmitted SYN. */
export const deniedRetryMs = 1_000;
/** The maximum number of denied clients waiting for a recheck, so that they cannot use up the connection slots. */
export const maxDeniedClients = 1_000;
/** Denied datagrams to this port, up to the size below, are rechecked too, since resolvers take seconds to retry. */
export const dnsPort = 53;
export const maxDeniedBytes = 512;
/** Changes to policies, pods and namespaces within this window are batched into one rule update. */
export const policyCoalesceMs = 10;
/** The longest delay until damage to the nftables tables, or the loss of their writer, is noticed. */
export const kernelCheckMs = 500;
export const kernelRetryMs = 5_000;
/** The longest delay until a change of the machine's nodes or of the control plane's ports is noticed. */
export const machineCheckMs = 1_000;
/** The number of empty maps to keep, at one lookup each, since a rolling update alternates between a few sizes. */
export const maxUnusedMaps = 8;

/** The most datagrams that wait for an injected delay to pass. Further ones are dropped. */
export const maxDelayedDatagrams = 4_096;
