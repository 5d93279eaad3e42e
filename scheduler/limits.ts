/** Scheduling pauses at this many concurrent binds. With their Events they fit into one write stream. */
export const maxConcurrentBinds = 256;
/** How long the scheduling loop runs before yielding to the event loop. */
export const sliceMs = 8;
/** How long an apiserver may batch watch events for a standby. A new leader catches up before it schedules. */
export const standbyBatchMs = 250;
/** How long consecutive Events are batched before being written. */
export const eventBatchMs = 100;
/** The Event queue must absorb mass preemption, which emits one Event per victim: 25,000 on 5,000 nodes. */
export const maxQueuedEvents = 65_536;
/** How long a stopping scheduler waits for its last Events to be written. */
export const eventFlushMs = 250;
export const maxDecisions = 1000;
/** The number of nodes in a decision record: the best on success, or the first by name on failure. */
export const maxDecisionNodes = 5;
/** The number of pod signatures (tolerations, selectors, affinity) whose per-node results are cached. */
export const maxCachedPodSignatures = 32;
/** The number of extended resources whose amounts the kernel keeps in columns. Any other replaces the least recently used. */
export const maxExtendedColumns = 16;
/** The pod counts by topology domain are cached for this many selectors, with this many domains in all (8 MB). */
export const maxCachedCounts = 4_096;
export const maxCachedDomainCounts = 2_000_000;
/** The number of topology keys, each with a selection of nodes, whose domains are cached. */
export const maxCachedTopologies = 256;
/** The maximum length of an Event's message, in bytes. The API rejects longer ones. */
export const maxEventMessageLength = 1024;

/** The initial backoff of an unschedulable pod, which doubles each time (upstream's podInitialBackoffSeconds). */
export const initialBackoffMs = 1_000;
export const maxBackoffMs = 10_000;
/** An unschedulable pod is retried after this long even if no event wakes it. */
export const maxUnschedulableMs = 5 * 60_000;
/** The interval between checks for pods that have exceeded `maxUnschedulableMs`. */
export const unschedulableFlushMs = 30_000;
/** The maximum attempts to patch a pod's condition. The next failed scheduling attempt writes it again anyway. */
export const maxConditionTries = 3;
/** The maximum number of concurrent condition patches. Further ones are queued, keeping only each pod's latest. */
export const maxConcurrentPatches = 32;
/** The maximum number of pods returned by {@linkcode Scheduler.queue}. */
export const maxListedPods = 1000;
/** The timeout for binding a pod's claims, after which the pod is retried. */
export const volumeBindMs = 60_000;
/** The maximum polling interval of a waiting bind, which polls less often the longer it waits. */
export const maxBindPollMs = 250;
/** The timeout for devices' binding conditions (upstream's bindingTimeout). */
export const deviceBindMs = 600_000;
/** The device search's step budget: a total for all nodes, and a per-node minimum once that is spent. */
export const deviceStepsPerPod = 100_000;
export const deviceStepsPerNode = 200;
/** The number of CEL selectors whose per-device results are cached. */
export const maxDeviceSelectors = 256;
/** The maximum attempts to update a ResourceClaim. It is high because every pod that shares it can cause a conflict. */
export const maxClaimTries = 300;
/** The time limit for one call of a user plugin's extension point, across all nodes. */
export const pluginCallMs = 1_000;
/** The timeout for a user plugin's binding hook (upstream's limit for Permit). */
export const pluginWaitMs = 15 * 60_000;
/** A pod that waits longer than this for volumes, devices or a permit gets a `nominatedNodeName`. */
export const nominateAfterMs = 1_000;
