/**
 * Messages to a peer are dropped while this much is queued. Raft retransmits what matters, and an unbounded queue would
 * only slow the peer further. The limit exceeds the largest command (see replica/limits.ts).
 */
export const maxPeerBufferedBytes = 32 * 1024 * 1024;
/** The snapshot bytes per frame, small enough not to delay heartbeats. */
export const snapshotChunkBytes = 256 * 1024;
/** The most unacknowledged chunks. */
export const snapshotWindowChunks = 8;
/** The chunk size and minimum window for a remote peer. */
export const remoteChunkBytes = 32 * 1024;
/** A remote peer's window is the data it acknowledged in this many ticks, which bounds the delay of heartbeats. */
export const remoteWindowTicks = 4;
export const maxSnapshotBytes = 2 * 1024 * 1024 * 1024;
/** Ticks without an acknowledged chunk after which a transfer has failed. */
export const snapshotStallTicks = 40;
/** The stall limit for a remote peer, long enough that a few TCP retransmissions do not restart a transfer. */
export const remoteStallTicks = 200;
/** The dial timeout for a remote peer. Linux resends a SYN after 1 s, so one is sent every second. */
export const dialMs = 2_000;
/** The keepalive interval of remote connections, and the silence after which they are closed. */
export const keepaliveMs = 250;
export const keepaliveTimeoutMs = 2_000;
/** The most peer problems that are remembered in order to log each only once. */
export const maxLoggedProblems = 64;
/** The ticks that an accepted connection may take to send its hello. */
export const helloTimeoutTicks = 40;
/** The most accepted connections without a hello. Further ones are closed. */
export const maxUnidentifiedConnections = 64;
/** The initial and maximum reconnect back-off, in ticks. */
export const redialTicksMin = 1;
export const redialTicksMax = 16;
/** How long a removed member stays connected, so that it learns of its removal and can still vote. */
export const lingerTicks = 160;
/** The most unknown members that may connect. They may have been added while this member was down. */
export const maxUnknownMembers = 8;
