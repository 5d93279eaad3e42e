/** The namespaces and relays of a cluster that runs without root. */
export {
  defaultIdCount,
  findIdMappingProblem,
  findIdMappings,
  firstFreeSubId,
  mapsMultipleIds,
  parseSubIdRanges,
} from "./ids.ts";
export { reexecInUserNamespace, removeInUserNamespace } from "./namespace_root.ts";
export { inOwnNetwork, inUserNamespace, wrapInNamespacesOf } from "./namespaces.ts";
export { dialPod } from "./pod_access.ts";
export { forwardPort, type PortForward } from "./port_forward.ts";
export { egressRelayAddress } from "./relay.ts";
export { wrapInRestartLoop } from "./respawn.ts";
export { isEgressDenied, serveTcpEgress } from "./tcp_egress.ts";
export { findEgressProblem, startUserNetworking } from "./user_networking.ts";
