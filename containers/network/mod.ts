export { type Ipv4Cidr, overlaps, parseRange } from "./addresses.ts";
export { type NetworkChanges, recordNetworkChanges } from "./changes.ts";
export * from "./cni/mod.ts";
export {
  type ClusterNetwork,
  type ClusterNetworkConfig,
  createClusterNetwork,
  linkPrefixOf,
  type NetworkCapabilities,
  type NetworkDeps,
  ownCidrs,
} from "./cluster_network.ts";
export { type ClusterLink, createClusterLink } from "./cluster_link.ts";
export { findFirewall } from "./firewall.ts";
export { acquireAddress, releaseAddress } from "./floating_address.ts";
export { linksWithoutForwarding } from "./forwarding.ts";
export { hasDefaultRoute, readRoutedRanges, type RoutedRange } from "./host.ts";
export { createNodeNetwork, type NodeNetwork, type PortRange } from "./node_network.ts";
export { createPodNetwork, type PodNetwork, type PodNetworkConfig } from "./pod_network.ts";
export { roundTripTarget, startReflector } from "./reflector.ts";
export { addPeerRoute, addTunnelRoute, type PeerRoute, removePeerRoute } from "./peer_routes.ts";
