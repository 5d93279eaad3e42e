export { CniError, type NetworkConfig } from "./config.ts";
export * from "./network.ts";
