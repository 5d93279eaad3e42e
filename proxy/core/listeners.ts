import { lowPortOffset } from "../limits.ts";
import type { ConnectionFilter } from "./permits.ts";
import type { Endpoint, Route, RouteTable } from "./table.ts";

export interface ListenAddress {
  readonly ip: string;
  readonly port: number;
  /** The key in the route table. */
  readonly route: string;
  /** The owner of the address: the Service, one node, or the machine with all its nodes. */
  readonly at: "service" | "node" | "machine";
  /** The node's name, if `at` is "node". */
  readonly node?: string;
  /** Whether a single proxy must serve all clients, because session affinity state is per process. */
  readonly exclusive: boolean;
}

export interface OwnNode {
  readonly name: string;
  readonly address: string;
}

/**
 * Returns the addresses to listen on, by `ip:port`. Routes without endpoints are skipped, so that connections are
 * refused. If Services share an address, the first wins.
 */
export function listenAddressesOf(
  table: RouteTable,
  own: OwnNode | null,
  wanted: "TCP" | "UDP",
): Map<string, ListenAddress> {
  const bindings = new Map<string, ListenAddress>();
  const add = (binding: ListenAddress) => {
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
  // Add user-supplied external IPs last, so that they cannot take over a cluster IP or node port.
  for (const [route, { externalIPs, port, affinityMs }] of served) {
    for (const ip of externalIPs) add({ ip, port, route, at: "machine", exclusive: affinityMs > 0 });
  }
  return bindings;
}

/** Returns whether a route still has this address, whether or not it has endpoints. */
export function hasAddress(route: Route | undefined, { at, ip, port }: ListenAddress): boolean {
  if (at === "node") return route?.nodePort === port;
  return (at === "service" ? route?.clusterIP === ip : route?.externalIPs.includes(ip)) ?? false;
}

/** The node network's lookups that a proxy needs: which node a client is on, and which port to listen on. */
export interface NodeNetwork {
  readonly nodeOf: (address: string) => string | null;
  /** Returns the port to which the kernel redirects connections for this address and port, or null if it does not. */
  readonly listenPort: (address: string, port: number) => number | null;
}

export const loopbackNetwork: NodeNetwork = { nodeOf: () => null, listenPort: () => null };

/** Returns the ports to try for a binding, best first. Ports below 1024 get a fallback, as they need privileges. */
export function candidatePorts({ ip, port }: ListenAddress, { listenPort }: NodeNetwork): number[] {
  const redirectedPort = listenPort(ip, port);
  if (redirectedPort !== null) return [redirectedPort];
  return port < 1024 ? [port, port + lowPortOffset] : [port];
}

/** Returns the `endpoints` that NetworkPolicies let this client reach. */
export function permittedEndpoints(
  endpoints: readonly Endpoint[],
  { route: { protocol }, binding, clientIP }: { route: Route; binding: ListenAddress; clientIP: string },
  permits: ConnectionFilter,
): readonly Endpoint[] {
  // A client whose source equals the destination address is the machine itself, which is always allowed.
  if (clientIP === binding.ip) return endpoints;
  return endpoints.filter(({ ip, port }) => permits({ from: clientIP, to: ip, protocol, port }));
}

/** @param clientNode null if the client is not a pod, in which case no node is preferred */
export function endpointsFor(
  route: Route,
  { at, node = "" }: ListenAddress,
  clientNode: string | null,
): readonly Endpoint[] {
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
