import type { ConfigurationChange } from "../raft/configuration.ts";
import type { ProposeChangeResult } from "../raft/mod.ts";
import { StoreError } from "../types.ts";
import { maxCommandBytes, maxWaitingReads } from "./limits.ts";
import type { ReplicaState } from "./state.ts";
import { ProposalWaiters, ReadWaiters } from "./waiters.ts";

/** A waiting membership change resolves with this value. */
export const membershipChanged = Symbol("changed");

/** The callers' pending commands, membership changes and reads. Each waits here for its outcome. */
export class PendingRequests<R> {
  readonly proposals = new ProposalWaiters<R | typeof membershipChanged>();
  readonly reads: ReadWaiters;
  readonly #state: ReplicaState;
  /** Created once, to avoid allocating a closure in every turn of the loop. */
  readonly #requestReadIndex = (context: number): boolean => this.#state.raft.readIndex(context);

  constructor(state: ReplicaState) {
    this.#state = state;
    // This leaves half of the safe integers for counting.
    this.reads = new ReadWaiters(1 + Math.floor(state.deps.random.next() * 2 ** 52));
  }

  get isEmpty(): boolean {
    return this.proposals.size === 0 && this.reads.size === 0;
  }

  propose(command: Uint8Array, onAppended?: (index: number, term: number) => void): Promise<R> {
    const state = this.#state;
    if (state.phase === "stopped") return Promise.reject(notSent("the member has stopped"));
    if (command.length > maxCommandBytes) {
      const message = `Cannot propose ${command.length} bytes: the maximum is ${maxCommandBytes}`;
      return Promise.reject(new StoreError("TooLarge", message));
    }
    const proposed = state.raft.propose(command);
    if (!proposed.ok) return Promise.reject(this.#rejectionError(proposed.reason));
    onAppended?.(proposed.index, proposed.term);
    return new Promise((resolve, reject) => {
      this.proposals.add(proposed.index, {
        term: proposed.term,
        resolve: (result) =>
          result === membershipChanged ? reject(new Error("a change answered a command")) : resolve(result),
        reject,
        deadlineTick: this.#deadlineTick(),
      });
      state.wake();
    });
  }

  change(changes: readonly ConfigurationChange[], context: Uint8Array): Promise<void> {
    const state = this.#state;
    if (state.phase === "stopped") return Promise.reject(notSent("the member has stopped"));
    const proposed = state.raft.proposeChange(changes, context);
    if (!proposed.ok) return Promise.reject(this.#rejectionError(proposed.reason));
    const { index, term } = proposed;
    return new Promise((resolve, reject) => {
      this.proposals.add(index, { term, resolve: () => resolve(), reject, deadlineTick: this.#deadlineTick() });
      state.wake();
    });
  }

  readIndex(): Promise<void> {
    const state = this.#state;
    if (state.phase === "stopped") return Promise.reject(notSent("the member has stopped"));
    if (this.reads.size >= maxWaitingReads) return Promise.reject(notSent("too many reads wait"));
    return new Promise((resolve, reject) => {
      this.reads.add({ resolve, reject, deadlineTick: this.#deadlineTick() });
      state.wake();
    });
  }

  #deadlineTick(): number {
    return this.#state.tick + this.#state.requestTicks;
  }

  /** Sends one ReadIndex request for all waiting reads, unless one is already in flight. */
  askForIndex(): void {
    const { tick, config } = this.#state;
    this.reads.ask(tick, 4 * config.timers.heartbeatTicks, this.#requestReadIndex);
  }

  tick(nowTick: number): void {
    this.proposals.expire(nowTick);
    this.reads.tick(nowTick);
  }

  failAll(why: string): void {
    this.proposals.failAll(why);
    this.reads.failAll(notSent(why));
  }

  #rejectionError(reason: Extract<ProposeChangeResult, { ok: false }>["reason"]): StoreError {
    const { leader } = this.#state.raft.status();
    switch (reason) {
      case "notLeader":
        return leader === null
          ? notSent("there is no leader")
          : new StoreError("NotLeader", `Cannot write: the leader is ${leader}`);
      case "transferring":
        return notSent("leadership is being handed over");
      case "full":
        return notSent("too many writes wait for a quorum");
      case "notReady":
        return notSent("the leader has not committed an entry of its term yet");
      case "pending":
        return notSent("another change of members is under way");
      case "invalid":
        return new StoreError("InvalidArgument", "Cannot change members: no voter would be left");
    }
  }
}

function notSent(why: string): StoreError {
  return new StoreError("NoLeader", `Cannot serve: ${why}`);
}
