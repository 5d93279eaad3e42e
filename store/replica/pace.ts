import type { Timer } from "../../platform/mod.ts";
import { storeLimits } from "../limits.ts";
import type { MemberId } from "../raft/messages.ts";
import { missedQuiescedHeartbeats, quiesceCooldownTicks } from "./limits.ts";
import { type ReplicaState, runRaftInput } from "./state.ts";

/**
 * Schedules a member's ticks. A leader with few requests "rests" (goes quiescent): it ticks once per `rest.ticks` and
 * tells its followers, which then stop ticking. Load, a fault or an overdue client request wakes them (docs/adr/0021).
 * Raft's safety does not depend on clocks, so a bug here can only cause delays.
 */
export class Ticker {
  readonly #state: ReplicaState;
  /** Advances all tick-based timers except those of the Raft core. */
  readonly #elapse: (ticks: number) => void;
  readonly #tickCore: () => void;
  readonly #listeners = new Set<() => void>();
  #timer: Timer | null = null;
  #isResting = false;
  /** When tick skipping began, or null if no ticks are being skipped. */
  #skippedSinceMs: number | null = null;
  /** The ticks until a leader next decides whether to rest. */
  #awakeTicks = 0;
  /** The number of requests since that decision was last made. */
  #requests = 0;
  /** When the leader was last heard. Kept only during a rest. */
  #leaderHeardAtMs = 0;

  constructor(state: ReplicaState, work: { elapse: (ticks: number) => void; tickCore: () => void }) {
    this.#state = state;
    this.#elapse = work.elapse;
    this.#tickCore = work.tickCore;
  }

  get isResting(): boolean {
    return this.#isResting;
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
    if (++this.#requests > (this.#state.config.timers.rest?.maxRequests ?? Infinity)) this.wake();
  }

  heardLeader(): void {
    if (this.#isResting) this.#leaderHeardAtMs = this.#state.deps.clock.monotonic();
  }

  /** Called when `from` announces that it will be silent for `ticks` ticks. */
  toldToRest(from: MemberId, ticks: number): void {
    const { raft, transport } = this.#state;
    if (raft.status().leader !== from) return transport.sendWake(from);
    this.#elapse(this.#takeSkipped());
    this.#rest(ticks, missedQuiescedHeartbeats * ticks);
  }

  /** Called when a client has waited `storeLimits.clientOverdueMs` for a response, which counts as leader silence. */
  overdue(): void {
    const { raft, config, deps } = this.#state;
    const { clientOverdueMs } = storeLimits;
    if (this.#isResting && deps.clock.monotonic() - this.#leaderHeardAtMs >= clientOverdueMs) {
      // Add one tick: without resting, the silence would have begun at the heartbeat before the request.
      raft.leaderOverdue(Math.floor(clientOverdueMs / config.timers.tickMs) + 1);
    }
    this.alert();
  }

  /** Wakes up, and stays awake long enough for the adaptive timeouts to adjust. */
  alert(): void {
    this.wake();
    this.#awakeTicks = quiesceCooldownTicks;
  }

  /** Ends a rest. It is safe to call from the Ready loop and the transport, because the next tick runs from a timer. */
  wake(): void {
    const { raft, transport, config, deps, phase } = this.#state;
    if (!this.#isResting || phase === "stopped") return;
    this.#awakeTicks = config.timers.rest?.ticks ?? 0;
    this.#requests = 0;
    const { role, leader } = raft.status();
    if (role === "leader") transport.sendWake();
    else if (leader !== null) transport.sendWake(leader);
    // Followers wake together, so stagger their ticks. Otherwise a third of their elections would split the vote.
    this.#schedule(role === "leader" ? 0 : deps.random.next());
    this.#setResting(false);
  }

  #schedule(ticks: number): void {
    const { config, deps } = this.#state;
    const { tickMs, electionTicks } = config.timers;
    const dueAt = deps.clock.monotonic() + ticks * tickMs;
    this.#timer?.cancel();
    this.#timer = deps.timers.schedule(ticks * tickMs, () => {
      this.#timer = null;
      if (this.#state.phase === "stopped") return;
      const lateMs = Math.round(deps.clock.monotonic() - dueAt);
      if (lateMs > tickMs * electionTicks / 2) {
        deps.log.warn("this member's event loop stalled", { lateMs });
        this.alert();
      }
      runRaftInput(this.#state, () => this.#onTimer());
    });
  }

  #onTimer(): void {
    const { raft, transport, config: { timers: { rest } } } = this.#state;
    this.#elapse(Math.max(1, this.#takeSkipped()));
    const decides = this.#isResting || --this.#awakeTicks <= 0;
    const rests = decides && rest !== undefined && this.#requests <= rest.maxRequests && raft.canRest() &&
      transport.canRest;
    this.#tickCore();
    if (rests) {
      this.#requests = 0;
      this.#state.wake(); // Do this first, so that the heartbeat shares a write with the rest frame.
      transport.sendRest(rest.ticks);
      return this.#rest(rest.ticks, rest.ticks);
    }
    if (decides) {
      this.wake();
      this.#requests = 0;
      this.#awakeTicks = rest?.ticks ?? 0;
    }
    this.#schedule(1);
  }

  #rest(ticks: number, timerTicks: number): void {
    this.#state.raft.rest(ticks);
    this.#skippedSinceMs = this.#state.deps.clock.monotonic();
    this.#schedule(timerTicks);
    this.#setResting(true);
  }

  /** Returns the skipped ticks, capped so that a local stall does not time out peers and requests. */
  #takeSkipped(): number {
    const { config: { timers }, deps } = this.#state;
    if (this.#skippedSinceMs === null) return 0;
    const ticks = Math.round((deps.clock.monotonic() - this.#skippedSinceMs) / timers.tickMs);
    this.#skippedSinceMs = null;
    return Math.min(ticks, timers.rest?.ticks ?? 1);
  }

  #setResting(isResting: boolean): void {
    if (isResting === this.#isResting) return;
    this.#isResting = isResting;
    for (const listener of this.#listeners) listener();
  }
}
