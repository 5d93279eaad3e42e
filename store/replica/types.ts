import type { Overflow } from "../../base/overflow.ts";
import type { Address, Platform } from "../../platform/mod.ts";
import type { ConfigurationChange } from "../raft/configuration.ts";
import type { RaftConfig, RaftCore, RaftStatus } from "../raft/mod.ts";
import type { RouteConfig } from "../routes.ts";
import type { ClusterMember } from "../types.ts";
import type { WatermarkConfig } from "../wal/watermark.ts";

/** The replicated state machine: deterministic, synchronous. Index and term of snapshots are the replica's affair. */
export interface Machine<R> {
  /** @param index the command's place in the log, the same on every member; each is applied once and in order */
  apply(index: number, command: Uint8Array): R;
  /** The whole state as of now: what is applied afterwards is not in it, though its parts are made later. */
  snapshot(): MachineSnapshot;
  restore(snapshot: Uint8Array): void;
  /** Someone waits for what is applied here. Absent: always. Otherwise it may come a heartbeat later (docs/adr/0020). */
  readonly watched?: boolean;
}

export interface MachineSnapshot {
  /** Once; throws when it was closed in between. */
  parts(): Iterable<Uint8Array>;
  /** It may be forgotten; idempotent. */
  close(): void;
}

export interface ReplicaTimers {
  readonly tickMs: number;
  readonly heartbeatTicks: number;
  readonly electionTicks: number;
  /** Followers that the quorum does not need get one append a tick. For members that share a machine. */
  readonly batchesAppends?: boolean;
  /** A leader that gets at most `maxRequests` in `ticks` (255 at most) beats once in that time. Absent: it never rests. */
  readonly rest?: { readonly ticks: number; readonly maxRequests: number };
}

export interface ReplicaConfig extends RouteConfig {
  readonly id: string;
  /** Identifies the store: logs and peers with another id are refused. */
  readonly clusterId: string;
  /** The stores that this one has replaced by a recovery or a restore. Their members are told to stop. */
  readonly formerClusterIds?: readonly string[] | undefined;
  /**
   * The members' published addresses. With `tls`, a TCP address in the log wins for a member of another machine, and a
   * member's certificate must have its id as the common name. When the data directory is new and `join` is not set
   * they are also who belongs to the cluster: then the same on every member.
   */
  readonly members: readonly { readonly id: string; readonly peerAddress: Address; readonly clientAddress: Address }[];
  /** Members whose address in `members` is newer than the log's. Without it, no quorum could form after all have moved. */
  readonly movedMembers?: readonly string[];
  /** A new data directory belongs to a member that was, or will be, added to a running cluster. */
  readonly join?: boolean;
  readonly dataDirectory: string;
  /** Makes the member refuse to start from a log that was lost or rolled back. */
  readonly watermark?: WatermarkConfig;
  readonly timers: ReplicaTimers;
  /** Applied entries between snapshots. */
  readonly snapshotEntries?: number;
  /** A segment of the log is filled with zeros before it is written. Default 16 MiB. */
  readonly segmentBytes?: number;
  /** Where the older part of the log lies, beside the log itself; the caller's to clear in the end. Absent: in memory. */
  readonly logOverflow?: Overflow;
  /** How much data of the newest log entries stays in memory; older ones are on disk. Default 256 KiB. */
  readonly logResidentBytes?: number;
}

export type ReplicaDeps = Pick<Platform, "clock" | "timers" | "random" | "disk" | "network" | "log" | "metrics">;

/** Places where a crash is interesting. */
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
  /** Called at each boundary; may crash the simulated host. */
  readonly failpoint?: (name: FailpointName) => void;
  /** Makes the core, perhaps one that is wrong on purpose. */
  readonly createRaft?: (config: RaftConfig) => RaftCore;
  /** A rule to break: mutants, which prove that the checkers check. */
  readonly without?: ReplicaRule;
}

/** `markSnapshots`: a snapshot counts with its mark in the log. `snapshotAtApplied`: it says which entry it ends with. */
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
   * Resolves with the machine's result once committed and applied here. Leader only.
   * @param onAppended hears which entry of the log the command became, if it became one
   * @throws StoreError NotLeader or NoLeader (not taken, safe to try elsewhere), Unavailable (unknown), TooLarge
   */
  propose(command: Uint8Array, onAppended?: (index: number, term: number) => void): Promise<R>;
  /**
   * Resolves when this member has applied everything that was committed when it was called: a read of the machine is
   * then linearizable. On any member. @throws StoreError NoLeader, Unavailable
   */
  readIndex(): Promise<void>;
  /**
   * Resolves once the configuration after `changes` is committed and in force here; a joint one is left by itself later.
   * Leader only. @param context see Directory
   * @throws StoreError as `propose`, and InvalidArgument for changes that leave no voter
   */
  change(changes: readonly ConfigurationChange[], context: Uint8Array): Promise<void>;
  /** Returns the cluster's members, as far as this member has applied the log. */
  members(): readonly ClusterMember[];
  /** This member can talk to the other one. */
  connected(member: string): boolean;
  /** Leader: the last index that the other member surely has; 0 when unknown. */
  matchOf(member: string): number;
  status(): ReplicaStatus;
  /** Takes a snapshot now, due or not; resolves when the log is cut behind it, or when the disk has no space for it. */
  snapshot(): Promise<void>;
  /** The machine has just become watched. */
  watched(): void;
  /** Called when the leader changes, with null when it is lost. @return unsubscribes */
  onLeaderChange(listener: (leaderId: string | null) => void): () => void;
  /** Heartbeats are slow, so a silent leader is noticed late unless a client says that it is `overdue`. */
  isResting(): boolean;
  /** Called when a rest begins or ends. @return unsubscribes */
  onRestChange(listener: () => void): () => void;
  /** A client's request has had no response for `storeLimits.clientOverdueMs`. */
  overdue(): void;
  /** Called when something could not be written for want of space, and the member goes on. @return unsubscribes */
  onDiskFull(listener: () => void): () => void;
  /** Whether the log can grow. */
  hasSpace(): Promise<boolean>;
  /** Says something short to another member, past the log. It may get lost. */
  tell(member: string, note: Uint8Array): void;
  /** Called with what another member told this one. @return unsubscribes */
  onTold(listener: (from: string, note: Uint8Array) => void): () => void;
  /** Asks the leader (this member) to hand over; resolves when it has or when it did not work in time. */
  transferLeadership(target?: string): Promise<void>;
  /** Settles, with the reason, when the member stopped itself: its disk failed or a bug showed. Restart it. */
  readonly failed: Promise<Error>;
  /** Hands leadership over, then lets everything go. Idempotent. */
  stop(): Promise<void>;
}
