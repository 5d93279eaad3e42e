import { Deque } from "../../base/deque.ts";
import { invariant } from "../../base/assert.ts";
import { maxBatchTicks } from "./limits.ts";
import type { LogIndex } from "./messages.ts";
import { ElectionTimer } from "./election_timer.ts";

/**
 * A leader's record of one follower's progress.
 *
 *     probe --accepted--> replicate --refused, unreachable--> probe
 *     probe --entries compacted--> snapshot --sent or failed--> probe
 *
 * probe: where the logs agree is unknown, one append a heartbeat. replicate: appends are pipelined, `next` runs ahead.
 * snapshot: nothing is sent until the transfer ends. Invariant: match < next.
 */
export class Progress {
  #state: "probe" | "replicate" | "snapshot" = "probe";
  #match: LogIndex = 0;
  /** The index to probe first while `match` is unknown. */
  readonly #first: LogIndex;
  #next: LogIndex;
  #snapshotIndex: LogIndex = 0;
  /** Whether a probe is in flight, which pauses sending until its response or the next heartbeat response. */
  #probeSent = false;
  /** Last indexes of the appends in flight, ascending. */
  readonly #inflight = new Deque<LogIndex>();
  readonly #maxInflight: number;
  /** Tracks the follower's silence, for check-quorum. */
  readonly electionTimer: ElectionTimer;
  sentCommit: LogIndex = 0;
  /** Whether the follower needs commits promptly. It is assumed until the follower reports otherwise. */
  wantsCommits = true;
  /** Commits up to this index must be sent promptly, regardless of `wantsCommits`. */
  owedCommit: LogIndex = 0;
  /** Forces an append, even an empty one, because a heartbeat response suggested that one was lost. */
  nudge = false;
  /** For how many more ticks new entries may wait, if the quorum does not need this follower (batching.ts). */
  batchTicksLeft = 0;

  /** @param next the first entry that the follower may lack @param electionTimer its timer, kept across terms */
  constructor(next: LogIndex, maxInflight: number, electionTimer: ElectionTimer) {
    this.#first = next;
    this.#next = next;
    this.electionTimer = electionTimer;
    this.#maxInflight = maxInflight;
  }

  get state(): "probe" | "replicate" | "snapshot" {
    return this.#state;
  }
  get match(): LogIndex {
    return this.#match;
  }
  get next(): LogIndex {
    return this.#next;
  }
  get snapshotIndex(): LogIndex {
    return this.#snapshotIndex;
  }
  get inflight(): number {
    return this.#inflight.size;
  }

  /** Whether a commit needs its own message when there are no entries to carry it. */
  get commitIsUrgent(): boolean {
    return this.wantsCommits || this.owedCommit > this.sentCommit;
  }

  get paused(): boolean {
    if (this.#state === "snapshot") return true;
    return this.#state === "probe" ? this.#probeSent : this.#inflight.size >= this.#maxInflight;
  }

  becomeProbe(): void {
    const after = this.#state === "snapshot" ? this.#snapshotIndex : 0;
    this.#become("probe");
    this.#next = Math.max(this.#match, after) + 1;
    if (this.#next === 1) this.#next = this.#first;
  }

  becomeReplicate(): void {
    this.#become("replicate");
    this.#next = this.#match + 1;
  }

  /** Skips probing for a follower that voted for us, since its log most likely matches ours. */
  presumeEqual(): void {
    this.#become("replicate");
  }

  becomeSnapshot(index: LogIndex): void {
    this.#become("snapshot");
    this.#snapshotIndex = index;
  }

  /** Called when a snapshot transfer fails. Probing resumes after the next heartbeat response. */
  snapshotFailed(): void {
    this.#snapshotIndex = 0;
    this.becomeProbe();
    this.#probeSent = true;
  }

  pauseProbe(): void {
    this.#probeSent = true;
  }

  #become(state: "probe" | "replicate" | "snapshot"): void {
    this.#state = state;
    this.#snapshotIndex = 0;
    this.#probeSent = false;
    this.#inflight.clear();
    this.sentCommit = 0;
  }

  sent(last: LogIndex, count: number): void {
    this.nudge = false;
    if (this.#state === "probe") this.#probeSent = true;
    else if (count > 0) {
      invariant(this.#state === "replicate" && last >= this.#next, "appends are sent in order");
      this.#next = last + 1;
      this.batchTicksLeft = maxBatchTicks;
      this.#inflight.push(last);
    }
  }

  /** Records an accepted append. Returns whether `match` increased. */
  accepted(match: LogIndex): boolean {
    const advanced = match > this.#match;
    if (advanced) this.#match = match;
    this.#next = Math.max(this.#next, match + 1);
    this.#probeSent = false;
    for (let first = this.#inflight.at(0); first !== undefined && first <= match; first = this.#inflight.at(0)) {
      this.#inflight.shift();
    }
    return advanced;
  }

  /** Moves `next` back after a rejected append, whose `prevIndex` is `refused`. Returns false for a stale response. */
  refused(refused: LogIndex, retryAt: LogIndex): boolean {
    if (this.#state === "snapshot") return false;
    if (this.#state === "replicate") {
      if (refused <= this.#match) return false;
      this.becomeProbe();
      this.#next = Math.max(Math.min(refused, retryAt + 1), this.#match + 1);
      return true;
    }
    if (this.#next - 1 !== refused) return false;
    this.#next = Math.max(Math.min(refused, retryAt + 1), this.#match + 1);
    this.#probeSent = false;
    return true;
  }

  /** Called on a heartbeat response. The follower is alive, so a paused flow may send one more message. */
  heartbeatAnswered(lastIndex: LogIndex): void {
    this.#probeSent = false;
    if (this.#inflight.size >= this.#maxInflight) this.#inflight.shift();
    if (this.#match < lastIndex) this.nudge = true;
  }

  /** Called when messages to the follower were lost. Falls back to probing. */
  unreachable(): void {
    if (this.#state === "replicate") this.becomeProbe();
  }
}
