/** The TCP balancer in front of the apiservers. */
export {
  type Backend,
  type BackendChange,
  backendChanges,
  type BackendPoolConfig,
  createBackendPool,
} from "./backends.ts";
export { bufferBytes, startBalancer } from "./balancer.ts";
