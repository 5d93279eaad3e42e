import type { NetworkCall } from "../launch/types.ts";
import { ipv4Bytes, parseRange } from "./addresses.ts";
import { type NetworkDeps, removal, routeCall } from "./cluster_network.ts";
import { deleteRouteMessage, type Route, routeMessage } from "./links.ts";

/** To pods of a cluster that run on another machine of the same network. */
export interface PeerRoute {
  /** `10.64.237.0/24` */
  readonly podCidr: string;
  /** Of the other machine. */
  readonly machine: string;
}

/** Idempotent. @throws {LaunchError} ENETUNREACH when the other machine is behind a router: that would not know the pods */
export async function addPeerRoute(peer: PeerRoute, { launcher }: Pick<NetworkDeps, "launcher">): Promise<void> {
  await launcher.changeNetwork([callFor(peer, routeCall, routeMessage)]);
}

/** Idempotent. */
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
