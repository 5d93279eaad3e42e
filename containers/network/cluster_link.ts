/**
 * The route from a rootless cluster to the pods of another. It leads into a veth pair, at whose far end a frame relay takes
 * over (launch/frame_relay.ts). The links are named as if they were the other cluster's worker 255, so the rules that
 * admit that cluster are the same as on a host that both share.
 */
import type { NetworkCall } from "../launch/types.ts";
import { ipv4Bytes, parseRange } from "./addresses.ts";
import { removal, routeCall } from "./cluster_network.ts";
import {
  addressMessage,
  deleteLinkMessage,
  forwardingMessage,
  hostVethMessage,
  linkUpMessage,
  neighbourEntryMessage,
  noIpv6Message,
  routeMessage,
} from "./links.ts";
import { ownLink } from "./own_links.ts";

export interface ClusterLink {
  /** The far end. */
  readonly relayIndex: number;
  /** These are idempotent. */
  readonly setUp: readonly NetworkCall[];
  readonly tearDown: readonly NetworkCall[];
}

/**
 * @param nodeAddress of one of this cluster's nodes, from which its proxies and hostNetwork pods connect
 * @param otherCidr the other cluster's /16
 */
export function createClusterLink(nodeAddress: string, otherCidr: string): ClusterLink {
  const node = ipv4Bytes(nodeAddress);
  const to = parseRange(otherCidr);
  const endOf = (cluster: Uint8Array, host: number) => cluster.with(2, 255).with(3, host);
  const gateway = endOf(to.address, 1);
  const [near, far] = [ownLink(gateway), ownLink(endOf(to.address, 2))];
  // Frames arrive unchanged at the other cluster's near end, whose hardware address follows from this cluster's range.
  const neighbour = { index: near.index, address: gateway, hardwareAddress: ownLink(endOf(node, 1)).hardwareAddress };
  return {
    relayIndex: far.index,
    setUp: [
      { ...routeCall(`make ${near.name}`, hostVethMessage(near, far)), unless: ["EEXIST"] },
      ...[far, near].flatMap(({ name, index }) => [
        { ...routeCall(`disable IPv6 on ${name}`, noIpv6Message(index)), unless: ["EAFNOSUPPORT"] },
        routeCall(`set ${name} up`, linkUpMessage(index)),
      ]),
      routeCall(`enable forwarding on ${near.name}`, forwardingMessage(near.index)),
      routeCall(`give ${near.name} its address`, addressMessage(near.index, { address: node, bits: 32 })),
      routeCall(`add the neighbour of ${near.name}`, neighbourEntryMessage("arp", neighbour)),
      routeCall(`add a route to ${otherCidr}`, routeMessage({ kind: "gateway", to, gateway, onLink: near.index })),
    ],
    tearDown: [removal(`remove ${near.name}`, deleteLinkMessage(near.index))],
  };
}
