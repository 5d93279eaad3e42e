import { LaunchError, type NetworkCall } from "../launch/types.ts";
import { ipv4Bytes, parseRange } from "./addresses.ts";
import {
  type ClusterNetworkConfig,
  createClusterNetwork,
  idempotentDeleteCall,
  linkDeleteCalls,
  type NetworkCapabilities,
  type NetworkDeps,
  nftablesCall,
  nodeTableName,
  routeCall,
} from "./cluster_network.ts";
import {
  activateTxQueueMessage,
  addAddressMessage,
  arpRetransmitMessage,
  createBridgeMessage,
  createVethMessage,
  deleteLinkMessage,
  disableIpv6Message,
  enableForwardingMessage,
  linkUpMessage,
  loopbackIndex,
  proxyArpMessage,
  routeMessage,
} from "./links.ts";
import type { CniNetwork } from "./cni/mod.ts";
import { neighbourRetryMs } from "./limits.ts";
import { hardwareAddress, linkForAddress } from "./own_links.ts";
import { deleteTableMessage } from "./rules.ts";

export interface PodNetworkConfig extends ClusterNetworkConfig {
  /** The node's /24 inside the cluster's range, such as `10.64.1.0/24`. Its first host address is the node's. */
  readonly podCidr: string;
  /** The CNI plug-ins. Without them, each pod gets a veth pair to the host. */
  readonly plugins?: CniNetwork;
}

/**
 * The pod network of one node. Each pod has an address that other pods and the host reach without NAT, and its own veth
 * pair. The host routes between pods, and so can filter even on the same node. A bridge without ports holds the node's
 * address.
 */
export interface PodNetwork {
  readonly nodeAddress: string;
  /** The pod CIDR. Its first two addresses are reserved. */
  readonly podCidr: string;
  /** The CNI plug-ins that connect a sandbox after it is created. Without them, `callsFor` connects it. */
  readonly plugins?: CniNetwork;
  /** Returns the calls for {@linkcode SandboxSpec.network}: loopback, eth0 with this address, a default route. */
  callsFor(address: string): readonly NetworkCall[];
  /** Deletes the pod's veth pair, which the kernel would do only later, to free the address at once. Idempotent. */
  release(address: string): Promise<void>;
  /** Creates whatever is missing, in the cluster's network too, without disturbing running pods. */
  setUp(): Promise<NetworkCapabilities>;
  /** Removes the bridge and the leftover links of pods. It is idempotent. */
  tearDown(): Promise<void>;
}

/** The index of a sandbox's eth0 is not 2, because some kernels create tunnel devices in a new namespace. */
export const innerIndex = 100;

export function createPodNetwork(config: PodNetworkConfig, deps: NetworkDeps): PodNetwork {
  const { launcher } = deps;
  const range = parseRange(config.podCidr);
  const gateway = range.address.with(3, 1);
  const nodeAddress = gateway.join(".");
  const node = { address: gateway, bits: 32 };
  const bridge = linkForAddress(gateway);
  return {
    nodeAddress,
    podCidr: config.podCidr,
    ...(config.plugins === undefined ? {} : { plugins: config.plugins }),
    callsFor(text) {
      if (config.plugins !== undefined) return [routeCall("set lo up", linkUpMessage(loopbackIndex), "sandbox")];
      const address = ipv4Bytes(text);
      const outer = linkForAddress(address);
      const inner = { index: innerIndex, name: "eth0", hardwareAddress: hardwareAddress("sandbox", address) };
      const anyAddress = { address: ipv4Bytes("0.0.0.0"), bits: 0 };
      return [
        routeCall(`connect eth0 to ${outer.name}`, createVethMessage(outer, inner)),
        routeCall(`enable forwarding on ${outer.name}`, enableForwardingMessage(outer.index)),
        // NetworkPolicies are enforced for IPv4 only, so a link-local IPv6 address would bypass them.
        { ...routeCall(`disable IPv6 on ${outer.name}`, disableIpv6Message(outer.index)), unless: ["EAFNOSUPPORT"] },
        routeCall("set lo up", linkUpMessage(loopbackIndex), "sandbox"),
        routeCall("set eth0 up", linkUpMessage(innerIndex), "sandbox"),
        routeCall(`set ${outer.name} up`, linkUpMessage(outer.index)),
        routeCall(`add a route to ${text}`, addAddressMessage(outer.index, node, address)),
        routeCall("start the transmit queue of eth0", activateTxQueueMessage(innerIndex), "sandbox"),
        routeCall(`add address ${text} to eth0`, addAddressMessage(innerIndex, { address, bits: 32 }), "sandbox"),
        routeCall("set the ARP retry time of eth0", arpRetransmitMessage(innerIndex, neighbourRetryMs), "sandbox"),
        routeCall("add a route to the node", routeMessage({ kind: "link", to: node, index: innerIndex }), "sandbox"),
        routeCall("add the default route", routeMessage({ kind: "gateway", to: anyAddress, gateway }), "sandbox"),
      ];
    },
    async release(text) {
      const { index, name } = linkForAddress(ipv4Bytes(text));
      await launcher.changeNetwork([idempotentDeleteCall(`remove ${name}`, deleteLinkMessage(index))]);
    },
    async setUp() {
      const podsElsewhere = config.podsElsewhere === true || config.plugins !== undefined;
      const facts = await createClusterNetwork({ ...config, podsElsewhere }, deps).setUp();
      await launcher.changeNetwork([
        { ...routeCall(`make ${bridge.name}`, createBridgeMessage(bridge)), unless: ["EEXIST"] },
        routeCall(
          `add address ${nodeAddress} to ${bridge.name}`,
          addAddressMessage(bridge.index, { address: gateway, bits: range.bits }),
        ),
        routeCall(`set the ARP retry time of ${bridge.name}`, arpRetransmitMessage(bridge.index, neighbourRetryMs)),
        // Pods started by an earlier release are ports of the bridge, and send ARP requests for their neighbours there.
        routeCall(`enable proxy ARP on ${bridge.name}`, proxyArpMessage(bridge.index)),
        routeCall(`enable forwarding on ${bridge.name}`, enableForwardingMessage(bridge.index)),
        routeCall(`set ${bridge.name} up`, linkUpMessage(bridge.index)),
      ]);
      return facts;
    },
    async tearDown() {
      await launcher.changeNetwork([
        ...await linkDeleteCalls(`${bridge.name}-`, deps),
        idempotentDeleteCall(`remove ${bridge.name}`, deleteLinkMessage(bridge.index)),
      ]);
      const table = nodeTableName(range, range.address[2] ?? 0);
      await launcher.changeNetwork([nftablesCall(`remove table ${table}`, deleteTableMessage(table))]).catch(
        (error) => {
          if (!(error instanceof LaunchError)) throw error; // A kernel without nftables has no table.
        },
      );
    },
  };
}
