/**
 * This module computes the topology hints: the zones and nodes that an endpoint is meant for.
 * @see KEP-4444 (trafficDistribution), KEP-2433 (topology-mode)
 */
import type { Endpoint, Node, Service } from "../../api/gen/types.ts";
import { compareStrings } from "../../api/go_text.ts";
import { parseMilli } from "../../api/quantity.ts";

export const zoneLabel = "topology.kubernetes.io/zone";
/** The most traffic that an endpoint may be expected to receive, as a multiple of its even share. */
const overloadThreshold = 1.2;

/** Returns whether the Service enables topology-aware routing. The older annotation takes precedence. */
export function wantsTopologyHints({ metadata }: Readonly<Service>): boolean {
  const mode = metadata?.annotations?.["service.kubernetes.io/topology-aware-hints"] ??
    metadata?.annotations?.["service.kubernetes.io/topology-mode"];
  return mode === "Auto" || mode === "auto";
}

/** Returns a node's allocatable millicores as a proxy for its traffic, or undefined if it is excluded. */
export function trafficWeight({ metadata, status }: Readonly<Node>): number | undefined {
  const isControlPlane = ["control-plane", "master"].some((role) =>
    metadata?.labels?.[`node-role.kubernetes.io/${role}`] !== undefined
  );
  const ready = status?.conditions?.find(({ type }) => type === "Ready")?.status === "True";
  return ready && !isControlPlane ? parseMilli(status?.allocatable?.["cpu"] ?? "0") : undefined;
}

/** Returns why hints cannot be assigned, if so. @param nodes needed only if {@linkcode wantsTopologyHints} */
export function assignTopologyHints(
  service: Readonly<Service>,
  endpoints: readonly Endpoint[],
  nodes: readonly Readonly<Node>[],
): string | undefined {
  const ready = endpoints.filter(({ conditions }) => conditions?.ready === true);
  if (wantsTopologyHints(service)) return spread(ready, zoneShares(nodes));
  const distribution = service.spec?.trafficDistribution;
  if (distribution === undefined) return undefined;
  for (const endpoint of ready) {
    const { zone, nodeName } = endpoint;
    if (zone !== undefined) endpoint.hints = { forZones: [{ name: zone }] };
    if (distribution === "PreferSameNode" && nodeName !== undefined) {
      endpoint.hints = { ...endpoint.hints, forNodes: [{ name: nodeName }] };
    }
  }
  return undefined;
}

/** Returns each zone's share of all CPU, sorted by zone. Empty if a node lacks a zone or allocatable CPU. */
function zoneShares(nodes: readonly Readonly<Node>[]): [string, number][] {
  const weights = new Map<string, number>();
  let total = 0;
  for (const node of nodes) {
    const weight = trafficWeight(node);
    if (weight === undefined) continue;
    const zone = node.metadata?.labels?.[zoneLabel] ?? "";
    if (zone === "" || weight === 0) return [];
    weights.set(zone, (weights.get(zone) ?? 0) + weight);
    total += weight;
  }
  return [...weights].sort(([a], [b]) => compareStrings(a, b)).map(([zone, weight]) => [zone, weight / total]);
}

/** Hints each endpoint for its own zone, then reassigns some from zones with a surplus to zones with a deficit. */
function spread(endpoints: readonly Endpoint[], shares: readonly [string, number][]): string | undefined {
  if (shares.length < 2) {
    return "Insufficient Node information: allocatable CPU or zone not specified on one or more nodes";
  }
  const counts = `(${endpoints.length} endpoints, ${shares.length} zones)`;
  if (endpoints.length < shares.length) return `Insufficient number of endpoints ${counts}`;
  const byZone = Map.groupBy(endpoints, ({ zone }) => zone ?? "");
  const zones = shares.map(([name, share]) => {
    const minEndpoints = Math.ceil(share * endpoints.length * (1 / overloadThreshold));
    const zoneEndpoints = byZone.get(name) ?? [];
    return {
      name,
      least: minEndpoints,
      own: zoneEndpoints,
      surplus: zoneEndpoints.length - Math.max(minEndpoints, share * endpoints.length),
    };
  });
  if (zones.reduce((sum, { least }) => sum + least, 0) > endpoints.length) {
    return `Unable to allocate minimum required endpoints to each zone without exceeding overload threshold ${counts}`;
  }
  if (byZone.has("")) return "One or more endpoints do not have a zone specified";
  for (const [name, own] of byZone) for (const endpoint of own) endpoint.hints = { forZones: [{ name }] };
  for (;;) {
    const donorZone = zones.reduce((a, b) => b.surplus > a.surplus ? b : a);
    const recipientZone = zones.reduce((a, b) => b.surplus < a.surplus ? b : a);
    const gaps = [donorZone.surplus, -recipientZone.surplus];
    const movedCount = Math.min(...gaps) >= 0.5 && Math.max(...gaps) >= 1 ? donorZone.own.pop() : undefined;
    if (movedCount === undefined) return undefined;
    movedCount.hints = { forZones: [{ name: recipientZone.name }] };
    donorZone.surplus--;
    recipientZone.surplus++;
  }
}
