import { LaunchError, type NetworkCall } from "../launch/types.ts";
import { ipv4Bytes, parseRange } from "./addresses.ts";
import {
  type ClusterNetworkConfig,
  createClusterNetwork,
  linkRemovals,
  type NetworkDeps,
  type NetworkFacts,
  nodeTableOf,
  removal,
  routeCall,
  tableCall,
} from "./cluster_network.ts";
import {
  addressMessage,
  bridgeMessage,
  deleteLinkMessage,
  forwardingMessage,
  linkUpMessage,
  loopbackIndex,
  neighbourMessage,
  noIpv6Message,
  proxyArpMessage,
  routeMessage,
  startSendingMessage,
  vethMessage,
} from "./links.ts";
import type { PodPlugins } from "./cni/mod.ts";
import { neighbourRetryMs } from "./limits.ts";
import { hardwareAddress, ownLink } from "./own_links.ts";
import { deleteTableMessage } from "./rules.ts";

export interface PodNetworkConfig extends ClusterNetworkConfig {
  /** A /24 of the cluster's: `10.64.1.0/24`. The first address is the node's own. */
  readonly podCidr: string;
  /** Absent: pods have cables to the machine. */
  readonly plugins?: PodPlugins;
}

/**
 * One worker's pods: each has an address that every other pod and the machine reach without translation, and a cable of its own
 * to the machine, which routes, and so can filter, even between neighbours. A bridge without ports holds the node's address.
 */
export interface PodNetwork {
  /** The node's InternalIP and the pods' gateway. */
  readonly nodeAddress: string;
  /** Of pods; its first two addresses are never a pod's. */
  readonly podCidr: string;
  /** Who connects pods, once their sandboxes are there; absent: the calls below do. */
  readonly plugins?: PodPlugins;
  /** For {@linkcode SandboxSpec.network}: eth0 with this address, a default route, loopback. */
  callsFor(address: string): readonly NetworkCall[];
  /**
   * Takes a sandbox's interface away. The kernel would do so by itself some time after the sandbox's end; once this has
   * resolved, the address may be another's. Idempotent.
   */
  release(address: string): Promise<void>;
  /** Makes what is missing, of the cluster's network too; pods are not disturbed. */
  setUp(): Promise<NetworkFacts>;
  /** The bridge, and what is left of pods. Idempotent. */
  tearDown(): Promise<void>;
}

/** Inside every sandbox. Not 2: some kernels put tunnels of their own into a new network. */
const innerIndex = 100;

export function createPodNetwork(config: PodNetworkConfig, deps: NetworkDeps): PodNetwork {
  const { launcher } = deps;
  const range = parseRange(config.podCidr);
  const gateway = range.address.with(3, 1);
  const nodeAddress = gateway.join(".");
  const node = { address: gateway, bits: 32 };
  const bridge = ownLink(gateway);
  return {
    nodeAddress,
    podCidr: config.podCidr,
    ...(config.plugins === undefined ? {} : { plugins: config.plugins }),
    callsFor(text) {
      if (config.plugins !== undefined) return [routeCall("set lo up", linkUpMessage(loopbackIndex), "sandbox")];
      const address = ipv4Bytes(text);
      const outer = ownLink(address);
      const inner = { index: innerIndex, name: "eth0", hardwareAddress: hardwareAddress("sandbox", address) };
      const everywhere = { address: ipv4Bytes("0.0.0.0"), bits: 0 };
      return [
        routeCall(`connect eth0 to ${outer.name}`, vethMessage(outer, inner)),
        routeCall(`enable forwarding on ${outer.name}`, forwardingMessage(outer.index)),
        // Policies speak of IPv4 alone: a link-local address would be a way around them.
        { ...routeCall(`disable IPv6 on ${outer.name}`, noIpv6Message(outer.index)), unless: ["EAFNOSUPPORT"] },
        routeCall("set lo up", linkUpMessage(loopbackIndex), "sandbox"),
        routeCall("set eth0 up", linkUpMessage(innerIndex), "sandbox"),
        routeCall(`set ${outer.name} up`, linkUpMessage(outer.index)),
        routeCall(`add a route to ${text}`, addressMessage(outer.index, node, address)),
        routeCall("start the transmit queue of eth0", startSendingMessage(innerIndex), "sandbox"),
        routeCall(`add address ${text} to eth0`, addressMessage(innerIndex, { address, bits: 32 }), "sandbox"),
        routeCall("set the ARP retry time of eth0", neighbourMessage(innerIndex, neighbourRetryMs), "sandbox"),
        routeCall("add a route to the node", routeMessage({ kind: "link", to: node, index: innerIndex }), "sandbox"),
        routeCall("add the default route", routeMessage({ kind: "gateway", to: everywhere, gateway }), "sandbox"),
      ];
    },
    async release(text) {
      const { index, name } = ownLink(ipv4Bytes(text));
      await launcher.changeNetwork([removal(`remove ${name}`, deleteLinkMessage(index))]);
    },
    async setUp() {
      const podsElsewhere = config.podsElsewhere === true || config.plugins !== undefined;
      const facts = await createClusterNetwork({ ...config, podsElsewhere }, deps).setUp();
      await launcher.changeNetwork([
        { ...routeCall(`make ${bridge.name}`, bridgeMessage(bridge)), unless: ["EEXIST"] },
        routeCall(
          `add address ${nodeAddress} to ${bridge.name}`,
          addressMessage(bridge.index, { address: gateway, bits: range.bits }),
        ),
        routeCall(`set the ARP retry time of ${bridge.name}`, neighbourMessage(bridge.index, neighbourRetryMs)),
        // Pods that an earlier version started are ports of the bridge, and look for their neighbours there.
        routeCall(`enable proxy ARP on ${bridge.name}`, proxyArpMessage(bridge.index)),
        routeCall(`set ${bridge.name} up`, linkUpMessage(bridge.index)),
      ]);
      return facts;
    },
    async tearDown() {
      await launcher.changeNetwork([
        ...await linkRemovals(`${bridge.name}-`, deps),
        removal(`remove ${bridge.name}`, deleteLinkMessage(bridge.index)),
      ]);
      const table = nodeTableOf(range, range.address[2] ?? 0);
      await launcher.changeNetwork([tableCall(`remove table ${table}`, deleteTableMessage(table))]).catch((error) => {
        if (!(error instanceof LaunchError)) throw error; // A kernel without nftables has no table.
      });
    },
  };
}
