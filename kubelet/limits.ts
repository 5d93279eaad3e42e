/** Every bound of the kubelet, in one place. */

/** The CRI log of one container instance is begun anew at this size; as many old ones are kept. Upstream's defaults. */
export const maxLogFileBytes = 10 * 1024 * 1024;
export const maxLogFiles = 5;
/** A raw output file is emptied at this size. Meanwhile a container's shim waits; a plain process is paused. */
export const maxRawOutputBytes = 8 * 1024 * 1024;
/** Longer lines are written in parts, as containerd does. */
export const maxLogLineBytes = 16 * 1024;
/** One read of raw output or of a log. */
export const logChunkBytes = 256 * 1024;
/** How often a container's output is looked at: while it writes, and when it has been quiet. */
export const logPollBusyMs = 100;
export const logPollQuietMs = 1000;
/** How often a client that follows a log is served. */
export const logFollowMs = 100;
/** How long the removal of a container waits for those who follow its log to reach the end. */
export const logHoldMs = 5_000;
/** And one who types at a terminal, and waits for the echo. */
export const terminalFollowMs = 15;

/** Exec and attach sessions, and log streams, of one kubelet. */
export const maxSessions = 256;
/** Bytes waiting for a slow exec client; beyond them its output is not read on. */
export const maxSessionBufferedBytes = 1024 * 1024;
/** Bytes of stdin waiting for a process that does not read. */
export const maxStdinBufferedBytes = 1024 * 1024;
/** One read from an upgraded connection or a forwarded port, and one message. Some clients hang up above 64 KiB. */
export const streamReadBytes = 32 * 1024;
/** How long a SPDY client may take to open the streams of its session; upstream's default. */
export const streamCreationMs = 30_000;
/** How long a SPDY client may take to hang up when its session has ended. */
export const streamLingerMs = 10_000;
/** Ports that one WebSocket forwards. */
export const maxForwardedPorts = 64;
/** How long an exec waits for the terminal's size before it starts. */
export const terminalSizeWaitMs = 200;
/** This much of the output of a probe's or hook's command is kept; the rest is dropped. */
export const maxProbeOutputBytes = 10 * 1024;
/** Probes of one kubelet that run at once. */
export const maxProbesAtOnce = 100;

/** Pods of one node. Upstream's default. */
export const maxPods = 110;
/** Restart back-off, upstream's: 10 s doubling up to 5 min. */
export const restartBackoffMs = 10_000;
export const restartBackoffMaxMs = 300_000;
/** Between tries when a ConfigMap or Secret of a container is missing. */
export const configRetryMs = 5_000;
/** Containers that start at once in one kubelet. */
export const maxStartsAtOnce = 16;

/** How long bundling a built-in image may take. */
export const bundleTimeoutMs = 120_000;

/** How often the nftables rules of an isolated node are written again. */
export const nodeRulesRenewMs = 10_000;

/** The users of this many images are cached. */
export const maxKnownUsers = 256;
/** Seccomp filters, one for each set of capabilities that containers have. */
export const maxKnownFilters = 64;

/** One static pod's file, and how often their directory is read though nothing was seen to change. Upstream's. */
export const maxManifestBytes = 10 * 1024 * 1024;
export const manifestCheckMs = 20_000;
/** After a change it is left alone for a moment; with a file that is none of a pod it is soon read again. */
export const manifestSettleMs = 50;
export const manifestRetryMs = 1_000;
/** After a mirror pod was deleted there is none for so long. */
export const mirrorPauseMs = 1_000;

/** Images that are pulled at once in one kubelet. */
export const maxPullsAtOnce = 4;
/** In the node's status. Upstream's defaults. */
export const maxStatusImages = 50;
export const maxStatusImageNames = 5;
/** How often the node's images are listed, and how often it is asked whether some must go. */
export const imageListMs = 60_000;
export const imageSweepMs = 300_000;
/** Upstream's defaults. */
export const imageSweep = { highPercent: 85, lowPercent: 80, minAgeMs: 120_000 } as const;

/** How often a container that an earlier kubelet started is looked for, as upstream does; and once it was told to end. */
export const adoptedPollMs = 1_000;
export const awaitedPollMs = 50;
/** How long a hard-killed container may take to be seen dead. */
export const killWaitMs = 5_000;
/** How often a node looks what it has left, and whether pods keep to their limits of the disk. Upstream's. */
export const evictionPeriodMs = 10_000;
/** In between, free space is checked as often as a writer of this speed could use it up, but no more often than this. */
export const fastestWriteBytesPerMs = 1024 * 1024;
export const minDiskCheckMs = 500;
/** How long a condition of the node stays after it was last observed. Upstream's default. */
export const pressureTransitionMs = 300_000;
/** How long an evicted pod is waited for before the next may go, and how often is looked. Upstream's. */
export const evictedGoneMs = 30_000;
export const evictedPollMs = 250;
/** A directory rests for so many times as long as it took to measure it. */
export const measureRest = 20;
/** Volumes made from API objects are read again this often, as upstream syncs them. */
export const volumeRefreshMs = 60_000;
/** Containers that start so soon after them take volumes as they are. */
export const volumeReuseMs = 10_000;
/** One ConfigMap's or Secret's files. The API bounds objects to about this. */
export const maxVolumeBytes = 4 * 1024 * 1024;
/** The file system in memory that Secrets and tokens lie in: two versions of them, and what files cost. */
export const secretMountBytes = 4 * maxVolumeBytes;
/** The limit on a container's termination message, as upstream. */
export const maxTerminationMessageBytes = 4096;
/**
 * The end of a failed container's log replaces its termination message if the pod asks for that. These bounds are
 * upstream's.
 */
export const maxLogMessageLines = 80;
export const maxLogMessageBytes = 2048;

/** Usage of CPUs now is that of so long a time, at least; and one reading serves all who ask meanwhile. */
export const usageWindowMs = 10_000;
export const usageReuseMs = 1_000;

/** How long the status of a pod that is being started may wait for the next one. */
export const startingStatusMs = 150;
/** Waits between tries to write a status, to register the node, or to renew its lease. */
export const apiRetry = { initialMs: 200, maxMs: 5_000 } as const;
/** The longest pause after an unexpected exception in the sync of a pod. */
export const syncBackoff = { initialMs: 200, maxMs: 30_000 } as const;
/** A heartbeat that is later than this, and than its period, is logged. */
export const minStallMs = 1_000;
/** The node's status is written at least this often, changed or not. Upstream's default. */
export const nodeStatusReportMs = 300_000;
/** Between two looks for drivers' sockets. */
export const pluginPollMs = 1_000;
/** The pauses between checks for a controller's response. After the last one, the pod's next sync tries again. */
export const responsePausesMs = [50, 100, 200, 400, 800, 1_600] as const;
/** A certificate that is not renewed this long after its signer wanted gets an event. */
export const certificateOverdueMs = 600_000;
/** How often a kubelet on another machine reads the API server's clock, and the least change that counts as a step. */
export const serverClockCheckMs = 15_000;
export const serverClockStepMs = 20_000;
/** More than the kubelet ever writes into a pod's resolv.conf. */
export const maxResolvConfBytes = 16_384;
/** How often the host's resolv.conf is read. */
export const hostDnsCheckMs = 10_000;
