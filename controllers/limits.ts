/** The number of keys that one controller syncs concurrently (kube-controller-manager mostly uses 5). */
export const workersPerController = 8;
/** The worker count for Deployments and ReplicaSets, which can number thousands. Concurrent writes share a request. */
export const workloadWorkers = 32;
/** How long a key waits to see its own write in the informer before it checks the informer's progress. */
export const ownWriteTimeoutMs = 30_000;
/**
 * Pod changes are batched for this long before their owner or Service is synced. 500 pods that become ready within a
 * second then cause about 50 status writes instead of 500.
 */
export const batchDelayMs = 20;
/** How long an apiserver may batch watch events after sending some. It must be less than `batchDelayMs`. */
export const watchBatchMs = 10;
/** The watch batching interval for pods during heavy churn. */
export const busyPodsWatchBatchMs = 50;
/** The poll interval of a key that waits for its own write. Informer events also wake it. */
export const ownWritePollMs = 100;
/** The maximum number of pods that a ReplicaSet creates or deletes per sync (upstream's burst). */
export const burstReplicas = 500;
/** The maximum number of pods that a DaemonSet creates, and deletes, per sync (upstream's burst). */
export const burstDaemons = 250;
/** The maximum concurrent requests per key. An apiserver accepts 200 concurrent writes in total, then responds 429. */
export const maxConcurrentRequestsPerKey = 100;
/** Slow start: the first batch of creations; each batch that succeeds doubles the next. */
export const slowStartInitialBatch = 1;
/** Endpoints in one EndpointSlice (upstream's default). */
export const endpointsPerSlice = 100;
/** The maximum number of addresses mirrored per subset, as upstream. The rest are dropped. */
export const mirroredAddressesPerSubset = 1_000;
/** The maximum number of addresses in an Endpoints object, as upstream. The rest are dropped. */
export const maxEndpointAddresses = 1_000;
/** The maximum length of a ReplicaSet's revision history annotation, as upstream. */
export const maxRevisionHistoryChars = 2_000;
/** The interval between node evictions in a zone, as a fraction of the node grace period (10 s of 50 s). */
export const evictionIntervalFraction = 0.2;
/** The grace period of a node that has never posted a status, in grace periods (upstream: 60 s and 50 s). */
export const startupGraceFactor = 1.2;
/** The pod garbage collector's period, in node monitor periods (upstream: 20 s and 5 s). */
export const monitorPeriodsPerPodGc = 4;
/** A check of the pod garbage collector may be late by this share of its period, and still count as on time. */
export const podGcLatenessFraction = 0.05;
/** How long a Node must be missing before its pods are deleted, as a fraction of the node grace period (40 s of 50 s). */
export const quarantineFraction = 0.8;
/** How long an apiserver may batch watch events for the cloud controllers. */
export const cloudWatchBatchMs = 100;
/** How often to check that the instance of a not-ready node still exists. */
export const instancePollMs = 5_000;
/** The resync interval of an idle cluster autoscaler, which does not watch inputs such as volumes. */
export const autoscalerResyncMs = 30_000;
/** The VPA recommender's period, in HPA sync periods (upstream: 1 min versus 15 s). */
export const hpaSyncsPerVpaSync = 4;
/** How long an apiserver may batch Lease events, which delays the detection of a failed node by at most this much. */
export const leaseWatchBatchMs = 250;
/** How long a migration waits for its resource to be defined (as upstream), and how often it checks. */
export const unknownResourceTimeoutMs = 60_000;
export const unknownResourcePollMs = 2_000;
/** A volume stays attached this long to a node that is not ready and may still have it mounted (upstream's wait). */
export const forceDetachMs = 6 * 60_000;
/** A disk that only the live Node lists as in use is looked at again after this long. */
export const diskRecheckMs = 1_000;
/** The maximum back-off before a failed storage driver call is retried. */
export const driverRetryMaxMs = 30_000;
/** A driver call that takes longer than this no longer counts against the workers of its controller. */
export const slowDriverCallMs = 100;
export const snapshotPollMs = 5_000;
export const capacityPollMs = 60_000;
export const maxTarErrorChars = 500;
/** Finished pods kept in the cluster before the oldest are removed (--terminated-pod-gc-threshold). */
export const terminatedPodThreshold = 12_500;
/** How long the garbage collector waits for kinds that cannot be listed (upstream's initial sync timeout). */
export const gcInitialSyncTimeoutMs = 30_000;
export const maxAbsentOwners = 500;
/** The delay before recounting a quota after admission charged it, so that the informers have seen the new object. */
export const quotaRecountDelayMs = 5_000;
/** How often every quota is recounted, as upstream (--resource-quota-sync-period). */
export const quotaResyncMs = 300_000;
/** A Terminating namespace is rechecked after half its age, clamped to this range, and when content is deleted. */
export const namespaceRetryMs = 500;
export const namespaceRetryMaxMs = 30_000;
export const namespaceListPageSize = 500;
/** The maximum (--cluster-signing-duration) and minimum lifetime of certificates signed for CSRs. */
export const certificateTtlMs = 365 * 86_400_000;
export const certificateTtlMinMs = 600_000;
/** How far certificates are backdated. Below `shortLivedCertificateMs`, this does not count against their lifetime. */
export const certificateBackdateMs = 300_000;
/** Kubelet certificates and the pod CA are backdated by this much, to stay valid if the clock is set back. */
export const clockRollbackBackdateMs = 366 * 86_400_000;
export const shortLivedCertificateMs = 8 * 3_600_000;
/** How long a CSR is kept while pending, and after a decision (as upstream). */
export const pendingCsrRetentionMs = 24 * 3_600_000;
export const decidedCsrRetentionMs = 3_600_000;
/** For pod certificates: the backdating, the maximum number of Service names, and the lifetime of their CA. */
export const podCertificateBackdateMs = 60_000;
export const maxCertificateServices = 100;
export const podCaLifetimeMs = 10 * certificateTtlMs;
/** How long a PodCertificateRequest is kept, issued or not. A kubelet that is still waiting creates a new one. */
export const podCertRequestRetentionMs = 15 * 60_000;
/** The maximum requeue delay. A later deadline is re-evaluated at that time. */
export const maxRequeueMs = 3_600_000;
/** Finished pods that a Job's status lists by uid before they are counted (upstream's bound, about 20 KB). */
export const maxUncountedPods = 500;
/** The delay before releasing a pod whose Job is not cached, because the Job's event may arrive after the pod's. */
export const orphanPodDelayMs = 1_000;
/** The retry interval for a Service that got no address (the maximum back-off of upstream's service controller). */
export const loadBalancerRetryMs = 300_000;
/** The delay before comparing a Service with its IPAddress, so that both informers have seen the change. */
export const addressRepairDelayMs = 1_000;
/** A Secret's token that is not valid until later than this from now is issued again. */
export const tokenSkewMs = 60_000;
/** The lifetime of a Secret's token, the maximum that the API allows. Deleting the Secret revokes it. */
export const secretTokenTtlSeconds = 2 ** 32;
/** The requeue delay for a decision whose deadline has already passed, which avoids a busy loop. */
export const overdueRecheckMs = 1_000;
/** Reading a Lease for longer than this fraction of the node grace period counts as an outage of the API. */
export const slowLeaseReadFraction = 0.25;
/** So does this fraction of it without a change of any Lease. */
export const apiSilenceFraction = 0.5;
/** That silence must also outlast this many of the periods in which the controller manager renews its own Lease. */
export const apiSilenceRenewals = 1.25;
/** The heartbeat grace period for a node whose kubelet is known to be running (upstream's default). */
export const runningKubeletGraceMs = 50_000;
/** The delay before a claim's event names the unscheduled pod that it waits for (half of upstream's resync period). */
export const consumerWaitMs = 7_500;
/** A pod's DisruptionTarget condition is reset if the pod is not deleted within this time, as upstream. */
export const staleDisruptionTimeoutMs = 120_000;

/** How long a kubelet holds a volume request open before it responds that the operation is still in progress. */
export const remoteVolumeWaitMs = 5_000;
