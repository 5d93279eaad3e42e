export { inRanges } from "./core/addresses.ts";
export { type Kernel, type ProxyConfig, type ProxyDeps, startProxy } from "./proxy.ts";
