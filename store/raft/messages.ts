/** This module defines the core's inputs and outputs. Counters are safe integers; terms and indexes start at 1. */

export type MemberId = string;
export type Term = number;
export type LogIndex = number;

export type Role = "follower" | "preCandidate" | "candidate" | "leader";

export interface Entry {
  readonly index: LogIndex;
  readonly term: Term;
  /**
   * `noop` opens a leader's term (paper §8, §5.4.2). `config` holds a whole configuration, which takes effect when it
   * is applied. The state machine sees only commands.
   */
  readonly kind: "noop" | "command" | "config";
  readonly data: Uint8Array;
}

/** The persistent state of paper figure 2. `commit` only speeds up a restart, so losing it is harmless. */
export interface HardState {
  readonly term: Term;
  readonly vote: MemberId | null;
  readonly commit: LogIndex;
}

/** The last entry that a state machine snapshot covers. */
export interface SnapshotPoint {
  readonly index: LogIndex;
  readonly term: Term;
}

interface Envelope {
  readonly from: MemberId;
  readonly to: MemberId;
  readonly term: Term;
}

/** `preVote` carries the term the sender would campaign in (thesis §9.6); `transfer` overrides leases (thesis §3.10). */
export interface VoteMessage extends Envelope {
  readonly kind: "preVote" | "vote";
  readonly lastIndex: LogIndex;
  readonly lastTerm: Term;
  readonly transfer: boolean;
}

/** A granted pre-vote carries the requested term, and a rejection carries the sender's own. */
export interface VoteResponse extends Envelope {
  readonly kind: "preVoteAnswer" | "voteAnswer";
  readonly granted: boolean;
}

export interface AppendMessage extends Envelope {
  readonly kind: "append";
  readonly prevIndex: LogIndex;
  readonly prevTerm: Term;
  readonly entries: readonly Entry[];
  readonly commit: LogIndex;
}

/** The follower's log is durable and equals the leader's up to `match`. */
export interface AppendAccepted extends Envelope {
  readonly kind: "appendAccepted";
  readonly match: LogIndex;
}

/** `prevIndex` is that of the rejected append. The hint is the last position where the logs may still match (§5.3). */
export interface AppendRefused extends Envelope {
  readonly kind: "appendRefused";
  readonly prevIndex: LogIndex;
  readonly hintIndex: LogIndex;
  readonly hintTerm: Term;
}

/** `readSequence` is echoed: a quorum of echoes proves that the leader still led when the reads came in (thesis §6.4). */
export interface HeartbeatMessage extends Envelope {
  readonly kind: "heartbeat";
  readonly commit: LogIndex;
  readonly readSequence: number;
}

/** Notifies a follower of a commit, without a response. `commit` never exceeds the follower's match index. */
export interface CommitMessage extends Envelope {
  readonly kind: "commit";
  readonly commit: LogIndex;
}

export interface HeartbeatResponse extends Envelope {
  readonly kind: "heartbeatAnswer";
  readonly readSequence: number;
  /** Whether the follower needs commits promptly, rather than with the next append or heartbeat. */
  readonly wantsCommits: boolean;
}

/** A snapshot's state machine data, and the configuration at that point. */
export interface SnapshotContent {
  readonly data: Uint8Array;
  readonly configuration: Configuration;
}

/** An outgoing message has no `content`, which the transport loads from disk. An incoming one has it. */
export interface SnapshotMessage extends Envelope {
  readonly kind: "snapshot";
  readonly point: SnapshotPoint;
  readonly content: SnapshotContent | null;
}

/** Asks the leader for a read index. `context` is the follower's ID for the read. */
export interface ReadIndexMessage extends Envelope {
  readonly kind: "readIndex";
  readonly context: number;
}

export interface ReadIndexResponse extends Envelope {
  readonly kind: "readIndexAnswer";
  readonly context: number;
  readonly index: LogIndex;
}

/** Tells the target of a leader transfer to campaign immediately (thesis §3.10). */
export interface TimeoutNowMessage extends Envelope {
  readonly kind: "timeoutNow";
}

export type Message =
  | VoteMessage
  | VoteResponse
  | AppendMessage
  | AppendAccepted
  | AppendRefused
  | HeartbeatMessage
  | CommitMessage
  | HeartbeatResponse
  | SnapshotMessage
  | ReadIndexMessage
  | ReadIndexResponse
  | TimeoutNowMessage;

/** A read may be answered once the state machine has applied `index`. */
export interface ReadState {
  readonly context: number;
  readonly index: LogIndex;
}

/** State to persist atomically before `messages` are sent. The next save follows {@linkcode Raft.advance}. */
export interface StateToPersist {
  /** Null if it is unchanged. */
  readonly hardState: HardState | null;
  /** A snapshot from the leader, to persist and restore the state machine from. `entries` follow it. */
  readonly snapshot: (SnapshotContent & { readonly point: SnapshotPoint }) | null;
  /** Entries to append. If they overlap entries that were already saved, they replace them. */
  readonly entries: readonly Entry[];
  /** Votes and acknowledgements, which may be sent only once this save is durable. */
  readonly messages: readonly Message[];
}

/** The work that the core needs its caller to do. */
export interface Ready {
  /** Messages that may be sent immediately, in parallel with the leader's own write (thesis §10.2.1). */
  readonly messages: readonly Message[];
  /** Committed entries, to be applied in order before the next call of `ready()`. */
  readonly committed: readonly Entry[];
  readonly reads: readonly ReadState[];
  /** Null while a save is in progress, or if there is nothing to save. */
  readonly save: StateToPersist | null;
}

/**
 * The cluster's members (thesis §4). Outside a joint change `outgoing` is empty; inside one, every decision needs a
 * majority of `voters` and one of `outgoing` (§4.3). Lists have the same order on every member.
 */
export interface Configuration {
  readonly voters: readonly MemberId[];
  /** The voters of the old configuration, during a joint change. */
  readonly outgoing: readonly MemberId[];
  /** Members that receive the log but neither vote nor count toward a quorum (§4.2.1). */
  readonly learners: readonly MemberId[];
  /** The voters in `outgoing` that become learners when the joint change ends. */
  readonly learnersNext: readonly MemberId[];
}
