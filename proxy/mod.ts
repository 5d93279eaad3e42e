export { cidrMatcher } from "./core/addresses.ts";
export {
  type KernelOptions,
  type Proxy,
  type ProxyConfig,
  type ProxyDeps,
  type ProxyFaults,
  startProxy,
} from "./proxy.ts";
export { routesOf, serviceOf } from "./core/table.ts";
export { dialTimeoutMs, lowPortOffset } from "./limits.ts";
export { createConnectionFilter } from "./core/permits.ts";
export { compilePolicies } from "./core/policies.ts";
