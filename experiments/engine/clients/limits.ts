import { maxStreamsPerConnection } from "../../../platform/limits.ts";

/** The number of shared objects: few enough for contention, but enough that conflicts are rare. */
export const keyCount = 8;
/** The maximum number of operations in flight. Further ones are dropped and counted as shed. */
export const maxInFlight = 2_000;
/** How long a closed loop pauses after an operation without a response. */
export const retryPauseMs = 5;
/** Extra reads per pace period from a possibly deposed leader, which may serve stale data for only milliseconds. */
export const staleLeaderReads = 2;
/** The events that a watcher keeps. They outnumber the requests of the longest run, but not those of a demo. */
export const watchEventsMax = 1_100_000;
export const rateMax = 2_000;
/** The request timeout. A write that times out has an unknown outcome. */
export const requestTimeoutMs = 5_000;
/** The latency in this time before a fault is the baseline against which an operation is late. */
export const undisturbedMs = 1_500;
/** Operations that are due within this time after a fault count towards the report's "during" phase. */
export const faultWindowMs = 1_000;
/** The timeout of a read pinned to one member, which does not respond while it is down. */
export const pinnedReadTimeoutMs = 1_000;
/** The number of bytes at the end of each member's log that are searched for role changes. */
export const maxLogTailBytes = 256 * 1024;
/** The experiment fails if a component takes longer than this to recover. */
export const recoveryMaxMs = 30_000;
/** The interval for polling the current leader, which is the resolution of the "new leader" figure. */
export const leaderPollMs = 10;
/** How long watchers may take, after the load ended, to see the last write. */
export const drainMs = 5_000;
export const watchRetryMs = 20;
/** The interval between the probe pods or ReplicaSets that test the scheduler or controller manager. */
export const probePeriodMs = 50;
/** How long the operations of a probe that are under way when it stops may still take. */
export const probeDrainMs = 1_000;
/** The probe `write` takes turns on this many keys, so that the writes that an outage holds back hardly conflict. */
export const probeKeyCount = 64;
/** A probe deletes its pods or ReplicaSets only once it has this many, which saves a short run half of their writes. */
export const keptProbeObjects = 100;
/** The probe `controller` creates no object while this many are overdue. */
export const overdueObjectsMax = 2;
/** A run takes a control plane to have recovered when no operation of a probe fails or takes longer than this. */
export const probeTroubleMs = 1_000;
/** client-go sends a PING after 30 s of silence, and closes the connection 15 s later. */
export const silentConnectionMs = 45_000;
/** The requests that the probes, or their load, have under way on one connection. Its other streams are left for their watches. */
export const probeRequestsPerConnection = maxStreamsPerConnection - 10;
/** One in this many operations of a probe opens a connection. A handshake costs as much as several requests. */
export const turnsPerNewConnection = 10;
/** The connections that are opened for each apiserver, at most, until one has reached it. */
export const triesPerApiServer = 10;
/** The connections that probes keep to a cluster whose number of apiservers is unknown. */
export const connectionsToUnknownServers = 3;
/** The time after a fault at which a slow load sends extra writes. A killed process has closed its connections by then. */
export const afterFaultMs = 10;
export const cleanUpMs = 20_000;
/** A write later than this, or than three times the undisturbed p99, counts as late. */
export const slowOperationMs = 50;
export const etcdStatusMs = 500;
/** The timeouts for one CLI command on a machine, and for three machines to become ready. */
export const machineCommandMs = 240_000;
export const machinesReadyMs = 60_000;
