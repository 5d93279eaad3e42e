/** The kubelet's limits and intervals. */

/** The size at which a container's CRI log is rotated, and the number of files kept. Both are upstream's defaults. */
export const maxLogFileBytes = 10 * 1024 * 1024;
export const maxLogFiles = 5;
/** The size at which a raw output file is drained and truncated, while the shim blocks or a plain process is paused. */
export const maxRawOutputBytes = 8 * 1024 * 1024;
/** Longer log lines are split into partial lines, as in containerd. */
export const maxLogLineBytes = 16 * 1024;
/** The chunk size for reading raw output and logs. */
export const logChunkBytes = 256 * 1024;
/** The polling intervals for a container's output: while it is writing, while it is idle, and while it is watched. */
export const logPollBusyMs = 100;
export const logPollQuietMs = 1000;
export const logPollWatchedMs = 10_000;
/** The polling interval when a client follows a log. */
export const logFollowMs = 100;
/** How long a container's removal waits for log followers to reach the end. */
export const logDrainTimeoutMs = 5_000;
/** How long a node keeps the logs of removed pods that the log collector has not opened, and how much of them. */
export const unreadLogsKeptMs = 300_000;
export const maxUnreadLogBytes = maxLogFiles * (maxLogFileBytes + logChunkBytes);
/** The number of containers of which a node remembers that the collector has opened their logs. */
export const maxFollowedLogs = 4_096;
/** The polling interval for an attached terminal, which is short so that typing echoes promptly. */
export const terminalFollowMs = 15;

/** The maximum number of concurrent exec sessions, attach sessions and log streams per kubelet. */
export const maxSessions = 256;
/** The output buffered for a slow exec client before backpressure applies. */
export const maxSessionBufferedBytes = 1024 * 1024;
/** The stdin buffered for a process that is not reading. */
export const maxStdinBufferedBytes = 1024 * 1024;
/** The read and message size for upgraded connections and port forwards. Some clients disconnect above 64 KiB. */
export const streamReadBytes = 32 * 1024;
/** How long a SPDY client may take to open the streams of its session; upstream's default. */
export const streamCreationMs = 30_000;
/** How long a SPDY client may take to disconnect after its session has ended. */
export const streamLingerMs = 10_000;
/** The maximum number of ports forwarded over one WebSocket. */
export const maxForwardedPorts = 64;
/** How long an exec waits for the terminal's size before it starts. */
export const terminalSizeWaitMs = 200;
/** This much of the output of a probe's or hook's command is kept; the rest is dropped. */
export const maxProbeOutputBytes = 10 * 1024;
/** A probe that cannot be run is tried this often in a row, as upstream. */
export const maxProbeTries = 3;
/** The maximum number of concurrent probes per kubelet. */
export const maxProbesAtOnce = 100;

/** The default pod capacity of a node, as upstream. */
export const maxPods = 110;
/** The restart back-off doubles from 10 s up to 5 min, as upstream. */
export const restartBackoffMs = 10_000;
export const restartBackoffMaxMs = 300_000;
/** The retry interval when a container's ConfigMap or Secret is missing. */
export const configRetryMs = 5_000;
/** The maximum number of concurrent container starts per kubelet. */
export const maxStartsAtOnce = 16;

export const bundleTimeoutMs = 120_000;

/** How often the nftables rules of an isolated node are written again. */
export const nodeRulesRenewMs = 10_000;

/** The number of images whose resolved users are cached. */
export const maxCachedImageUsers = 256;
/** The number of cached seccomp filters. Each distinct capability set needs one. */
export const maxCachedSeccompFilters = 64;

/** The maximum size of a static pod manifest, and the interval of full directory rescans. Both are as upstream. */
export const maxManifestBytes = 10 * 1024 * 1024;
export const manifestCheckMs = 20_000;
/** The debounce delay after a manifest changes, and the retry delay for an invalid manifest. */
export const manifestSettleMs = 50;
export const manifestRetryMs = 1_000;
/** How long a scrape waits for the file systems of persistent volumes to report their space. */
export const volumeSpaceWaitMs = 1_000;
export const mirrorRecreateDelayMs = 1_000;
/** How often the states of the components that have mirror pods are read, while all are ready and while one is not. */
export const componentPollMs = 5_000;
export const componentUnreadyPollMs = 1_000;
/** After this many failed reads in a row, no component counts as ready. */
export const componentPollFailures = 3;

/** The maximum number of concurrent image pulls per kubelet. */
export const maxPullsAtOnce = 4;
/** The most images, and names per image, in the node's status. Both are upstream's defaults. */
export const maxStatusImages = 50;
export const maxStatusImageNames = 5;
/** The intervals at which images are listed and garbage collected. */
export const imageListMs = 60_000;
export const imageSweepMs = 300_000;
/** The image garbage collection thresholds, which are upstream's defaults. */
export const imageGcPolicy = { highPercent: 85, lowPercent: 80, minAgeMs: 120_000 } as const;

/**
 * The polling intervals for a container adopted from an earlier kubelet: normally (as upstream), and while stopping.
 */
export const adoptedPollMs = 1_000;
export const adoptedStoppingPollMs = 50;
/** How long to wait for a container to exit after SIGKILL. */
export const killWaitMs = 5_000;
/** The interval at which eviction signals and pods' storage limits are checked, as upstream. */
export const evictionPeriodMs = 10_000;
/**
 * The assumed top write speed. Between eviction passes, free space is checked before a writer this fast could exhaust
 * it, but at most every `minDiskCheckMs`.
 */
export const fastestWriteBytesPerMs = 1024 * 1024;
export const minDiskCheckMs = 500;
/** How long a pressure condition persists after it was last observed, as upstream. */
export const pressureTransitionMs = 300_000;
/** The timeout and polling interval for an evicted pod to stop before the next eviction, as upstream. */
export const evictedStopTimeoutMs = 30_000;
export const evictedPollMs = 250;
/** A directory's size is cached for this multiple of the time that measuring it took. */
export const diskUsageCacheFactor = 20;
/** The refresh interval of volumes that are built from API objects, as upstream. */
export const volumeRefreshMs = 60_000;
/** A container that starts within this time of its pod's volume setup reuses the volumes without a refresh. */
export const volumeReuseMs = 10_000;
/** A restart waits this long for new volume contents and variables, and then uses those that it had. */
export const restartRefreshMs = 1_000;
/** A first start waits longer for its variables, because an init container may just have written them. */
export const firstStartRefreshMs = 10_000;
/** New pods wait no longer for a preempted one, which may be stuck in a pull or a mount. @see killPodNow of pkg/kubelet */
export const preemptionWait = { minMs: 10_000, graceFactor: 1.5 } as const;
/** The maximum total size of a ConfigMap's or Secret's files. The API limits objects to about this. */
export const maxVolumeBytes = 4 * 1024 * 1024;
/** The size of the tmpfs for Secrets and tokens, with room for two versions and per-file overhead. */
export const secretMountBytes = 4 * maxVolumeBytes;
/** The limit on a container's termination message, as upstream. */
export const maxTerminationMessageBytes = 4096;
/** The limits on the log tail used as a termination message with FallbackToLogsOnError, as upstream. */
export const maxTerminationLogLines = 80;
export const maxTerminationLogBytes = 2048;

/** The minimum window for computing CPU usage rates, and how long one usage sample is cached. */
export const usageWindowMs = 10_000;
export const usageReuseMs = 1_000;

/** How long the status write of a pod that is starting or ending is delayed, so that it can be merged with the next one. */
export const transientStatusDelayMs = 150;
/** The back-off for status writes, node registration and lease renewal. */
export const apiRetry = { initialMs: 200, maxMs: 5_000 } as const;
/** The longest pause after an unexpected exception in the sync of a pod. */
export const syncBackoff = { initialMs: 200, maxMs: 30_000 } as const;
/** A heartbeat is logged as stalled if it is late by more than both this and its period. */
export const minStallMs = 1_000;
/** The node's status is written at least this often, changed or not. Upstream's default. */
export const nodeStatusReportMs = 300_000;
/** After this many conflicts the node's status is patched without a precondition, so that no writer starves it. */
export const maxNodeStatusConflicts = 2;
/** The longest delay until a CSI driver's socket is discovered, and the interval between attempts to register it. */
export const pluginPollMs = 1_000;
/** The polling delays while a volume is attached or a pod certificate signed. After the last, the next sync retries. */
export const pendingPollDelaysMs = [50, 100, 200, 400, 800, 1_600] as const;
/** An event is emitted if a certificate is still not renewed this long after its signer's refresh time. */
export const certificateOverdueMs = 600_000;
/** The API lets a signer date a pod's certificate ahead by this much. One that is further ahead is issued again. */
export const certificateSkewMs = 300_000;
/** How often a remote kubelet reads the API server's clock, and the smallest change that counts as a step. */
export const serverClockCheckMs = 15_000;
export const serverClockStepMs = 20_000;
/** The read limit for a pod's resolv.conf, which exceeds anything that the kubelet writes there. */
export const maxResolvConfBytes = 16_384;
/** How often the host's resolv.conf is read. */
export const hostDnsCheckMs = 10_000;

/** For this long after its start, the first attach to a `stdinOnce` container also gets its earlier output. */
export const attachReplayMs = 60_000;

/** How often a node that is shutting down looks whether its pods have ended. */
export const shutdownPollMs = 25;
/** How long such a node then waits for the API to take their last statuses, and for their volumes to be released. */
export const shutdownReportMs = 5_000;
