/**
 * A response header on watches, health checks and Lease requests that uniquely identifies the apiserver process.
 * Clients use it to detect a restart, because connections to the old process can hang forever after a power cut.
 */
export const serverInstanceHeader = "sauropod-instance";
