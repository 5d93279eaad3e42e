/** Keys that one controller works on at the same time (kube-controller-manager: 5 for most). */
export const workersPerController = 8;
/** The same for Deployments and ReplicaSets, which come by the thousand: what is decided at once is one request. */
export const workloadWorkers = 32;
/** A key waits at most this long to see its own last write in the informer; then the informer is asked how far it is. */
export const ownWriteTimeoutMs = 30_000;
/**
 * Changes of pods are gathered for this long before their owner or Service is reconciled: 500 pods that become ready
 * within a second cost about 50 status writes instead of 500.
 */
export const gatherMs = 20;
/** How long an apiserver may gather changes for the controllers, once some have gone out: less than `gatherMs`. */
export const watchGatherMs = 10;
/** The same for pods while they change all the time. */
export const busyPodsGatherMs = 50;
/** How often a key that waits for its own write looks again, besides being woken by the informer's events. */
export const ownWritePollMs = 100;
/** Pods that a ReplicaSet makes or deletes in one round (upstream's burst of replicas). */
export const burstReplicas = 500;
/** Pods that a DaemonSet makes, and deletes, in one round (upstream's burst). */
export const burstDaemons = 250;
/** Requests under way at once for one key: an apiserver takes 200 writes at a time from everybody, and answers 429 beyond. */
export const maxBatch = 100;
/** Slow start: the first batch of creations; each batch that succeeds doubles the next. */
export const slowStartInitialBatch = 1;
/** Endpoints in one EndpointSlice (upstream's default). */
export const endpointsPerSlice = 100;
/** Addresses of one subset that are mirrored into slices (upstream's bound); more are left out. */
export const mirroredAddressesPerSubset = 1_000;
/** Addresses in one Endpoints object (upstream's bound); more are left out. */
export const endpointAddresses = 1_000;
/** Revisions remembered in a ReplicaSet's history annotation, characters (upstream's bound). */
export const maxRevisionHistoryChars = 2_000;
/** Between two nodes whose pods a zone gives up: so much of the time after which a silent node is lost (10 s of 50). */
export const evictionIntervalShare = 0.2;
/** How long an apiserver may gather changes for the cloud's controllers. */
export const cloudGatherMs = 100;
/** How often the cloud is asked whether a node that is not ready still has its machine. */
export const instanceLookMs = 5_000;
/** An autoscaler at rest looks again after this: volumes and the like change without waking it. */
export const poolLookMs = 30_000;
/** A vertical autoscaler has a round for so many of a horizontal one (upstream: a minute to 15 s). */
export const recommenderPeriods = 4;
/** How long an apiserver may gather heartbeats: a silent node is noticed at most so much later. */
export const leaseGatherMs = 250;
/** How long a migration waits for its resource to be defined (upstream's minute), and how often it looks. */
export const unknownResourceMs = 60_000;
export const unknownResourceLookMs = 2_000;
/** A volume stays attached this long to a node that is not ready and may still have it mounted (upstream's wait). */
export const forceDetachMs = 6 * 60_000;
/** The longest pause before a storage driver that failed is asked again. */
export const driverRetryMaxMs = 30_000;
/** How often a driver is asked whether a snapshot is ready, and how much capacity it has. */
export const snapshotPollMs = 5_000;
export const capacityPollMs = 60_000;
/** This much of tar's error output is kept for an event. */
export const tarErrorChars = 500;
/** Finished pods kept in the cluster before the oldest are removed (--terminated-pod-gc-threshold). */
export const terminatedPodThreshold = 12_500;
/** How long what is held for its dependents waits for kinds that cannot be listed (upstream's initial sync timeout). */
export const unlistedKindMs = 30_000;
/** Owners known to be absent that the garbage collector remembers. */
export const maxAbsentOwners = 500;
/** After a quota was charged, it is recounted when the informers will have seen what it was charged for. */
export const quotaRecountMs = 5_000;
/** A Terminating namespace is looked at again after half its age within these, and when some of its content goes. */
export const namespaceRetryMs = 500;
export const namespaceRetryMaxMs = 30_000;
/** Objects asked for in one list when looking for what remains of a namespace. */
export const namespaceListPage = 500;
/** Certificates that are signed on request: longest (--cluster-signing-duration) and shortest life. */
export const certificateTtlMs = 365 * 86_400_000;
export const certificateTtlMinMs = 600_000;
/** How far back they are dated, and below which life that is added at the end. */
export const certificateBackdateMs = 300_000;
/** Kubelets' certificates and the pods' CA are dated back further: they stay valid when the clock is set back by this much. */
export const clockSetBackMs = 366 * 86_400_000;
export const certificateShortMs = 8 * 3_600_000;
/** How long a certificate request is kept that nobody judges, and one that is judged (upstream's). */
export const pendingRequestMs = 24 * 3_600_000;
export const settledRequestMs = 3_600_000;
/** Pods' certificates: how far back they are dated, how many Services they name, and the life of their authority. */
export const podCertificateBackdateMs = 60_000;
export const certifiedServices = 100;
export const podAuthorityMs = 10 * certificateTtlMs;
/** How long a PodCertificateRequest is kept, answered or not. A kubelet that still waits asks again. */
export const podRequestMs = 15 * 60_000;
/** A timer's longest wait; what is due later is looked at again then. */
export const requestLookMs = 3_600_000;
/** Finished pods that a Job's status lists by uid before they are counted (upstream's bound, about 20 KB). */
export const uncountedPods = 500;
/** A pod whose Job is not to be seen is held this much longer: the Job's own event may come after the pod's. */
export const strayPodMs = 1_000;
/** A Service that got no address is told so again after this (the longest back-off of upstream's service controller). */
export const loadBalancerRetryMs = 300_000;
/** A Service and its IPAddress are compared this long after a change, when both informers will have heard of it. */
export const addressRepairMs = 1_000;
/** Life of the token in a Secret: the longest that the API gives. It ends with the Secret. */
export const secretTokenSeconds = 2 ** 32;
/** A key whose decision names a deadline that has passed is reconciled again after this long, not at once. */
export const overdueRecheckMs = 1_000;
/** How long a node may be silent whose kubelet is known to run: upstream's grace period. */
export const runningKubeletGraceMs = 50_000;
/** A claim names the pod that it waits for when that is unscheduled for so long (half of upstream's resync period). */
export const consumerWaitMs = 7_500;
/** A pod that was marked as disrupted and is not deleted within this loses the mark (upstream's). */
export const staleDisruptionMs = 120_000;

/** How long a kubelet lets a request for a volume wait, before it responds that the work goes on. */
export const remoteVolumeWaitMs = 5_000;
