/** A cluster's address ranges, pod network, port mappings and virtual IP. */
export {
  clusterNetworkOf,
  createNetworkLauncher,
  disconnectPods,
  networkConfigOf,
  readRoutedCidrs,
  readUsedCidrs,
  workerNetworkOf,
} from "./pod_network.ts";
export {
  allowPodTraffic,
  type FirewallProblem,
  isBehindHostFirewall,
  probeFirewall,
  removeFirewallRules,
} from "./host_firewall.ts";
export { assignHostPorts, checkMappings, unavailableMappings } from "./port_mappings.ts";
export { reflectorWorkerOf } from "./reflector.ts";
export { pickPort } from "./free_ports.ts";
export { reservePortBlock } from "./port_blocks.ts";
export { applyPortMappings } from "./port_client.ts";
export { checkRanges, cidrsOverlap, planOptionalRanges, planRanges, shadowedRangeWarnings } from "./ranges.ts";
export {
  claimGivenSlice,
  claimSubnet,
  clusterSubnetOctets,
  registerSubnet,
  releaseSlice,
  reserveSlice,
} from "./slices.ts";
export { addressesForOthers, isFree, withFreePort } from "./taken_addresses.ts";
export { findInterfaceByAddress, virtualIpClaimProblem, whyNotHoldable } from "./virtual_ip.ts";
export { readLocalSpecs } from "./linked_clusters.ts";
