import type { Ipv4Range } from "../../base/ip.ts";
import type { Connection, LocalNode, Machine, PodRanges } from "../types.ts";
import { cidrMatcher, ipv4ToNumber, isInSpan } from "./addresses.ts";
import type { Direction, Policies, Ports } from "./policies.ts";

export type ConnectionFilter = (connection: Connection) => boolean;

/** Applies the rules of `kernel/policy_table.ts` to proxied traffic, which the kernel sees as two connections. */
export function createConnectionFilter(policies: Policies, machine: Machine, ranges: PodRanges): ConnectionFilter {
  const nodes = new Set(machine.nodes.map((node) => node.address));
  const others = new Set(machine.others);
  // A connection from the machine to one of its own addresses has that address as its source.
  const localCidrs = ["127.0.0.0/8", ranges.serviceCidr, ranges.balancerCidr, ranges.controlPlaneCidr ?? ""];
  const isHostAddress = cidrMatcher(localCidrs);
  const podSpans = machine.nodes.map(podRangeOf);
  const isIn = (group: number, address: string) => policies.groups[group]?.has(address) === true;

  function isAllowed(direction: Direction, connection: Connection): boolean {
    const all = policies.rules[direction];
    if (all === null) return true;
    const [pod, peer] = direction === "egress" ? [connection.from, connection.to] : [connection.to, connection.from];
    // A pod starts before the API shows its IP. Deny its traffic until then, since its policies are unknown.
    if (!policies.known.has(pod)) return !podSpans.some((span) => isInSpan(ipv4ToNumber(pod), span));
    const selectingPolicies = all.filter(({ group }) => isIn(group, pod));
    return selectingPolicies.length === 0 ||
      selectingPolicies.flatMap(({ allows }) => allows).some(({ peers, ports }) =>
        (peers?.some((each) => "group" in each ? isIn(each.group, peer) : isInSpan(ipv4ToNumber(peer), each)) ??
          true) &&
        (ports?.some((each) => hasPort(each, connection)) ?? true)
      );
  }

  function hasPort(ports: Ports, { to, protocol, port }: Connection): boolean {
    if (ports.protocol !== protocol) return false;
    return "named" in ports
      ? policies.namedPorts[ports.named]?.get(to)?.includes(port) === true
      : isInSpan(port, ports);
  }

  return (connection) => {
    const { from, to } = connection;
    if (from === to || nodes.has(from) || nodes.has(to) || others.has(from) || isHostAddress(from)) return true;
    return isAllowed("egress", connection) && isAllowed("ingress", connection);
  };
}

/** Returns the range of addresses that a node allocates to pods. */
export function podRangeOf({ podCidr }: LocalNode): Ipv4Range {
  const block = ipv4ToNumber(podCidr.split("/")[0] ?? "");
  return { first: block + 2, last: block + 254 };
}
