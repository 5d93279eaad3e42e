/** Binds under way at once; scheduling pauses at this number. Two batches of them, as the client sends them. */
export const maxConcurrentBinds = 256;
/** How long the scheduler may decide without letting other work of its event loop run, milliseconds. */
export const sliceMs = 8;
/**
 * How long an apiserver may gather changes for a standby, which has no use for them yet. A new leader catches up before
 * it decides.
 */
export const standbyGatherMs = 250;
/** Events that follow one another wait this long, to be written together. */
export const eventGatherMs = 100;
/** A preemption makes an Event for each victim, faster than they are written: a wave on 5,000 nodes makes 25,000. */
export const maxQueuedEvents = 65_536;
/** How long a scheduler that stops waits for its last Events to be written. */
export const eventFlushMs = 250;
/** Decisions kept for `cluster why`. */
export const maxDecisions = 1000;
/** Nodes named in one decision record: the best ones of a success, the first ones by name of a failure. */
export const maxDecisionNodes = 5;
/** Pod signatures (tolerations, selectors, affinity) whose per-node answers are kept ready in columns. */
export const maxSignatures = 32;
/** An Event's message, characters; the API refuses longer ones. */
export const maxEventMessage = 1024;

/** Backoff of a pod that could not be scheduled: doubled each time, as kube-scheduler's podInitialBackoffSeconds. */
export const initialBackoffMs = 1_000;
export const maxBackoffMs = 10_000;
/** A pod that no event has helped for so long is tried again nevertheless. */
export const maxUnschedulableMs = 5 * 60_000;
/** How often those are looked for. */
export const leftoverPeriodMs = 30_000;
/** Tries of one PATCH of a pod's condition; the next failed attempt writes it anyway. */
export const maxConditionTries = 3;
/** Condition patches under way at once. Beyond it, they wait, the newest of each pod. */
export const maxConcurrentPatches = 32;
/** Pending pods named by {@linkcode Scheduler.queue}. */
export const maxListedPods = 1000;
/** How long a pod's claims may take to get their volumes; it is tried again then. */
export const volumeBindMs = 60_000;
/** A bind that waits checks less often the longer it takes, but at least at this interval. */
export const lookMaxMs = 250;
/** How long devices may take to say that a pod can be bound (upstream's bindingTimeout). */
export const deviceBindMs = 600_000;
/** Devices tried in the search for a pod's claims: so many on all nodes together, and after that so many on each. */
export const deviceStepsPerPod = 100_000;
export const deviceStepsPerNode = 200;
/** CEL expressions whose answers are kept, device by device. */
export const maxDeviceSelectors = 256;
/** Tries of one change to a ResourceClaim: each of the pods that share it may come in between. */
export const maxClaimTries = 300;
/** How long a user's plugin may hold the scheduler up at one point, for all nodes together. */
export const pluginCallMs = 1_000;
/** How long it may keep a pod waiting at one point of the binding (upstream's bound for Permit). */
export const pluginWaitMs = 15 * 60_000;
/** A pod that waits for its volumes, devices or permit for longer gets a `nominatedNodeName`. */
export const nominateAfterMs = 1_000;
