export { cidrMatcher } from "./core/addresses.ts";
export { type KernelOptions, type ProxyConfig, type ProxyDeps, startProxy } from "./proxy.ts";
