/** The clients with which a command reaches a cluster's API. */
export { adminClient, adminTls, adminTransport, readTlsIdentity } from "./api_access.ts";
export { readElectionLease } from "./election_lease.ts";
export { cliPlatform } from "./tool_platform.ts";
