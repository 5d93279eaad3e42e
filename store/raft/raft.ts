import { invariant } from "../../base/assert.ts";
import { campaign } from "./campaign.ts";
import type { ConfigurationChange } from "./configuration.ts";
import { peerConnected, peerConnectionLost, reportUnreachable } from "./connections.ts";
import { setWantsCommits } from "./follower.ts";
import { transferLeadership } from "./leader_transfer.ts";
import { propose } from "./leader_log.ts";
import { proposeChange } from "./membership.ts";
import type { LogIndex, MemberId, Message, Ready, SnapshotPoint, StateToPersist, Term } from "./messages.ts";
import type { Progress } from "./progress.ts";
import { readIndex } from "./reads.ts";
import { advance, ready } from "./ready.ts";
import { snapshotSent } from "./replication.ts";
import { canQuiesce, skipQuiescedTicks } from "./quiescence.ts";
import { drawJitter } from "./roles.ts";
import { RaftState } from "./state.ts";
import { step } from "./step.ts";
import { tick } from "./tick.ts";
import type { ProposeChangeResult, ProposeResult, RaftConfig, RaftStatus } from "./types.ts";

/** The public interface of {@linkcode Raft}, which the replica uses and tests wrap. */
export type RaftCore = Pick<Raft, keyof Raft>;

/**
 * Raft as a synchronous state machine: inputs change its state, and `ready()` returns the resulting work. In comments,
 * "paper" is Ongaro & Ousterhout 2014 and "thesis" is Ongaro's dissertation. Pre-vote (thesis §9.6) and check-quorum
 * (§6.2) are always on. A message makes it throw only if it reveals a bug, such as a lost log.
 *
 * This class is a facade. Each part of the protocol has its own file of functions over {@linkcode RaftState}.
 */
export class Raft {
  readonly #state: RaftState;

  constructor(config: RaftConfig) {
    this.#state = new RaftState(config);
    drawJitter(this.#state);
  }

  status(): RaftStatus {
    const { role, term, vote, leader, log, configuration } = this.#state;
    return {
      role,
      term,
      vote,
      leader,
      committed: log.committed,
      applied: log.delivered,
      stable: log.stable,
      firstIndex: log.firstIndex,
      lastIndex: log.lastIndex,
      configuration,
    };
  }

  /** Returns an entry's term, or null if it was compacted or is beyond the end. */
  termAt(index: LogIndex): Term | null {
    return this.#state.log.termAt(index);
  }

  /** For tests and status pages. */
  progress(member: MemberId): Progress | undefined {
    return this.#state.progress.get(member);
  }

  /** Whether this member is an idle leader, which may skip ticks. */
  canQuiesce(): boolean {
    return canQuiesce(this.#state);
  }

  // ---- inputs -------------------------------------------------------------------------------------------------

  tick(): void {
    tick(this.#state);
  }

  /** Called when this member and its peers are about to skip `ticks` ticks. */
  quiesce(ticks: number): void {
    skipQuiescedTicks(this.#state, ticks);
  }

  /** Called during quiescence, when a client has been waiting `ticks` ticks for the leader. */
  leaderOverdue(ticks: number): void {
    if (this.#state.role === "follower") this.#state.electionTimer.overdue(ticks);
  }

  step(message: Message): void {
    step(this.#state, message);
  }

  /** Appends a command on the leader. By Log Matching, the returned (index, term) identifies the entry uniquely. */
  propose(data: Uint8Array): ProposeResult {
    return propose(this.#state, data);
  }

  /** Proposes a membership change, one at a time. Empty `changes` replicate only `context`. Leader only. */
  proposeChange(changes: readonly ConfigurationChange[], context: Uint8Array): ProposeChangeResult {
    return proposeChange(this.#state, changes, context);
  }

  /**
   * Requests a {@linkcode ReadState}. The request can be lost, so retry it after a timeout.
   * @return false if no leader is known, or if this member is the leader and has too many pending reads
   */
  readIndex(context: number): boolean {
    return readIndex(this.#state, context);
  }

  peerConnected(member: MemberId): void {
    peerConnected(this.#state, member);
  }

  /** Called when the connection to `member` ends. If it was the leader, an election starts early. */
  peerConnectionLost(member: MemberId): void {
    peerConnectionLost(this.#state, member);
  }

  /** Called when messages to `member` were dropped. */
  unreachable(member: MemberId): void {
    reportUnreachable(this.#state, member);
  }

  snapshotSent(member: MemberId, delivered: boolean): void {
    snapshotSent(this.#state, member, delivered);
  }

  /** Sets whether this member needs prompt commit notifications (docs/adr/0020). Initially true. */
  wantCommits(wanted: boolean): void {
    setWantsCommits(this.#state, wanted);
  }

  /** Starts a pre-vote now, unless this member is the leader or is not eligible. */
  campaign(): void {
    campaign(this.#state);
  }

  /** Hands leadership to `target`, once it has every entry. No effect unless leader. */
  transferLeadership(target: MemberId): void {
    transferLeadership(this.#state, target);
  }

  /** Compacts the log after a snapshot at `point` is durable, keeping `retain` entries for slow followers. */
  compact(point: SnapshotPoint, retain: number): void {
    const state = this.#state;
    invariant(point.index <= state.log.delivered, "a snapshot covers applied entries");
    if (point.index > state.snapshot.index) state.snapshot = point;
    state.log.compactTo(point.index - retain);
  }

  // ---- outputs ------------------------------------------------------------------------------------------------

  /** Returns the pending work. Call it after every input. Apply its `committed` entries before the next call. */
  ready(): Ready {
    return ready(this.#state);
  }

  /** Called when `save` is durable. */
  advance(save: StateToPersist): void {
    advance(this.#state, save);
  }
}
