/** The internal timeouts and back-offs that follow from a cluster's timers, and the overrides that defeat them. */
import type { ClusterTimers } from "./cluster_timers.ts";

/** A heartbeat gets this many tries before its node is judged: one at each of five apiservers, and one to spare. */
const heartbeatTries = 6;
/** Copies that follow each other sooner than this would be sent to healthy apiservers all the time. */
const shortestHedgeMs = 200;
/** A client whose apiservers are all down would otherwise do little else than dial them. */
const shortestBackoffMs = 200;

/** Returns how long a heartbeat waits for a response before a copy of it goes to the next apiserver. */
export function heartbeatHedgeMs({ node }: Pick<ClusterTimers, "node">): number {
  const spareMs = node.monitorGraceMs - node.heartbeatMs;
  return Math.max(shortestHedgeMs, Math.min(node.heartbeatMs, spareMs / heartbeatTries));
}

/** Returns the longest back-off of a component that cannot reach the API. With its jitter, that is one heartbeat. */
export function outageBackoffMs({ node }: Pick<ClusterTimers, "node">): number {
  return Math.max(shortestBackoffMs, node.heartbeatMs / 1.5);
}
