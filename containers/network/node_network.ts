/**
 * A worker's dedicated network namespace for its hostNetwork pods. The kubelet and proxy stay on the host, which keeps
 * the node address 10.S.W.1. The namespace has that address too, plus 10.S.W.0 on a veth pair. Connections to the node
 * are DNATed to 10.S.W.0 on the host and back to 10.S.W.1 inside, except on ports that host processes serve.
 */
import type { NetworkCall } from "../launch/types.ts";
import { parseRange } from "./addresses.ts";
import { idempotentDeleteCall, type NetworkDeps, nftablesCall, nodeTableName, routeCall } from "./cluster_network.ts";
import {
  activateTxQueueMessage,
  addAddressMessage,
  createVethMessage,
  deleteLinkMessage,
  disableIpv6Message,
  enableForwardingMessage,
  linkUpMessage,
  loopbackIndex,
  routeMessage,
} from "./links.ts";
import { matchRange, port } from "./nftables/fields.ts";
import { hardwareAddress, linkForAddress } from "./own_links.ts";
import { accept, address, dnatTo, masquerade, matchProtocol, replaceTableMessage, type Rule } from "./rules.ts";

export interface PortRange {
  readonly first: number;
  readonly last: number;
}

export interface NodeNetworkConfig {
  /** The worker's /24. */
  readonly podCidr: string;
  /** The ports that the kubelet and the proxy always serve at the node's address. */
  readonly servedPorts: readonly PortRange[];
}

export interface NodeNetwork {
  /** The network calls for the namespace's sandbox. They fail with EEXIST while an earlier sandbox's link exists. */
  readonly calls: readonly NetworkCall[];
  removeLink(): Promise<void>;
  /** Forwards the node address into the namespace. Idempotent. @param hostPorts further ports kept for the proxy */
  forward(hostPorts: readonly number[]): Promise<void>;
}

const innerIndex = 100;

export function createNodeNetwork({ podCidr, servedPorts }: NodeNetworkConfig, { launcher }: NetworkDeps): NodeNetwork {
  const range = parseRange(podCidr);
  const hostRange = (bytes: Uint8Array<ArrayBuffer>) => ({ address: bytes, bits: 32 });
  const inner = hostRange(range.address.with(3, 0));
  const node = hostRange(range.address.with(3, 1));
  /** The address at which the namespace reaches the node's ports on the host. No pod is given it. */
  const alias = hostRange(range.address.with(3, 255));
  /** The gateway is the cluster's first address, which the host owns. The node address is local on both sides. */
  const gateway = hostRange(inner.address.with(2, 0));
  const link = linkForAddress(inner.address);
  const eth0 = { index: innerIndex, name: "eth0", hardwareAddress: hardwareAddress("sandbox", inner.address) };
  const protocols = ["TCP", "UDP"] as const;
  const toNode = address("to", "in", node);
  const toPorts = (ranges: readonly PortRange[]) =>
    protocols.flatMap((protocol) =>
      ranges.map((each) => [...toNode, ...matchProtocol(protocol), ...matchRange(port, "in", each)])
    );

  const insideRules: Rule[] = [
    { hook: "prerouting", expressions: [...address("to", "in", inner), ...dnatTo(node.address)] },
    ...toPorts(servedPorts).map((test): Rule => ({
      hook: "output",
      expressions: [...test, ...dnatTo(alias.address)],
    })),
    {
      hook: "postrouting",
      expressions: [
        ...address("from", "in", node),
        ...address("to", "outside", node),
        ...address("to", "outside", parseRange("127.0.0.0/8")),
        ...masquerade(),
      ],
    },
  ];

  function hostRules(hostPorts: readonly number[]): Rule[] {
    const kept = toPorts([...servedPorts, ...hostPorts.map((each) => ({ first: each, last: each }))]);
    return [
      { hook: "prerouting", expressions: [...address("to", "in", alias), ...dnatTo(node.address)] },
      ...(["prerouting", "output"] as const).flatMap((hook): Rule[] => [
        ...kept.map((test) => ({ hook, expressions: [...test, ...accept()] })),
        ...protocols.map((protocol) => (
          { hook, expressions: [...toNode, ...matchProtocol(protocol), ...dnatTo(inner.address)] }
        )),
      ]),
      // The namespace would drop a packet that comes from one of its own addresses.
      ...[node, inner].map((from): Rule => (
        {
          hook: "postrouting",
          expressions: [...address("from", "in", from), ...address("to", "in", inner), ...masquerade()],
        }
      )),
    ];
  }

  const sandboxCall = (label: string, message: Uint8Array) => routeCall(label, message, "sandbox");
  return {
    calls: [
      routeCall(`connect the node's eth0 to ${link.name}`, createVethMessage(link, eth0)),
      routeCall(`enable forwarding on ${link.name}`, enableForwardingMessage(link.index)),
      { ...routeCall(`disable IPv6 on ${link.name}`, disableIpv6Message(link.index)), unless: ["EAFNOSUPPORT"] },
      sandboxCall("set lo up", linkUpMessage(loopbackIndex)),
      sandboxCall("set eth0 up", linkUpMessage(innerIndex)),
      routeCall(`set ${link.name} up`, linkUpMessage(link.index)),
      routeCall("route to the node", addAddressMessage(link.index, gateway, inner.address)),
      sandboxCall("start the transmit queue of eth0", activateTxQueueMessage(innerIndex)),
      // The inner address is added first, because masquerading uses an interface's first address.
      ...[inner, node].map((each) =>
        sandboxCall(`add address ${each.address.join(".")} to eth0`, addAddressMessage(innerIndex, each))
      ),
      // These routes use the node address as source, so a wildcard-bound UDP server replies from the queried address.
      sandboxCall(
        "add a route to the host",
        routeMessage({ kind: "link", to: gateway, index: innerIndex, source: node.address }),
      ),
      sandboxCall(
        "add the default route",
        routeMessage({ kind: "gateway", to: parseRange("0.0.0.0/0"), gateway: gateway.address, source: node.address }),
      ),
      {
        ...nftablesCall("translate the node's address", replaceTableMessage("sauropod-node", insideRules)),
        side: "sandbox",
      },
    ],
    removeLink: () =>
      launcher.changeNetwork([idempotentDeleteCall(`remove ${link.name}`, deleteLinkMessage(link.index))]),
    forward(hostPorts) {
      const table = nodeTableName(range, range.address[2] ?? 0);
      return launcher.changeNetwork([
        nftablesCall(`make table ${table}`, replaceTableMessage(table, hostRules(hostPorts))),
      ]);
    },
  };
}
