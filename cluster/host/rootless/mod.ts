/** The namespaces and relays of a cluster that runs without root. */
export { defaultIdCount, findIdMappings, findIdsProblem, freeRange, hasManyIds, parseRanges } from "./ids.ts";
export { reexecInUserNamespace, removeInUserNamespace } from "./namespace_root.ts";
export { inNamespacesOf, inOwnNetwork, inUserNamespace } from "./namespaces.ts";
export { dialPod } from "./pod_access.ts";
export { forwardPort, type PortForward } from "./port_forward.ts";
export { relayOf } from "./relay.ts";
export { respawning } from "./respawn.ts";
export { isEgressDenied, serveTcpEgress } from "./tcp_egress.ts";
export { findEgressProblem, startUserNetworking } from "./user_networking.ts";
