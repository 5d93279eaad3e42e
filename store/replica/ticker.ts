import type { Timer } from "../../platform/mod.ts";
import { storeLimits } from "../limits.ts";
import type { MemberId } from "../raft/messages.ts";
import { missedQuiescedHeartbeats } from "./limits.ts";
import { type ReplicaState, runRaftInput } from "./state.ts";

export interface TickWork {
  /** Advances all tick-based timers except those of the Raft core. */
  readonly elapse: (ticks: number) => void;
  readonly tickCore: () => void;
  /** Whether this member has no peers, and none of the timers that `elapse` advances is running. */
  readonly isAloneAndIdle: () => boolean;
}

/**
 * Schedules a member's ticks. A leader with few requests goes quiescent: it ticks once per `quiescence.ticks` and
 * tells its followers, which then stop ticking. Load, a fault or an overdue client request wakes them (docs/adr/0021).
 * An idle member without peers has no timer at all.
 * Reads and lease renewals are confirmed by a quorum and never by a count of ticks, so a bug here can only cause delays.
 */
export class Ticker {
  readonly #state: ReplicaState;
  readonly #work: TickWork;
  readonly #listeners = new Set<() => void>();
  #timer: Timer | null = null;
  /** Whether the timer was stopped because this member is alone and idle. */
  #isParked = false;
  #isQuiescent = false;
  /** When tick skipping began, or null if no ticks are being skipped. */
  #skippedSinceMs: number | null = null;
  /** The ticks until a leader next decides whether to quiesce. */
  #awakeTicks = 0;
  /** The number of requests since that decision was last made. */
  #requests = 0;
  /** When the leader was last heard. It is kept only during quiescence. */
  #leaderHeardAtMs = -Infinity;

  constructor(state: ReplicaState, work: TickWork) {
    this.#state = state;
    this.#work = work;
  }

  get isQuiescent(): boolean {
    return this.#isQuiescent;
  }

  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  start(): void {
    this.#schedule(1);
  }

  stop(): void {
    this.#timer?.cancel();
  }

  requested(): void {
    this.unpark();
    if (++this.#requests > (this.#state.config.timers.quiescence?.maxRequests ?? Infinity)) this.wake();
  }

  heardLeader(): void {
    this.#leaderHeardAtMs = this.#state.deps.clock.monotonic();
  }

  /** Restarts the timer of a member that was alone and idle. */
  unpark(): void {
    if (!this.#isParked || this.#state.phase === "stopped") return;
    const { quiescence } = this.#state.config.timers;
    if (quiescence === undefined) this.#schedule(1);
    else this.#quiesce(quiescence.ticks, quiescence.ticks);
  }

  /** Called when `from` announces that it will be silent for `ticks` ticks. */
  toldToQuiesce(from: MemberId, ticks: number): void {
    const { raft, transport } = this.#state;
    if (raft.status().leader !== from) return transport.sendWake(from);
    this.#work.elapse(this.#takeSkipped());
    this.#quiesce(ticks, missedQuiescedHeartbeats * ticks);
  }

  /** Called when a client has waited `storeLimits.clientOverdueMs` for a response, which counts as leader silence. */
  overdue(): void {
    const { raft, config, deps } = this.#state;
    const { clientOverdueMs } = storeLimits;
    if (this.#isQuiescent && deps.clock.monotonic() - this.#leaderHeardAtMs >= clientOverdueMs) {
      // Add one tick: without quiescence, the silence would have begun at the heartbeat before the request.
      raft.leaderOverdue(Math.floor(clientOverdueMs / config.timers.tickMs) + 1);
    }
    this.wake();
  }

  /**
   * Returns to one timer per tick. It is safe to call from the Ready loop and the transport, because the next tick runs
   * from a timer.
   */
  wake(): void {
    const { raft, transport, config, deps, phase } = this.#state;
    if (phase === "stopped") return;
    this.unpark();
    if (!this.#isQuiescent) return;
    this.#awakeTicks = config.timers.quiescence?.ticks ?? 0;
    this.#requests = 0;
    const { role, leader } = raft.status();
    if (role === "leader") transport.sendWake();
    else if (leader !== null) transport.sendWake(leader);
    // Followers wake together, so stagger their ticks. Otherwise a third of their elections would split the vote.
    this.#schedule(role === "leader" ? 0 : deps.random.next());
    this.#setQuiescent(false);
  }

  #schedule(ticks: number): void {
    const { config, deps } = this.#state;
    const { tickMs, electionTicks } = config.timers;
    const dueAtMs = deps.clock.monotonic() + ticks * tickMs;
    this.#isParked = false;
    this.#timer?.cancel();
    this.#timer = deps.timers.schedule(ticks * tickMs, () => {
      this.#timer = null;
      if (this.#state.phase === "stopped") return;
      const lateMs = Math.round(deps.clock.monotonic() - dueAtMs);
      if (lateMs > tickMs * electionTicks / 2) {
        deps.log.warn("this member's event loop stalled", { lateMs });
        this.wake();
      }
      runRaftInput(this.#state, () => this.#onTimer());
    });
  }

  #onTimer(): void {
    const { raft, transport, config: { timers: { quiescence } } } = this.#state;
    this.#work.elapse(Math.max(1, this.#takeSkipped()));
    if (quiescence === undefined) {
      this.#work.tickCore();
      return this.#work.isAloneAndIdle() && raft.canQuiesce() ? this.#park() : this.#schedule(1);
    }
    const decides = this.#isQuiescent || --this.#awakeTicks <= 0;
    const quiesces = decides && this.#requests <= quiescence.maxRequests && raft.canQuiesce() && transport.canQuiesce;
    this.#work.tickCore();
    if (quiesces) {
      this.#requests = 0;
      this.#state.wake(); // Do this first, so that the heartbeat shares a write with the `quiesce` frame.
      transport.sendQuiesce(quiescence.ticks);
      this.#quiesce(quiescence.ticks, quiescence.ticks);
      if (this.#work.isAloneAndIdle()) this.#park();
      return;
    }
    if (decides) {
      this.wake();
      this.#requests = 0;
      this.#awakeTicks = quiescence.ticks;
    }
    this.#schedule(1);
  }

  #park(): void {
    this.#timer?.cancel();
    this.#skippedSinceMs = null;
    this.#isParked = true;
  }

  #quiesce(ticks: number, timerTicks: number): void {
    this.#state.raft.quiesce(ticks);
    this.#skippedSinceMs = this.#state.deps.clock.monotonic();
    this.#schedule(timerTicks);
    this.#setQuiescent(true);
  }

  /** Returns the skipped ticks, capped so that a local stall does not time out peers and requests. */
  #takeSkipped(): number {
    const { config: { timers }, deps } = this.#state;
    if (this.#skippedSinceMs === null) return 0;
    const ticks = Math.round((deps.clock.monotonic() - this.#skippedSinceMs) / timers.tickMs);
    this.#skippedSinceMs = null;
    return Math.min(ticks, timers.quiescence?.ticks ?? 1);
  }

  #setQuiescent(isQuiescent: boolean): void {
    if (isQuiescent === this.#isQuiescent) return;
    this.#isQuiescent = isQuiescent;
    for (const listener of this.#listeners) listener();
  }
}
