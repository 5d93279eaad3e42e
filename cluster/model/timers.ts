import { invariant } from "../../base/assert.ts";
import type { ClusterTimers } from "./cluster_timers.ts";
import { type TimerOverrides, withOverrides } from "./named_timers.ts";

/** Every timing of a cluster, by profile. docs/timers.md explains each line; every published figure names its profile. */
export type TimerProfile = "fast" | "network" | "upstream";

export type { ClusterTimers };

const profiles: Readonly<Record<TimerProfile, ClusterTimers>> = {
  // The election timeout is well above the pauses for garbage collection (19 ms) and a snapshot's fsync (26 ms), and
  // adapts to longer ones (store/raft/election_timer.ts). A killed leader is detected sooner, by its closed
  // connections.
  fast: {
    store: {
      tickMs: 25,
      heartbeatTicks: 1,
      electionTicks: 6,
      batchesAppends: true,
      quiescence: { ticks: 10, maxRequests: 12 },
    },
    // The supervisor releases a killed leader's Lease, so the duration matters only for a hung leader. It must exceed a
    // renewal's latency on a heavily overloaded machine.
    leaderElection: { leaseDurationMs: 5_000, renewDeadlineMs: 4_000, retryPeriodMs: 1_000 },
    node: {
      heartbeatMs: 1_000,
      monitorPeriodMs: 250,
      monitorGraceMs: 4_000,
      evictionIntervalMs: 800,
      podEvictionMs: 2_000,
      podGc: { periodMs: 1_000, quarantineMs: 3_200 },
      pressureTransitionMs: 30_000,
    },
    controllers: { jobBatchMs: 20 },
    apiServer: { endpointReconcileMs: 2_000 },
    // A dead apiserver refuses connections and is skipped immediately. Probes are needed only to detect a hung one.
    balancer: { healthPeriodMs: 500, healthTimeoutMs: 1_000 },
  },
  // For several machines. Every timeout tolerates a few lost packets, and none relies on a dead machine closing
  // connections.
  network: {
    store: { tickMs: 50, heartbeatTicks: 1, electionTicks: 10 },
    leaderElection: { leaseDurationMs: 7_000, renewDeadlineMs: 6_000, retryPeriodMs: 1_000 },
    node: {
      heartbeatMs: 1_000,
      monitorPeriodMs: 500,
      monitorGraceMs: 12_000,
      evictionIntervalMs: 2_400,
      podEvictionMs: 20_000,
      podGc: { periodMs: 2_000, quarantineMs: 9_600 },
      pressureTransitionMs: 30_000,
    },
    controllers: { jobBatchMs: 20 },
    apiServer: { endpointReconcileMs: 2_000 },
    balancer: { healthPeriodMs: 500, healthTimeoutMs: 1_000 },
  },
  // etcd's and Kubernetes's own defaults, without the shortcuts that the other profiles take.
  upstream: {
    store: { tickMs: 100, heartbeatTicks: 1, electionTicks: 10, ignoresClosedConnections: true },
    leaderElection: { leaseDurationMs: 15_000, renewDeadlineMs: 10_000, retryPeriodMs: 2_000, waitsForExpiry: true },
    node: {
      heartbeatMs: 10_000,
      hasRandomPhase: true,
      monitorPeriodMs: 5_000,
      monitorGraceMs: 50_000,
      evictionIntervalMs: 10_000,
      podEvictionMs: 300_000,
      podGc: { periodMs: 20_000, quarantineMs: 40_000 },
      pressureTransitionMs: 300_000,
    },
    controllers: { jobBatchMs: 1_000 },
    apiServer: { endpointReconcileMs: 10_000 },
    balancer: { healthPeriodMs: 1_000, healthTimeoutMs: 3_000 },
  },
};

/** Linux's minimal retransmission timeout. */
const retransmitMs = 200;
/** The longest client failover from a hung apiserver. It is a copy, as store members do not load the client. */
export const apiServerFailoverMs = 7_000;

/** Asserts that a profile tolerates the silent loss of a machine. The `fast` profile does not. */
function assertSurvivesSilence({ store, leaderElection, node, balancer }: ClusterTimers): void {
  const electionMs = store.tickMs * store.electionTicks;
  // Allows for the election timeout plus jitter, twice in case of a split vote.
  const failoverMs = 2 * 1.5 * electionMs;
  const balancerMs = balancer.healthPeriodMs + 2 * balancer.healthTimeoutMs;
  invariant(store.tickMs * store.heartbeatTicks + 2 * retransmitMs < electionMs, "a lost packet causes no election");
  invariant(
    Math.max(apiServerFailoverMs, balancerMs) + failoverMs + 2 * node.heartbeatMs < node.monitorGraceMs,
    "a kubelet reaches another apiserver before its node is judged",
  );
  invariant(
    leaderElection.retryPeriodMs + failoverMs < leaderElection.renewDeadlineMs &&
      leaderElection.renewDeadlineMs < leaderElection.leaseDurationMs,
    "a leader keeps its Lease through an election of the store, and gives it up before another takes it",
  );
}

assertSurvivesSilence(profiles.network);
assertSurvivesSilence(profiles.upstream);

export function timersOf(profile: TimerProfile, overrides: TimerOverrides = []): ClusterTimers {
  return withOverrides(profiles[profile], overrides);
}

/** With more workers, simultaneous heartbeats would wake the store from its idle mode and delay other requests. */
const alignedWorkersMax = 6;

/** Whether this machine's components send their periodic requests at the same moments (`base/aligned_delay.ts`). */
export function alignsPeriodicRequests(
  { joined, workers }: { readonly joined?: object | undefined; readonly workers: number },
): boolean {
  return joined === undefined && workers <= alignedWorkersMax;
}

const hollowBeatsPerSecond = 200;

/**
 * Returns the factor that stretches simulated nodes' heartbeat and grace periods. Without it, 5,000 nodes on fast
 * timers would saturate the cluster with heartbeats.
 */
export function hollowSlowdownFactor(
  { timers, timerOverrides, hollowNodes }: {
    timers: TimerProfile;
    timerOverrides?: TimerOverrides;
    hollowNodes: number;
  },
): number {
  if (timers === "upstream") return 1;
  return Math.max(1, hollowNodes / hollowBeatsPerSecond * 1_000 / timersOf(timers, timerOverrides).node.heartbeatMs);
}
