/** The processes that serve this machine's crash-test volumes. */
export * from "./records.ts";
export * from "./servers.ts";
export * from "./power_loss.ts";
