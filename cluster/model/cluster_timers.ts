/** Every timing of a cluster. docs/timers.md explains each. */
export interface ClusterTimers {
  readonly store: {
    readonly tickMs: number;
    readonly heartbeatTicks: number;
    readonly electionTicks: number;
    readonly batchesAppends?: boolean;
    /** As in etcd, only the election timeout reveals a killed leader, and not its closed connections. */
    readonly ignoresClosedConnections?: boolean;
    readonly quiescence?: { readonly ticks: number; readonly maxRequests: number };
  };
  readonly leaderElection: {
    readonly leaseDurationMs: number;
    readonly renewDeadlineMs: number;
    readonly retryPeriodMs: number;
    /** As in Kubernetes, nobody releases a killed leader's Lease, and the candidates poll until it has expired. */
    readonly waitsForExpiry?: boolean;
  };
  readonly node: {
    readonly heartbeatMs: number;
    /** As on machines that booted at different times, each node sends its heartbeats at moments of its own. */
    readonly hasRandomPhase?: boolean;
    readonly monitorPeriodMs: number;
    readonly monitorGraceMs: number;
    /** The time between the NoExecute taints of two lost nodes in one zone. */
    readonly evictionIntervalMs: number;
    readonly podEvictionMs: number;
    /** The pod garbage collector's period, and how long a Node must be missing before its pods are deleted. */
    readonly podGc: { readonly periodMs: number; readonly quarantineMs: number };
    readonly pressureTransitionMs: number;
  };
  readonly controllers: { readonly jobBatchMs: number };
  readonly apiServer: { readonly endpointReconcileMs: number };
  readonly balancer: { readonly healthPeriodMs: number; readonly healthTimeoutMs: number };
}
