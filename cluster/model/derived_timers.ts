/** The internal timeouts and back-offs that follow from a cluster's timers, and the overrides that defeat them. */
import type { ClusterTimers } from "./cluster_timers.ts";
import { readTimer, type TimerName } from "./named_timers.ts";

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

/** Returns a sentence for each way in which these timers let a failover harm something healthy. No profile has any. */
export function timerWarnings(timers: ClusterTimers): string[] {
  const { node, leaderElection } = timers;
  const seconds = (ms: number) => `${Math.ceil(ms) / 1_000}s`;
  const described = (name: TimerName) => `${name} (${seconds(readTimer(timers, name))})`;
  // An election takes up to 1.5 timeouts, and is repeated after a split vote.
  const storeFailoverMs = 3 * readTimer(timers, "storeElection");
  const rules: readonly (readonly [name: TimerName, leastMs: number, from: readonly TimerName[], harm: string])[] = [
    [
      "nodeMonitorGrace",
      node.heartbeatMs + 2 * heartbeatHedgeMs(timers) + storeFailoverMs,
      ["nodeHeartbeat", "storeElection"],
      "the loss of a control plane can make healthy nodes NotReady",
    ],
    [
      "podEviction",
      2 * node.heartbeatMs + node.monitorPeriodMs - node.evictionIntervalMs,
      ["nodeHeartbeat", "nodeMonitorPeriod", "nodeEvictionInterval"],
      "pods can be evicted from nodes that return together after a partition",
    ],
    [
      "renewDeadline",
      leaderElection.retryPeriodMs + storeFailoverMs,
      ["retryPeriod", "storeElection"],
      "an election of the store can end the term of the scheduler and the controller manager",
    ],
  ];
  return rules.filter(([name, leastMs]) => readTimer(timers, name) < leastMs).map(([name, leastMs, from, harm]) =>
    `${described(name)} is below the ${seconds(leastMs)} that follow from ${from.map(described).join(", ")}, so ${harm}`
  );
}
