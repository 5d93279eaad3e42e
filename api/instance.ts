/**
 * In an API server's answers to watches, health checks and requests for Leases: a name that this process alone has. A client
 * learns from it that a server was started again, whose former connections may be silent for ever after a power cut.
 */
export const instanceHeader = "sauropod-instance";
