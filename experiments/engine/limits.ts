/** The limits and fixed times of experiment files. The manual states those that users meet. */
export const maxRuns = 1_000;
export const maxTraffic = 200;
/** The seeds of two consecutive runs' traffic are this far apart. Changing it would change every recording. */
export const trafficSeedStride = 20;
/** Above it, the seeds of a run's traffic would not be exact. */
export const maxSeed = 2 ** 48;
export const maxRunDays = 7;
export const maxVaryDepth = 16;
export const maxSteps = 500;
export const maxRounds = 200;
/** A run ends with a problem when it has sent this many requests, so that its rows fit in memory. */
export const maxRequests = 1_000_000;
/** Traffic that is checked in windows has no such limit, and keeps a sample of at most this many requests. */
export const maxSampledRequests = 100_000;
/** Further requests fail without being sent, so that a client cannot run out of sockets. */
export const maxInFlight = 2_000;
/** The default rate of the load beside the probes of a control plane, which send more than that themselves. */
export const controlPlaneLoad = 20;
/** The interval at which a run with traffic to the API or the store asks for the roles of the processes. */
export const rolePeriodMs = 100;
/** Further changes of those roles are not recorded. */
export const maxRoleChanges = 20_000;
/** A live run gets a caveat if its own process does not run for this long. */
export const reportedStallMs = 500;
/** From this length on, such a stall may have hidden an outage that counts. */
export const doubtedStallMs = 2_000;

/** How long the workloads may take to become ready before the first step. Virtual time allows three times as long. */
export const startTimeoutMs = 300_000;
/** How long an operator has to give a custom resource a Ready condition, before a run takes it to have none. */
export const firstConditionMs = 60_000;
/** How long the command of a `found/` target is tried again, since a database may be electing its primary. */
export const findRetryMs = 60_000;
/** The traffic must succeed for this long before it is recorded, and is then recorded for as long before the first step. */
export const baselineMs = 1_000;
/** The default timeout of `wait` and `drain`. It exceeds Kubernetes's six minutes for a lost node. */
export const stepTimeoutMs = 600_000;
/** After its last step, a run ends when no request has failed for this long. */
export const quietMs = 5_000;
/** How long a run waits for that, beyond the grace period and the eviction of a lost node. */
export const recoveryMarginMs = 60_000;
/** How long a modelled proxy takes to follow an EndpointSlice. */
export const endpointLagMs = 200;
/** How long the health checks of a modelled load balancer take to notice that a node has gained or lost its pods. */
export const healthCheckLagMs = 10_000;
/** The connections that traffic with `keepAlive` uses in turn. A single one would meet only one pod. */
export const keptConnections = 16;
/** The modelled clients of a Service with `sessionAffinity`, which take turns. */
export const affinityClients = 256;

export const maxRetries = 10;
/** The files of a client pod travel in a ConfigMap, which holds no more. */
export const maxClientFileBytes = 2 ** 20;
/** The default time that a client pod has after SIGTERM. */
export const clientGraceMs = 120_000;
/** A client that has printed no operation for this long after its start is taken to be one that prints none. */
export const firstOperationMs = 5_000;
/** How long a client may take to work again after the run's last faults are healed, before it must read back. */
export const readBackWaitMs = 120_000;
/** A longer line of a log or of a command's output is cut. */
export const maxLineLength = 4_096;
/** A run keeps this many characters of the end of each log, and follows this many containers. */
export const maxLogLength = 4 * 2 ** 20;
export const maxFollowedContainers = 200;

/** The times of simulated containers, unless a file sets them. */
export const defaultContainerTimes = { startMs: 1_000, stopMs: 0 } as const;
/** How long a run whose control plane has recovered waits for the probes to be in time again. */
export const lateProbesMs = 10_000;
