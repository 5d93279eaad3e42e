import type { Node } from "../api/gen/types.ts";
import type { Metrics } from "../platform/mod.ts";
import { zoneOf } from "./core/node_zones.ts";
import { exponentialBuckets } from "../platform/metrics.ts";

export interface NodeMetrics {
  updated(seconds: number): void;
  tainted(node: Readonly<Node>): void;
}

/** Registers upstream's node_collector_* metrics. @param nodes the nodes to count by zone */
export function nodeMetrics(
  metrics: Metrics,
  nodes: { list(): readonly Readonly<Node>[]; isReady(node: Readonly<Node>): boolean },
): NodeMetrics {
  const name = (rest: string) => `node_collector_${rest}`;
  const size = metrics.gauge(name("zone_size"), "Nodes, by zone.");
  const unhealthy = metrics.gauge(name("unhealthy_nodes_in_zone"), "Nodes that are not ready, by zone.");
  const health = metrics.gauge(name("zone_health"), "Ready nodes of a hundred, by zone.");
  const evictions = metrics.counter(name("evictions_total"), "Nodes whose pods were told to leave, by zone.");
  const seconds = metrics.histogram(
    name("update_node_health_duration_seconds"),
    "Time to look at one node and to write what follows, in seconds.",
    exponentialBuckets(0.001, 4, 8),
  );
  metrics.onCollect(() => {
    const zones = new Map<string, { all: number; ready: number }>();
    for (const node of nodes.list()) {
      const zone = zoneOf(node);
      const counts = zones.getOrInsertComputed(zone, () => ({ all: 0, ready: 0 }));
      counts.all++;
      if (nodes.isReady(node)) counts.ready++;
    }
    // Clear the gauges, so that zones without nodes disappear.
    for (const gauge of [size, unhealthy, health]) gauge.clear();
    for (const [zone, { all, ready }] of zones) {
      size.set(all, { zone });
      unhealthy.set(all - ready, { zone });
      health.set(100 * ready / all, { zone });
    }
  });
  return {
    updated: (took) => seconds.observe(took),
    tainted: (node) => evictions.add(1, { zone: zoneOf(node) }),
  };
}
