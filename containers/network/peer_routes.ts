import type { NetworkCall } from "../launch/types.ts";
import { ipv4Bytes, parseRange } from "./addresses.ts";
import { type NetworkDeps, removal, routeCall } from "./cluster_network.ts";
import { deleteRouteMessage, type Route, routeMessage } from "./links.ts";

/** A route to the pods of another host on the same network. */
export interface PeerRoute {
  /** The other host's pod CIDR, such as `10.64.237.0/24`. */
  readonly podCidr: string;
  /** The other host's address, which is the gateway. */
  readonly machine: string;
}

/**
 * Adds the route. It is idempotent.
 * @throws {LaunchError} ENETUNREACH if the other host is behind a router, which would have no route to the pods
 */
export async function addPeerRoute(peer: PeerRoute, { launcher }: Pick<NetworkDeps, "launcher">): Promise<void> {
  await launcher.changeNetwork([callFor(peer, routeCall, routeMessage)]);
}

/** Removes the route. It is idempotent. */
export async function removePeerRoute(peer: PeerRoute, { launcher }: Pick<NetworkDeps, "launcher">): Promise<void> {
  await launcher.changeNetwork([callFor(peer, removal, deleteRouteMessage)]);
}

function callFor(
  { podCidr, machine }: PeerRoute,
  call: (label: string, message: Uint8Array) => NetworkCall,
  encode: (route: Route) => Uint8Array,
): NetworkCall {
  const route = { kind: "gateway", to: parseRange(podCidr), gateway: ipv4Bytes(machine) } as const;
  return call(`change the route to ${podCidr} via ${machine}`, encode(route));
}
