import type { Prng } from "../../base/prng.ts";
import type { RaftLimits } from "./limits.ts";
import type { LogMemory } from "./log.ts";
import type { Configuration, Entry, HardState, LogIndex, MemberId, Role, SnapshotPoint, Term } from "./messages.ts";
import type { Quorum } from "./quorum.ts";

/** Rules that mutation tests can disable to prove that the checkers work (tests/sim/mutants.ts). */
export type RaftRule =
  /** Count replicas only for entries of the current term (paper §5.4.2). */
  | "commitOwnTermOnly"
  /** Vote only for a log at least as new (paper §5.4.1). */
  | "voteForNewerLogOnly"
  /** Serve no read before an entry of the current term is committed (thesis §6.4). */
  | "readAfterOwnTerm"
  /** Change members one at a time, after committing an entry of the current term (thesis §4.1, raft-dev 2015). */
  | "oneChangeAtATime"
  /** No campaign with a committed change unapplied (etcd-io/raft #469). */
  | "applyBeforeCampaign"
  /** In a joint configuration both majorities decide (thesis §4.3). */
  | "bothMajorities";

export interface RaftConfig {
  readonly id: MemberId;
  readonly heartbeatTicks: number;
  /** The minimum timeout. Up to half as much is added at random (paper §5.2), and ElectionTimer can raise it. */
  readonly electionTicks: number;
  /** Followers that the quorum does not need get their entries in batches (batching.ts). */
  readonly batchesAppends?: boolean | undefined;
  readonly random: Prng;
  readonly limits: RaftLimits;
  readonly quorum: Quorum;
  /** Lets old entries spill to disk. Without it the log stays in memory. */
  readonly memory?: LogMemory;
  /** Only tests set it. */
  readonly without?: RaftRule;
  /** The state read from disk. `entries` follow `snapshot`. `configuration` is the snapshot's, or the initial one. */
  readonly restored: {
    readonly hardState: HardState;
    readonly snapshot: SnapshotPoint;
    readonly entries: readonly Entry[];
    readonly configuration: Configuration;
  };
}

export interface RaftStatus {
  readonly role: Role;
  readonly term: Term;
  readonly vote: MemberId | null;
  readonly leader: MemberId | null;
  readonly committed: LogIndex;
  readonly applied: LogIndex;
  /** The index of the last entry on this member's disk. `applied` may be ahead of it. */
  readonly stable: LogIndex;
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
  readonly configuration: Configuration;
}

export type ProposeResult =
  | { readonly ok: true; readonly index: LogIndex; readonly term: Term }
  | { readonly ok: false; readonly reason: "notLeader" | "transferring" | "full" };

/** `notReady`: no entry of this term is committed yet. `pending`: a change is under way. `invalid`: see applyConfigChanges. */
export type ProposeChangeResult =
  | ProposeResult
  | { readonly ok: false; readonly reason: "notReady" | "pending" | "invalid" };
