import type { Timer } from "../../platform/mod.ts";
import { storeLimits } from "../limits.ts";
import type { MemberId } from "../raft/messages.ts";
import { alertTicks, missedRestBeats } from "./limits.ts";
import { input, type ReplicaState } from "./state.ts";

/**
 * When a member ticks. A leader with few requests rests: it ticks once in `rest.ticks`, and says so each time to its
 * followers, which then do not tick at all. Load, any trouble, or a client whose request is overdue wakes them
 * (docs/adr/0021). Raft's safety depends on no clock, so a mistake here costs time, never data.
 */
export class Pace {
  readonly #state: ReplicaState;
  /** Runs everything that counts ticks, except the core. */
  readonly #elapse: (ticks: number) => void;
  readonly #tickCore: () => void;
  readonly #listeners = new Set<() => void>();
  #timer: Timer | null = null;
  #isResting = false;
  /** When the ticks that are skipped began; null while none are. */
  #skippedSinceMs: number | null = null;
  /** Until a leader decides again whether to rest. */
  #awakeTicks = 0;
  /** Since it last decided. */
  #requests = 0;
  /** When the leader was last heard. Kept only during a rest. */
  #heardMs = 0;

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

  /** A proposal or a read has come. */
  requested(): void {
    if (++this.#requests > (this.#state.config.timers.rest?.maxRequests ?? Infinity)) this.wake();
  }

  /** A message has come from the leader. */
  heardLeader(): void {
    if (this.#isResting) this.#heardMs = this.#state.deps.clock.monotonic();
  }

  /** `from` will be silent for so many ticks. */
  toldToRest(from: MemberId, ticks: number): void {
    const { raft, transport } = this.#state;
    if (raft.status().leader !== from) return transport.sendWake(from);
    this.#elapse(this.#takeSkipped());
    this.#rest(ticks, missedRestBeats * ticks);
  }

  /** A client has waited for a response for `storeLimits.clientOverdueMs`: that counts as the leader's silence. */
  overdue(): void {
    const { raft, config, deps } = this.#state;
    const { clientOverdueMs } = storeLimits;
    if (this.#isResting && deps.clock.monotonic() - this.#heardMs >= clientOverdueMs) {
      // One more: without a rest, the silence would have begun at the heartbeat before the request.
      raft.leaderOverdue(Math.floor(clientOverdueMs / config.timers.tickMs) + 1);
    }
    this.alert();
  }

  /** Wakes for long enough to learn how slow the machine is. */
  alert(): void {
    this.wake();
    this.#awakeTicks = alertTicks;
  }

  /** May be called from within the Ready loop and the transport: the next tick comes from a timer. */
  wake(): void {
    const { raft, transport, config, deps, phase } = this.#state;
    if (!this.#isResting || phase === "stopped") return;
    this.#awakeTicks = config.timers.rest?.ticks ?? 0;
    this.#requests = 0;
    const { role, leader } = raft.status();
    if (role === "leader") transport.sendWake();
    else if (leader !== null) transport.sendWake(leader);
    // Followers are woken together. If they also ticked together, a third of their elections would be split.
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
      input(this.#state, () => this.#onTimer());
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
      this.#state.wake(); // first, so that the heartbeat leaves in the same write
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

  /** Bounded, so that a stall of this member is not held against its peers and requests. */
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
