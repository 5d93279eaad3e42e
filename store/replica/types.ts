import type { SpillStore } from "../../base/overflow.ts";
import type { Address, Platform } from "../../platform/mod.ts";
import type { ConfigurationChange } from "../raft/configuration.ts";
import type { RaftConfig, RaftCore, RaftStatus } from "../raft/mod.ts";
import type { RouteConfig } from "../routes.ts";
import type { ClusterMember } from "../types.ts";
import type { WatermarkConfig } from "../wal/watermark.ts";

/** A deterministic, synchronous state machine. The replica tracks the index and term of its snapshots. */
export interface StateMachine<R> {
  /** Applies the command at log position `index`. Each command is applied once and in order. */
  apply(index: number, command: Uint8Array): R;
  /** Returns a point-in-time snapshot, which later commands do not affect even though it is encoded lazily. */
  snapshot(): StateMachineSnapshot;
  restore(snapshot: Uint8Array): void;
  /** Whether commits are needed promptly (default true). If not, they may be a heartbeat late (docs/adr/0020). */
  readonly watched?: boolean;
}

export interface StateMachineSnapshot {
  /** Yields the encoded parts. It can be called only once, and throws if the snapshot is closed meanwhile. */
  parts(): Iterable<Uint8Array>;
  /** Releases the snapshot. Idempotent. */
  close(): void;
}

export interface ReplicaTimers {
  readonly tickMs: number;
  readonly heartbeatTicks: number;
  readonly electionTicks: number;
  /** Batches the appends to followers outside the quorum. It is meant for members that share a machine. */
  readonly batchesAppends?: boolean;
  /** As in etcd, followers wait for the election timeout even if the leader's connection has closed. */
  readonly ignoresClosedConnections?: boolean;
  /** Enables quiescence: up to `maxRequests` per `ticks` (at most 255), the leader sends one heartbeat per `ticks`. */
  readonly quiescence?: { readonly ticks: number; readonly maxRequests: number };
}

export interface ReplicaConfig extends RouteConfig {
  readonly id: string;
  /** Identifies the store: logs and peers with another id are refused. */
  readonly clusterId: string;
  /** The stores that this one replaced through a recovery or restore. Their members are told to stop. */
  readonly formerClusterIds?: readonly string[] | undefined;
  /**
   * The members' published addresses. With `tls`, a TCP address in the log overrides that of a remote member, and each
   * certificate's common name must be the member's ID. For a new data directory without `join`, this is also the
   * initial configuration and must be identical on every member.
   */
  readonly members: readonly { readonly id: string; readonly peerAddress: Address; readonly clientAddress: Address }[];
  /** The members whose address in `members` overrides the log's, so that a quorum can form after all have moved. */
  readonly movedMembers?: readonly string[];
  /** Whether a new data directory joins a running cluster, instead of bootstrapping one. */
  readonly join?: boolean;
  readonly dataDirectory: string;
  /** Makes the member refuse to start from a log that was lost or rolled back. */
  readonly watermark?: WatermarkConfig;
  readonly timers: ReplicaTimers;
  /** Applied entries between snapshots. */
  readonly snapshotEntries?: number;
  /** The size of a preallocated WAL segment. Default 16 MiB. */
  readonly segmentBytes?: number;
  /** Spill storage for older log entries, which the caller must clear at the end. Without it they stay in memory. */
  readonly logOverflow?: SpillStore;
  /** How much data of the newest log entries stays in memory; older ones are on disk. Default 256 KiB. */
  readonly logResidentBytes?: number;
}

export type ReplicaDeps = Pick<
  Platform,
  "clock" | "timers" | "random" | "disk" | "network" | "log" | "metrics" | "reportPause"
>;

export type FailpointName =
  | "beforePersist"
  | "afterSnapshotFile"
  | "afterPersist"
  | "beforeSend"
  | "afterSend"
  | "afterApply"
  | "beforeSnapshot"
  | "afterSnapshotMark";

/** Only tests pass this. */
export interface ReplicaTesting {
  /** Called at each failpoint. It may crash the simulated host. */
  readonly failpoint?: (name: FailpointName) => void;
  /** Creates the Raft core, so that tests can substitute a buggy one. */
  readonly createRaft?: (config: RaftConfig) => RaftCore;
  /** A rule to disable, for mutation tests of the checkers. */
  readonly without?: ReplicaRule;
}

/** `markSnapshots` writes a WAL mark for each snapshot. `snapshotAtApplied` labels it with the applied index. */
export type ReplicaRule = "markSnapshots" | "snapshotAtApplied";

export interface ReplicaStatus extends RaftStatus {
  readonly id: string;
  /** Null while none is known. */
  readonly leaderId: string | null;
  readonly appliedIndex: number;
  readonly commitIndex: number;
  readonly isLearner: boolean;
}

export interface Replica<R> {
  /**
   * Resolves with the command's result once it is committed and applied locally. Leader only.
   * @param onAppended called with the entry's position if the command is appended
   * @throws StoreError NotLeader or NoLeader (safe to retry elsewhere), Unavailable (outcome unknown), TooLarge
   */
  propose(command: Uint8Array, onAppended?: (index: number, term: number) => void): Promise<R>;
  /**
   * Resolves when this member has applied everything that was committed when it was called: a read of the machine is
   * then linearizable. On any member. @throws StoreError NoLeader, Unavailable
   */
  readIndex(): Promise<void>;
  /**
   * Resolves once the new configuration is committed and applied locally. A joint one is left automatically. Leader
   * only.
   * @param context the encoded DirectoryChange
   * @throws StoreError like `propose`, or InvalidArgument if no voter would remain
   */
  change(changes: readonly ConfigurationChange[], context: Uint8Array): Promise<void>;
  /** Returns the cluster's members, as far as this member has applied the log. */
  members(): readonly ClusterMember[];
  connected(member: string): boolean;
  /** Returns a follower's match index on the leader, or 0 if it is unknown. */
  matchOf(member: string): number;
  status(): ReplicaStatus;
  /** Takes a snapshot now. Resolves when the log is truncated, or when the disk turns out to be full. */
  snapshot(): Promise<void>;
  /** Called when the state machine gets its first watch. */
  watched(): void;
  /** Subscribes to leader changes; null means no leader. Returns a function that unsubscribes. */
  onLeaderChange(listener: (leaderId: string | null) => void): () => void;
  /** Whether the member is quiescent. It then notices a dead leader late, unless a client reports `overdue`. */
  isQuiescent(): boolean;
  /** Subscribes to changes of `isQuiescent`. Returns a function that unsubscribes. */
  onQuiescenceChange(listener: () => void): () => void;
  /** Called when a client's request has had no response for `storeLimits.clientOverdueMs`. */
  overdue(): void;
  /** Subscribes to non-fatal ENOSPC errors. Returns a function that unsubscribes. */
  onDiskFull(listener: () => void): () => void;
  hasSpace(): Promise<boolean>;
  /** Sends a short, best-effort message to another member, bypassing the log. */
  sendNote(member: string, note: Uint8Array): void;
  /** Subscribes to the messages that peers send with `sendNote`. Returns a function that unsubscribes. */
  onNote(listener: (from: string, note: Uint8Array) => void): () => void;
  /** Transfers leadership away from this member. Resolves when that is done or has timed out. */
  transferLeadership(target?: string): Promise<void>;
  /** Resolves with the error if the member stops itself after a disk failure or a bug. It must then be restarted. */
  readonly failed: Promise<Error>;
  /** Transfers leadership, then releases all resources. Idempotent. */
  stop(): Promise<void>;
}
