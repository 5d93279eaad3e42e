/**
 * A reflector is a sandbox that is connected like a pod and only translates addresses. With one on each machine, a single
 * connection tests pod traffic in both directions: it goes from the host to its own reflector, to the other machine's,
 * back to the first, and on to a port of the node. Each hop is a new connection to the firewalls that it crosses.
 */
import type { Launcher, SandboxSpec } from "../launch/types.ts";
import { parseRange } from "./addresses.ts";
import { type NetworkDeps, nftablesCall, routeCall } from "./cluster_network.ts";
import { bareSandbox } from "./firewall.ts";
import { enableForwardingMessage } from "./links.ts";
import { matchRange, port } from "./nftables/fields.ts";
import { createPodNetwork, innerIndex, type PodNetworkConfig } from "./pod_network.ts";
import {
  address,
  compareExpression,
  dnatLoadedAddressRule,
  dnatRule,
  equal,
  loadMasked,
  masquerade,
  replaceTableMessage,
  type Rule,
} from "./rules.ts";

/** These lie below 256, because the high byte of a port selects another node. */
const ports = { toSender: 7, toNode: 9 } as const;

/** Returns what to dial, from the node's address, for a round trip between the reflectors of two nodes. */
export function roundTripTarget(ownCidr: string, otherCidr: string): string {
  return `tcp:${parseRange(ownCidr).address.join(".")}:${(parseRange(otherCidr).address[2] ?? 0) << 8}`;
}

/**
 * Starts a node's reflector, which ends with this process. It takes the first address of the node's range, so the node
 * must not have a network namespace of its own (`node_network.ts`).
 * @param config.nodePort a TCP port that accepts connections at the node's address
 */
export async function startReflector(
  config: PodNetworkConfig & Pick<SandboxSpec, "directory" | "marks"> & { readonly nodePort: number },
  deps: NetworkDeps & { readonly launcher: Pick<Launcher, "runSandbox"> },
): ReturnType<Launcher["runSandbox"]> {
  const { podCidr, nodePort, directory, marks } = config;
  const own = parseRange(podCidr).address;
  const network = createPodNetwork(config, deps);
  const table = nftablesCall("add the reflector's rules", replaceTableMessage("sauropod", rulesOf(own, nodePort)));
  await network.release(own.join("."));
  return await deps.launcher.runSandbox({
    ...bareSandbox,
    directory,
    marks,
    network: [
      ...network.callsFor(own.join(".")),
      routeCall("enable forwarding on eth0", enableForwardingMessage(innerIndex), "sandbox"),
      { ...table, side: "sandbox" },
    ],
  });
}

function rulesOf(own: Uint8Array<ArrayBuffer>, nodePort: number): Rule[] {
  const node = own.with(3, 1);
  const toPort = (number: number) => matchRange(port, "in", { first: number, last: number });
  // The third byte of either field is a node's number.
  const reflectorOf = (field: "ports" | "from") => loadMasked(field, Uint8Array.of(0, 0, 0xff, 0), own.with(2, 0));
  const fromNode = address("from", "in", { address: node, bits: 32 });
  // A pod must not borrow the reflector's address, which NetworkPolicies do not restrict.
  const fromReflector = [
    ...loadMasked("from", Uint8Array.of(0xff, 0xff, 0, 0xff)),
    compareExpression(equal, own.with(2, 0)),
  ];
  return [
    dnatLoadedAddressRule("prerouting", fromNode, reflectorOf("ports"), ports.toSender),
    dnatLoadedAddressRule(
      "prerouting",
      [...fromReflector, ...toPort(ports.toSender)],
      reflectorOf("from"),
      ports.toNode,
    ),
    dnatRule("prerouting", [...fromReflector, ...toPort(ports.toNode)], node, nodePort),
    { hook: "postrouting", expressions: masquerade() },
  ];
}
