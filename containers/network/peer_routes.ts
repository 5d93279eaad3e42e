import type { NetworkCall } from "../launch/types.ts";
import { ipv4Bytes, parseRange } from "./addresses.ts";
import { type NetworkDeps, removal, routeCall } from "./cluster_network.ts";
import {
  addressMessage,
  deleteRouteMessage,
  forwardingMessage,
  linkUpMessage,
  neighbourEntryMessage,
  type Route,
  routeMessage,
  vxlanMessage,
} from "./links.ts";
import { hardwareAddress, tunnelLink, tunnelPort } from "./own_links.ts";

/** Ethernet's 1500 less VXLAN's headers. Where the host's own link carries less, the kernel lowers the path MTU. */
const tunnelMtu = 1450;

/** A route to the pods of another host. */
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

/** This host's end of its tunnels. */
export interface TunnelEnd {
  /** The address by which the other hosts know this one. */
  readonly machine: string;
  /** The address of one of its nodes. The host's own packets come from it, so that responses take the tunnel too. */
  readonly nodeAddress: string | undefined;
}

/**
 * Adds a route by VXLAN, for a host behind a router. That host must do the same. It is idempotent.
 * @throws {LaunchError} EOPNOTSUPP if the kernel has no VXLAN, EADDRINUSE if the port is taken
 */
export async function addTunnelRoute(
  peer: PeerRoute,
  own: TunnelEnd,
  { launcher }: Pick<NetworkDeps, "launcher">,
): Promise<void> {
  const to = parseRange(peer.podCidr);
  const gateway = ipv4Bytes(peer.machine);
  // Hardware addresses follow from the hosts' addresses, so nothing has to be learnt or exchanged.
  const link = { ...tunnelLink(to.address), hardwareAddress: hardwareAddress("host", ipv4Bytes(own.machine)) };
  const { index, name } = link;
  const entry = { index, address: gateway, hardwareAddress: hardwareAddress("host", gateway) };
  const source = own.nodeAddress === undefined ? [] : [{ address: ipv4Bytes(own.nodeAddress), bits: 32 }];
  await launcher.changeNetwork([
    {
      ...routeCall(`add ${name}`, vxlanMessage(link, { port: tunnelPort(to.address), mtu: tunnelMtu })),
      unless: ["EEXIST"],
    },
    ...source.map((each) => routeCall(`give ${name} its address`, addressMessage(index, each))),
    routeCall(`let ${name} forward`, forwardingMessage(index)),
    routeCall(`set ${name} up`, linkUpMessage(index)),
    routeCall(`add ${peer.machine} to ${name}`, neighbourEntryMessage("fdb", entry)),
    routeCall(`add the neighbour ${peer.machine}`, neighbourEntryMessage("arp", entry)),
    routeCall(`route ${peer.podCidr} by ${name}`, routeMessage({ kind: "gateway", to, gateway, onLink: index })),
  ]);
}

/** Removes the route, of either kind. It is idempotent. */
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
