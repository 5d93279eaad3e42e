import type { Node } from "../../api/gen/types.ts";

/** A zone with fewer unhealthy nodes than this is never considered partitioned. */
const minUnhealthyNodes = 3;
/** A zone is considered partitioned if this fraction of its nodes is unhealthy (--unhealthy-zone-threshold). */
const unhealthyZoneThreshold = 0.55;
/** A partitioned zone with more nodes than this still evicts, at a reduced rate (--large-cluster-size-threshold). */
const largeZoneThreshold = 50;
const secondaryRateDivisor = 10;

/** Returns the node's zone key, with a NUL between region and zone as upstream, or "" if it has neither label. */
export function zoneOf({ metadata }: Readonly<Node>): string {
  const [region, zone] = ["region", "zone"].map((part) =>
    metadata?.labels?.[`failure-domain.beta.kubernetes.io/${part}`] ??
      metadata?.labels?.[`topology.kubernetes.io/${part}`] ?? ""
  );
  return region === "" && zone === "" ? "" : `${region}:\u0000:${zone}`;
}

export interface ZoneHealth {
  ready: number;
  lost: number;
}

export function countsForDisruption({ metadata }: Readonly<Node>): boolean {
  return metadata?.labels?.["node.kubernetes.io/exclude-disruption"] === undefined;
}

/** Counts the healthy and unhealthy nodes of each zone, skipping nodes with the exclude-disruption label. */
export function computeZoneHealth(
  nodes: readonly Readonly<Node>[],
  isLost: (node: Readonly<Node>) => boolean,
): Map<string, ZoneHealth> {
  const zones = new Map<string, ZoneHealth>();
  for (const node of nodes) {
    if (!countsForDisruption(node)) continue;
    const health = zones.get(zoneOf(node)) ?? { ready: 0, lost: 0 };
    health[isLost(node) ? "lost" : "ready"]++;
    zones.set(zoneOf(node), health);
  }
  return zones;
}

/**
 * Returns the minimum interval between node evictions in a zone, or Infinity to stop them. If most nodes fail at once,
 * a network partition is the likely cause and their pods are still running.
 * @param intervalMs the interval for a healthy zone (1 / --node-eviction-rate)
 * @see kubernetes pkg/controller/nodelifecycle ComputeZoneState, ReducedQPSFunc
 */
export function evictionIntervalMs(
  zone: Readonly<ZoneHealth>,
  intervalMs: number,
): number {
  const { ready, lost } = zone;
  const isPartitioned = ready > 0 && lost >= minUnhealthyNodes && lost / (ready + lost) >= unhealthyZoneThreshold;
  if (!isPartitioned) return intervalMs;
  return ready + lost > largeZoneThreshold ? secondaryRateDivisor * intervalMs : Infinity;
}
