/** A cluster's address ranges, pod network, port mappings and virtual IP. */
export { clusterNetworkOf, disconnectPods, readRoutedCidrs, readUsedCidrs, workerNetworkOf } from "./pod_network.ts";
export {
  allowPodTraffic,
  type FirewallProblem,
  isBehindHostFirewall,
  probeFirewall,
  removeFirewallRules,
} from "./host_firewall.ts";
export { checkMappings, unavailableMappings, withHostPorts } from "./port_mappings.ts";
export { reservePortBlock } from "./port_blocks.ts";
export { applyMappings } from "./port_client.ts";
export { checkRanges, overlap, planOptionalRanges, planRanges, shadowedRangeWarnings } from "./ranges.ts";
export {
  claimGivenSlice,
  claimSlice,
  clusterSubnetOctets,
  pickPort,
  recordSlice,
  releaseSlice,
  reserveSlice,
} from "./slices.ts";
export { addressesForOthers, isFree, withFreePort } from "./taken_addresses.ts";
export { interfaceWith, whyNotFree, whyNotHoldable } from "./virtual_ip.ts";
