/** The clients with which a command reaches a cluster's API. */
export { adminClient, adminTls, adminTransport, identityOf } from "./api_access.ts";
export { toolPlatform } from "./tool_platform.ts";
