/**
 * This module computes the topology hints: the zones and nodes that an endpoint is meant for.
 * @see KEP-4444 (trafficDistribution), KEP-2433 (topology-mode)
 */
import type { Endpoint, Node, Service } from "../../api/gen/types.ts";
import { compareStrings } from "../../api/go_text.ts";
import { parseMilli } from "../../api/quantity.ts";

export const zoneLabel = "topology.kubernetes.io/zone";
/** How much more than its even share of the traffic an endpoint may be expected to get. */
const overload = 1.2;

/** The older annotation decides where both are there. */
export function wantsTopologyHints({ metadata }: Readonly<Service>): boolean {
  const mode = metadata?.annotations?.["service.kubernetes.io/topology-aware-hints"] ??
    metadata?.annotations?.["service.kubernetes.io/topology-mode"];
  return mode === "Auto" || mode === "auto";
}

/** Millicores that stand for the traffic from a node; undefined where none is expected. */
export function trafficWeight({ metadata, status }: Readonly<Node>): number | undefined {
  const controls = ["control-plane", "master"].some((role) =>
    metadata?.labels?.[`node-role.kubernetes.io/${role}`] !== undefined
  );
  const ready = status?.conditions?.find(({ type }) => type === "Ready")?.status === "True";
  return ready && !controls ? parseMilli(status?.allocatable?.["cpu"] ?? "0") : undefined;
}

/**
 * Writes hints into the ready endpoints. Returns why there are none although the annotation asks for them.
 * @param nodes needed only where {@linkcode wantsTopologyHints}
 */
export function addHints(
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

/** Each zone's part of all CPUs, by name; none when some node does not say. */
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

/** Every endpoint serves its own zone, but that zones with too many lend some to those with too few. */
function spread(endpoints: readonly Endpoint[], shares: readonly [string, number][]): string | undefined {
  if (shares.length < 2) {
    return "Insufficient Node information: allocatable CPU or zone not specified on one or more nodes";
  }
  const counts = `(${endpoints.length} endpoints, ${shares.length} zones)`;
  if (endpoints.length < shares.length) return `Insufficient number of endpoints ${counts}`;
  const byZone = Map.groupBy(endpoints, ({ zone }) => zone ?? "");
  const zones = shares.map(([name, share]) => {
    const least = Math.ceil(share * endpoints.length * (1 / overload));
    const own = byZone.get(name) ?? [];
    return { name, least, own, surplus: own.length - Math.max(least, share * endpoints.length) };
  });
  if (zones.reduce((sum, { least }) => sum + least, 0) > endpoints.length) {
    return `Unable to allocate minimum required endpoints to each zone without exceeding overload threshold ${counts}`;
  }
  if (byZone.has("")) return "One or more endpoints do not have a zone specified";
  for (const [name, own] of byZone) for (const endpoint of own) endpoint.hints = { forZones: [{ name }] };
  for (;;) {
    const rich = zones.reduce((a, b) => b.surplus > a.surplus ? b : a);
    const poor = zones.reduce((a, b) => b.surplus < a.surplus ? b : a);
    const gaps = [rich.surplus, -poor.surplus];
    const lent = Math.min(...gaps) >= 0.5 && Math.max(...gaps) >= 1 ? rich.own.pop() : undefined;
    if (lent === undefined) return undefined;
    lent.hints = { forZones: [{ name: poor.name }] };
    rich.surplus--;
    poor.surplus++;
  }
}
