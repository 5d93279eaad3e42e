/** The internal timeouts and back-offs that follow from a cluster's timers, and the overrides that defeat them. */
import type { ClusterTimers } from "./cluster_timers.ts";
import {
  fitTimers,
  leaseToDeadlineRatio,
  readTimer,
  type TimerName,
  timerOverrideOf,
  type TimerOverrides,
  withOverrides,
} from "./named_timers.ts";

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

/** Returns how long the store may be without a leader: an election takes up to 1.5 timeouts, and a split vote repeats it. */
export function longestElectionMs(timers: ClusterTimers): number {
  return 3 * readTimer(timers, "storeElection");
}

type SafetyRule = readonly [name: TimerName, leastMs: number, from: readonly TimerName[], harm: string];

/**
 * Returns the shortest grace period that holds a heartbeat, two waits for its response and a failover of the store. Such
 * a wait is {@linkcode heartbeatHedgeMs}, which itself grows with the grace period between a lower and an upper bound.
 */
function leastGraceMs(heartbeatMs: number, storeFailoverMs: number): number {
  const withShareMs = storeFailoverMs / (1 - 2 / heartbeatTries);
  const withLongestMs = storeFailoverMs + 2 * heartbeatMs;
  return heartbeatMs +
    Math.max(storeFailoverMs + 2 * shortestHedgeMs, Math.round(Math.min(withShareMs, withLongestMs)));
}

/** The node monitor tells an outage of the API by this many `retryPeriod` without a renewal of its own Lease. */
const outageRenewals = 1.25;

function brokenRules(timers: ClusterTimers): SafetyRule[] {
  const { node, leaderElection } = timers;
  const storeFailoverMs = longestElectionMs(timers);
  const rules: readonly SafetyRule[] = [
    [
      "nodeMonitorGrace",
      leastGraceMs(node.heartbeatMs, storeFailoverMs),
      ["nodeHeartbeat", "storeElection"],
      "the loss of a control plane can make healthy nodes NotReady",
    ],
    [
      "nodeMonitorGrace",
      node.heartbeatMs + outageRenewals * leaderElection.retryPeriodMs,
      ["nodeHeartbeat", "retryPeriod"],
      "an outage of the API can make healthy nodes NotReady",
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
  // A timer with two rules is judged by the stricter one.
  const strictest = Map.groupBy(rules, ([name]) => name).values().map((own) =>
    own.reduce((a, b) => b[1] > a[1] ? b : a)
  );
  return strictest.filter(([name, leastMs]) => readTimer(timers, name) < leastMs).toArray();
}

/**
 * Fits a file's timers like {@linkcode fitTimers}, and raises those that it leaves out where the profile's values are too
 * short for those that it sets. The file was written for the timers `assumed`, so those are used if they suffice.
 */
export function fitTimersSafely(
  profile: ClusterTimers,
  assumed: ClusterTimers,
  given: TimerOverrides,
): ReturnType<typeof fitTimers> {
  const fitted = fitTimers(profile, assumed, given);
  const raised = brokenRules(withOverrides(profile, fitted.overrides))
    .filter(([name]) => !given.some((each) => each.startsWith(`${name}=`)))
    // The least value leaves nothing to spare on a busy machine.
    .map(([name, leastMs, , harm]) => ({
      override: timerOverrideOf(name, Math.max(readTimer(assumed, name), Math.ceil(1.5 * leastMs))),
      harm,
    }));
  if (raised.length === 0) return fitted;
  const { overrides, changes } = fitTimers(profile, assumed, [...given, ...raised.map(({ override }) => override)]);
  const kept = raised.filter(({ override }) => overrides.includes(override));
  return {
    overrides,
    changes: [...kept.map(({ override, harm }) => `using ${override}, since otherwise ${harm}`), ...changes],
  };
}

/** Returns a sentence for each way in which these timers let a failover harm something healthy. No profile has any. */
export function timerWarnings(timers: ClusterTimers): string[] {
  const seconds = (ms: number) => `${Math.ceil(ms) / 1_000}s`;
  const described = (name: TimerName) => `${name} (${seconds(readTimer(timers, name))})`;
  return brokenRules(timers).map(([name, leastMs, from, harm]) => {
    const leaseMs = name === "renewDeadline" ? leaseToDeadlineRatio * Math.ceil(leastMs) : 0;
    const more = leaseMs > readTimer(timers, "leaseDuration")
      ? `. That needs a leaseDuration of ${seconds(leaseMs)}`
      : "";
    const causes = from.map(described).join(", ");
    return `${described(name)} is below the ${seconds(leastMs)} that follow from ${causes}, so ${harm}${more}`;
  });
}
