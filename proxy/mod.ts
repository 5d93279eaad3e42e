export { inRanges } from "./core/addresses.ts";
export { type ProxyConfig, type ProxyDeps, startProxy } from "./proxy.ts";
