import type { Node } from "../../api/gen/types.ts";

/** With fewer nodes than this lost, a zone is never thought to be cut off. */
const fewLost = 3;
/** From this share of lost nodes on, it is (--unhealthy-zone-threshold). */
const cutOffShare = 0.55;
/** Beyond so many nodes a zone that is cut off gives some up all the same, ever so slowly (--large-cluster-size-threshold). */
const largeZone = 50;
const slowdown = 10;

/** As upstream joins them: a NUL keeps a region's name apart from its zone's. "" where the node says neither. */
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

/**
 * Returns the health of each zone. Nodes that are expected to be away now and then say so by a label, and do not count.
 */
export function surveyZones(
  nodes: readonly Readonly<Node>[],
  isLost: (node: Readonly<Node>) => boolean,
): Map<string, ZoneHealth> {
  const zones = new Map<string, ZoneHealth>();
  for (const node of nodes) {
    if (node.metadata?.labels?.["node.kubernetes.io/exclude-disruption"] !== undefined) continue;
    const health = zones.get(zoneOf(node)) ?? { ready: 0, lost: 0 };
    health[isLost(node) ? "lost" : "ready"]++;
    zones.set(zoneOf(node), health);
  }
  return zones;
}

/**
 * How long a zone waits between two nodes whose pods it gives up; Infinity for not at all. When most nodes of a zone are lost
 * at once, they are more likely cut off than dead, and their pods run on.
 * @param intervalMs while all is well (one divided by --node-eviction-rate)
 * @see kubernetes pkg/controller/nodelifecycle ComputeZoneState, ReducedQPSFunc
 */
export function evictionIntervalMs(
  zone: Readonly<ZoneHealth>,
  intervalMs: number,
): number {
  const { ready, lost } = zone;
  const isCutOff = ready > 0 && lost >= fewLost && lost / (ready + lost) >= cutOffShare;
  if (!isCutOff) return intervalMs;
  return ready + lost > largeZone ? slowdown * intervalMs : Infinity;
}
