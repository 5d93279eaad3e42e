import { ipv4Bytes, parseRange } from "./addresses.ts";
import { idempotentDeleteCall, type NetworkDeps, routeCall } from "./cluster_network.ts";
import {
  addAddressMessage,
  deleteRouteMessage,
  enableForwardingMessage,
  linkUpMessage,
  neighbourEntryMessage,
  type Route,
  routeMessage,
  vxlanMessage,
} from "./links.ts";
import { hardwareAddress, tunnelLink, tunnelPort } from "./own_links.ts";

/** Ethernet's 1500 bytes minus the VXLAN overhead. On a link with a smaller MTU, the kernel lowers the path MTU. */
const tunnelMtu = 1450;

/** A route to the pods of another host. */
export interface PeerRoute {
  /** The other host's pod CIDR, such as `10.64.237.0/24`. */
  readonly podCidr: string;
  /** The other host's address, which is the gateway. */
  readonly machine: string;
}

/**
 * Adds a direct route. Idempotent.
 * @param own this host's address in the cluster. The peer admits no other, though the link may have several.
 * @throws {LaunchError} ENETUNREACH if a router, which has no route to the pods, is in between
 */
export async function addPeerRoute(
  peer: PeerRoute,
  own: string,
  { launcher }: Pick<NetworkDeps, "launcher">,
): Promise<void> {
  const message = routeMessage({ ...routeTo(peer), source: ipv4Bytes(own) });
  await launcher.changeNetwork([routeCall(`route ${peer.podCidr} via ${peer.machine}`, message)]);
}

export interface TunnelEnd {
  readonly machine: string;
  /** The address of one of this host's nodes. It is the host's source address, so replies use the tunnel too. */
  readonly nodeAddress: string | undefined;
}

/**
 * Adds a VXLAN route. The other host must add the reverse route. Idempotent.
 * @throws {LaunchError} EOPNOTSUPP without VXLAN support, or EADDRINUSE if the VXLAN port is taken
 */
export async function addTunnelRoute(
  peer: PeerRoute,
  own: TunnelEnd,
  { launcher }: Pick<NetworkDeps, "launcher">,
): Promise<void> {
  const { to, gateway } = routeTo(peer);
  // MAC addresses are derived from the hosts' IP addresses, so no learning or exchange is needed.
  const link = { ...tunnelLink(to.address), hardwareAddress: hardwareAddress("host", ipv4Bytes(own.machine)) };
  const { index, name } = link;
  const entry = { index, address: gateway, hardwareAddress: hardwareAddress("host", gateway) };
  const source = own.nodeAddress === undefined ? [] : [{ address: ipv4Bytes(own.nodeAddress), bits: 32 }];
  const device = vxlanMessage(link, { source: ipv4Bytes(own.machine), port: tunnelPort(to.address), mtu: tunnelMtu });
  await launcher.changeNetwork([
    { ...routeCall(`add ${name}`, device), unless: ["EEXIST"] },
    ...source.map((each) => routeCall(`give ${name} its address`, addAddressMessage(index, each))),
    routeCall(`let ${name} forward`, enableForwardingMessage(index)),
    routeCall(`set ${name} up`, linkUpMessage(index)),
    routeCall(`add ${peer.machine} to ${name}`, neighbourEntryMessage("fdb", entry)),
    routeCall(`add the neighbour ${peer.machine}`, neighbourEntryMessage("arp", entry)),
    routeCall(`route ${peer.podCidr} by ${name}`, routeMessage({ kind: "gateway", to, gateway, onLink: index })),
  ]);
}

/** Removes a direct or VXLAN route. It is idempotent. */
export async function removePeerRoute(peer: PeerRoute, { launcher }: Pick<NetworkDeps, "launcher">): Promise<void> {
  await launcher.changeNetwork([
    idempotentDeleteCall(`remove the route to ${peer.podCidr}`, deleteRouteMessage(routeTo(peer))),
  ]);
}

function routeTo({ podCidr, machine }: PeerRoute): Route & { readonly kind: "gateway" } {
  return { kind: "gateway", to: parseRange(podCidr), gateway: ipv4Bytes(machine) };
}
