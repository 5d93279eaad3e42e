import { lowPortOffset } from "../limits.ts";
import type { Permits } from "./permits.ts";
import type { Endpoint, Route, RouteTable } from "./table.ts";

/** An address to be listened on, and which route it leads to. */
export interface Binding {
  readonly ip: string;
  readonly port: number;
  /** Into the route table. */
  readonly route: string;
  /** The owner of the address: the Service, one node, or the machine with all its nodes. */
  readonly at: "service" | "node" | "machine";
  /** The name of that node. */
  readonly node?: string;
  /** One proxy serves all its clients, because only who saw a client before knows where it went. */
  readonly exclusive: boolean;
}

/** Where a proxy serves node ports. */
export interface OwnNode {
  readonly name: string;
  readonly address: string;
}

/**
 * One protocol's addresses of all routes by `ip:port`. Routes without endpoints have none: so their clients are refused
 * instead of accepted for nothing. An address that two services claim is the first one's.
 */
export function bindingsOf(
  table: RouteTable,
  own: OwnNode | null,
  wanted: "TCP" | "UDP",
): Map<string, Binding> {
  const bindings = new Map<string, Binding>();
  const add = (binding: Binding) => {
    const key = `${binding.ip}:${binding.port}`;
    if (!bindings.has(key)) bindings.set(key, binding);
  };
  const served = [...table].filter(([, { protocol, endpoints }]) => protocol === wanted && endpoints.length > 0);
  for (const [route, { clusterIP, port, affinityMs }] of served) {
    if (clusterIP !== "") add({ ip: clusterIP, port, route, at: "service", exclusive: affinityMs > 0 });
  }
  for (const [route, { nodePort, externalByNode, affinityMs }] of served) {
    if (nodePort === 0 || own === null || externalByNode?.get(own.name)?.length === 0) continue;
    add({ ip: own.address, port: nodePort, route, at: "node", node: own.name, exclusive: affinityMs > 0 });
  }
  // Last, for these are words of a Service's author: they take nobody else's address.
  for (const [route, { externalIPs, port, affinityMs }] of served) {
    for (const ip of externalIPs) add({ ip, port, route, at: "machine", exclusive: affinityMs > 0 });
  }
  return bindings;
}

/** How a node's network tells proxies of their clients, and clients the way to them. */
export interface NodeNetwork {
  /** The node that an address belongs to; null: it is no pod's. */
  readonly nodeOf: (address: string) => string | null;
  /** Where the kernel leads who dials this port of this address; null: there. */
  readonly listenPort: (address: string, port: number) => number | null;
}

/** Where all of the machine's addresses are on the loopback. */
export const loopbackNetwork: NodeNetwork = { nodeOf: () => null, listenPort: () => null };

/** Ports at which a binding can be served, the best first. Those below 1024 need a right that the process may lack. */
export function portsFor({ ip, port }: Binding, { listenPort }: NodeNetwork): number[] {
  const led = listenPort(ip, port);
  if (led !== null) return [led];
  return port < 1024 ? [port, port + lowPortOffset] : [port];
}

/** Returns the `endpoints` that NetworkPolicies let this client reach. */
export function permitted(
  endpoints: readonly Endpoint[],
  { route: { protocol }, binding, clientIP }: { route: Route; binding: Binding; clientIP: string },
  permits: Permits,
): readonly Endpoint[] {
  // Only the machine itself has the address that it dials.
  if (clientIP === binding.ip) return endpoints;
  return endpoints.filter(({ ip, port }) => permits({ from: clientIP, to: ip, protocol, port }));
}

/**
 * Returns the endpoints that may serve a client that came by `binding`.
 * @param clientNode null: the client is no pod, and every node of this machine is as near to it
 */
export function endpointsFor(route: Route, { at, node = "" }: Binding, clientNode: string | null): readonly Endpoint[] {
  switch (at) {
    case "service":
      if (route.internalByNode === null || clientNode === null) return route.endpoints;
      return route.internalByNode.get(clientNode) ?? [];
    case "node":
      return route.externalByNode?.get(node) ?? route.endpoints;
    case "machine":
      return route.endpoints;
  }
}
