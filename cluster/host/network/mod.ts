/** A cluster's address ranges, pod network, port mappings and virtual IP. */
export {
  clusterNetworkOf,
  disconnectPods,
  findFirewallFor,
  readRoutedCidrs,
  readUsedCidrs,
  workerNetworkOf,
} from "./pod_network.ts";
export { lostMappings, requireMappable } from "./port_mappings.ts";
export { withBestProxyMode } from "./proxy_mode.ts";
export { checkRanges, hiddenRanges, overlap, planRanges } from "./ranges.ts";
export { allSlices, claimGivenSlice, claimSlice, pickPort, recordSlice, releaseSlice, reserveSlice } from "./slices.ts";
export { addressesForOthers, isFree, requireLoopback, withFreePort } from "./taken_addresses.ts";
export { linkWith, whyNotFree, whyNotHoldable } from "./virtual_ip.ts";
