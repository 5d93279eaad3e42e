import type { ControlPlaneForward } from "../types.ts";
import { type Route, routeKey } from "./table.ts";

/**
 * Builds a route for each control plane forward. Its endpoint is the address that the client dialled, so that
 * NetworkPolicies see the address that the API shows. The dataplane dials the loopback address instead.
 */
export function forwardRoutes(forwards: readonly ControlPlaneForward[]): [string, Route][] {
  return forwards.map(({ ip, port }) => [routeKey(ip, port, "TCP"), {
    name: `control plane ${ip}:${port}`,
    protocol: "TCP",
    clusterIP: ip,
    externalIPs: [],
    port,
    nodePort: 0,
    endpoints: [{ ip, port, node: "" }],
    internalByNode: null,
    externalByNode: null,
    affinityMs: 0,
  }]);
}

/** Returns the address to dial for an endpoint. Only the listed ports lead to the loopback. */
export function dialAddress(forwards: readonly ControlPlaneForward[], ip: string, port: number): string {
  return forwards.find((each) => each.port === port && each.ip === ip)?.to ?? ip;
}
