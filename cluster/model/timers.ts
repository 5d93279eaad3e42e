import { invariant } from "../../base/assert.ts";

/** Every timing of a cluster, by profile. docs/timers.md explains each line; every published figure names its profile. */
export type TimerProfile = "fast" | "network" | "upstream";

export interface ClusterTimers {
  readonly store: {
    readonly tickMs: number;
    readonly heartbeatTicks: number;
    readonly electionTicks: number;
    readonly batchesAppends?: boolean;
    readonly rest?: { readonly ticks: number; readonly maxRequests: number };
  };
  readonly leaderElection: {
    readonly leaseDurationMs: number;
    readonly renewDeadlineMs: number;
    readonly retryPeriodMs: number;
  };
  readonly node: {
    readonly heartbeatMs: number;
    readonly monitorPeriodMs: number;
    readonly monitorGraceMs: number;
    readonly podEvictionMs: number;
    readonly pressureTransitionMs: number;
  };
  readonly apiServer: { readonly endpointReconcileMs: number };
  readonly balancer: { readonly healthPeriodMs: number; readonly healthTimeoutMs: number };
}

const profiles: Readonly<Record<TimerProfile, ClusterTimers>> = {
  // Election well above the 19 ms that garbage collection and the 26 ms that a snapshot's fsync may take a member away;
  // where members are away for longer, they learn to wait longer (store/raft/election_timer.ts). A killed leader is noticed by
  // the end of its connections, not by this timeout.
  fast: {
    store: {
      tickMs: 25,
      heartbeatTicks: 1,
      electionTicks: 6,
      batchesAppends: true,
      rest: { ticks: 10, maxRequests: 12 },
    },
    // A killed leader's Lease is released by the supervisor; its length only bounds a leader that hangs, and must
    // outlast what a machine at many times its capacity makes of a renewal.
    leaderElection: { leaseDurationMs: 5_000, renewDeadlineMs: 4_000, retryPeriodMs: 1_000 },
    node: {
      heartbeatMs: 1_000,
      monitorPeriodMs: 250,
      monitorGraceMs: 4_000,
      podEvictionMs: 2_000,
      pressureTransitionMs: 30_000,
    },
    apiServer: { endpointReconcileMs: 2_000 },
    // A dead apiserver refuses connections and is left out at once; probes find one that hangs.
    balancer: { healthPeriodMs: 500, healthTimeoutMs: 1_000 },
  },
  // For several machines: no timeout is shorter than a few lost packets, and no closed connection reports a machine's end.
  network: {
    store: { tickMs: 50, heartbeatTicks: 1, electionTicks: 10 },
    leaderElection: { leaseDurationMs: 7_000, renewDeadlineMs: 6_000, retryPeriodMs: 1_000 },
    node: {
      heartbeatMs: 1_000,
      monitorPeriodMs: 500,
      monitorGraceMs: 12_000,
      podEvictionMs: 20_000,
      pressureTransitionMs: 30_000,
    },
    apiServer: { endpointReconcileMs: 2_000 },
    balancer: { healthPeriodMs: 500, healthTimeoutMs: 1_000 },
  },
  // etcd's and Kubernetes's own defaults.
  upstream: {
    store: { tickMs: 100, heartbeatTicks: 1, electionTicks: 10 },
    leaderElection: { leaseDurationMs: 15_000, renewDeadlineMs: 10_000, retryPeriodMs: 2_000 },
    node: {
      heartbeatMs: 10_000,
      monitorPeriodMs: 5_000,
      monitorGraceMs: 50_000,
      podEvictionMs: 300_000,
      pressureTransitionMs: 300_000,
    },
    apiServer: { endpointReconcileMs: 10_000 },
    balancer: { healthPeriodMs: 1_000, healthTimeoutMs: 3_000 },
  },
};

/** Linux's minimal retransmission timeout. */
const retransmitMs = 200;
/** The longest that a client takes to leave a silent apiserver. Not imported, because a store member loads no client. */
export const silentApiServerMs = 7_000;

/** Asserts what lets a cluster ride out the silent loss of a machine. `fast` does not meet this. */
function assertSurvivesSilence({ store, leaderElection, node, balancer }: ClusterTimers): void {
  const electionMs = store.tickMs * store.electionTicks;
  // The timeout with its jitter, twice for a split vote.
  const failoverMs = 2 * 1.5 * electionMs;
  const balancerMs = balancer.healthPeriodMs + 2 * balancer.healthTimeoutMs;
  invariant(store.tickMs * store.heartbeatTicks + 2 * retransmitMs < electionMs, "a lost packet causes no election");
  invariant(
    Math.max(silentApiServerMs, balancerMs) + failoverMs + 2 * node.heartbeatMs < node.monitorGraceMs,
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

export function timersOf(profile: TimerProfile): ClusterTimers {
  return profiles[profile];
}

/** The heartbeats of more workers, all at once, would end the store's rest and hold other requests up. */
const alignedWorkersMax = 6;

/** Whether this machine's components send their periodic requests at the same moments (`base/aligned_delay.ts`). */
export function alignsRequests(
  { joined, workers }: { readonly joined?: object | undefined; readonly workers: number },
): boolean {
  return joined === undefined && workers <= alignedWorkersMax;
}

const hollowBeatsPerSecond = 200;

/**
 * How many times as long as others simulated nodes may be silent. With fast timers many of them beat more slowly:
 * 5,000 heartbeats a second would be all that a cluster does.
 */
export function hollowSlowness({ timers, hollowNodes }: { timers: TimerProfile; hollowNodes: number }): number {
  if (timers === "upstream") return 1;
  return Math.max(1, hollowNodes / hollowBeatsPerSecond * 1_000 / profiles[timers].node.heartbeatMs);
}
