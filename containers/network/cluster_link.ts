/**
 * The route from a rootless cluster to another cluster's pods. It leads into a veth pair whose far end is served by a
 * frame relay (launch/frame_relay.ts). The interfaces are named like the other cluster's worker 255, so the same
 * nftables rules apply as when both clusters share a network namespace.
 */
import type { NetworkCall } from "../launch/types.ts";
import { ipv4Bytes, parseRange } from "./addresses.ts";
import { idempotentDeleteCall, routeCall } from "./cluster_network.ts";
import {
  addAddressMessage,
  createHostVethMessage,
  deleteLinkMessage,
  disableIpv6Message,
  enableForwardingMessage,
  linkUpMessage,
  neighbourEntryMessage,
  routeMessage,
} from "./links.ts";
import { linkForAddress } from "./own_links.ts";

export interface ClusterLink {
  /** The interface index of the veth pair's far end. */
  readonly relayIndex: number;
  /** The calls that create the link. Both they and `tearDown` are idempotent. */
  readonly setUp: readonly NetworkCall[];
  readonly tearDown: readonly NetworkCall[];
}

/**
 * @param nodeAddress a node of this cluster: the source address for its proxies and hostNetwork pods
 * @param otherCidr the other cluster's /16
 */
export function createClusterLink(nodeAddress: string, otherCidr: string): ClusterLink {
  const node = ipv4Bytes(nodeAddress);
  const to = parseRange(otherCidr);
  const endOf = (cluster: Uint8Array, host: number) => cluster.with(2, 255).with(3, host);
  const gateway = endOf(to.address, 1);
  const near = linkForAddress(gateway);
  const far = linkForAddress(endOf(to.address, 2));
  // The relay does not rewrite frames, so they need the MAC address of the other cluster's link to this cluster.
  const neighbour = {
    index: near.index,
    address: gateway,
    hardwareAddress: linkForAddress(endOf(node, 1)).hardwareAddress,
  };
  return {
    relayIndex: far.index,
    setUp: [
      { ...routeCall(`make ${near.name}`, createHostVethMessage(near, far)), unless: ["EEXIST"] },
      ...[far, near].flatMap(({ name, index }) => [
        { ...routeCall(`disable IPv6 on ${name}`, disableIpv6Message(index)), unless: ["EAFNOSUPPORT"] },
        routeCall(`set ${name} up`, linkUpMessage(index)),
      ]),
      routeCall(`enable forwarding on ${near.name}`, enableForwardingMessage(near.index)),
      routeCall(`give ${near.name} its address`, addAddressMessage(near.index, { address: node, bits: 32 })),
      routeCall(`add the neighbour of ${near.name}`, neighbourEntryMessage("arp", neighbour)),
      routeCall(`add a route to ${otherCidr}`, routeMessage({ kind: "gateway", to, gateway, onLink: near.index })),
    ],
    tearDown: [idempotentDeleteCall(`remove ${near.name}`, deleteLinkMessage(near.index))],
  };
}
