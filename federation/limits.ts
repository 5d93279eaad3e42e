/** The pause between two probes of a member. */
export const probePeriodMs = 500;
/** A member that has not passed a probe for this long is not Ready. It is also the time limit of one probe. */
export const notReadyMs = 3_000;
/**
 * Silence after which a policy with `failover.cluster` moves replicas. It exceeds one probe's time limit plus the period, so
 * a probe that was lost in a partition of the hub cannot cause a failover after it.
 */
export const failoverMs = 5_000;
/** The default of `failover.cluster.failbackAfterSeconds`. */
export const failbackAfterSeconds = 20;
/** Karmada's defaults: how long replicas are kept while they move, and how long an application may be unhealthy. */
export const gracePeriodSeconds = 600;
export const applicationTolerationSeconds = 300;
/** The longest silence that a member's maintenance Lease excuses. */
export const maxMaintenanceSeconds = 3_600;
/** A workload that waits for a failover or a failback is looked at again after at least, and at most, so long. */
export const movePollMs = 100;
export const maxWaitMs = 60_000;
/** A key whose informer has yet to see the last write, or its first list, is looked at again after this. */
export const informerLagMs = 200;
/** An object that somebody keeps changing in a member is put right at most this often. */
export const driftRepairMs = 1_000;
/** Changes of a member's nodes and pods are summed up this long after the first. */
export const summaryDelayMs = 2_000;
/** Changes of status wait this long, so that those of several members cost one write. */
export const statusDelayMs = 50;
export const policyStatusDelayMs = 250;
/** An object that a workload no longer needs stays this long, in case that the workload is only being replaced. */
export const dependencyDelayMs = 2_000;
/** An object that many workloads need follows them after this. */
export const sharedDependencyDelayMs = 500;
/** Concurrent reconciliations: of templates on the hub, and of Works for each member. */
export const templateWorkers = 32;
export const memberWorkers = 16;
/** The longest back-off of a key. A member that lacks a namespace or a CRD usually has it a moment later. */
export const maxRetryMs = 5_000;
/** `requiredBy` lists this many workloads, and besides them only those that add a member. */
export const maxRequiredBy = 16;
/** The longest message of a condition, in UTF-8 bytes. Members' errors are cut to it. */
export const maxMessageBytes = 2_048;
/** Concurrent requests, and objects in one response, while all kinds of a member are listed. */
export const inventoryRequests = 8;
export const inventoryPage = 500;
/** Items of any list in a policy. */
export const maxPolicyItems = 1_000;
