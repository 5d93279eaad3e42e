export const probePeriodMs = 500;
/** A member that has not passed a probe for this long is not Ready. It is also the time limit of one probe. */
export const notReadyMs = 3_000;
/**
 * How long a member must be unresponsive before `failover.cluster` moves its replicas. It exceeds the probe timeout
 * plus the period, so that one probe lost while the hub was partitioned cannot cause a failover.
 */
export const failoverMs = 5_000;
/** The default of `failover.cluster.failbackAfterSeconds`. */
export const failbackAfterSeconds = 20;
/** Karmada's defaults: how long replicas are kept while they move, and how long an application may be unhealthy. */
export const gracePeriodSeconds = 600;
export const applicationTolerationSeconds = 300;
/** The longest downtime that a member's maintenance Lease can announce. */
export const maxMaintenanceSeconds = 3_600;
/** The minimum and maximum requeue delay for a workload that is waiting for a failover or failback. */
export const movePollMs = 100;
export const maxWaitMs = 60_000;
/** The requeue delay while an informer has not synced or has not seen the last write. */
export const informerLagMs = 200;
/** The minimum interval between repairs of an object that keeps drifting in a member. */
export const driftRepairMs = 1_000;
/** How long changes to a member's nodes and pods are batched before its capacity is recomputed. */
export const summaryDelayMs = 2_000;
/** How long status changes are batched, so that updates from several members need only one write. */
export const statusDelayMs = 50;
/** How long a new binding's first status waits for all members to report, so that it is written once. */
export const firstStatusDelayMs = 1_000;
export const policyStatusDelayMs = 250;
/** How long an unneeded dependency is kept, in case its workload is only being replaced. */
export const dependencyDelayMs = 2_000;
/** How long changes are batched for a dependency that many workloads share. */
export const sharedDependencyDelayMs = 500;
/** Concurrent reconciliations: of templates on the hub, and of Works for each member. */
export const templateWorkers = 32;
export const memberWorkers = 64;
/** The interval between batches of writes to a busy member. */
export const memberBatchMs = 50;
/** How long a member gets single writes after one got no response. It exceeds a retry's backoff plus its timeout. */
export const unbatchedAfterFailureMs = 30_000;
/** The maximum retry backoff. It is short because a missing namespace or CRD usually appears moments later. */
export const maxRetryMs = 5_000;
/** `requiredBy` lists this many workloads, plus any further ones that add a member. */
export const maxRequiredBy = 16;
/** The maximum length of a condition message in UTF-8 bytes. Longer errors from members are truncated. */
export const maxMessageBytes = 2_048;
/** The request concurrency and page size for scanning all kinds in a member. */
export const memberScanConcurrency = 8;
export const inventoryPageSize = 500;
export const maxPolicyItems = 1_000;
