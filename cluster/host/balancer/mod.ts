/** The TCP balancer in front of the apiservers. */
export { bufferBytes } from "./balancer.ts";
