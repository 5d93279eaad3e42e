import { StoreError } from "../types.ts";

interface Proposal<R> {
  readonly term: number;
  readonly resolve: (result: R) => void;
  readonly reject: (error: StoreError) => void;
  deadlineTick: number;
}

/** Matches proposals by (index, term), which is unique (paper §5.3), so another member's entry never resolves one. */
export class ProposalWaiters<R> {
  readonly #byIndex = new Map<number, Proposal<R>>();

  get size(): number {
    return this.#byIndex.size;
  }

  add(index: number, proposal: Proposal<R>): void {
    // An earlier proposal at this index was truncated from our log, but its outcome is unknown: another member may
    // still have the entry and commit it (paper figure 8). Only applying a different entry here would rule that out.
    this.#byIndex.get(index)?.reject(unknownOutcomeError("a newer leader cut the log"));
    this.#byIndex.set(index, proposal);
  }

  /** Settles the proposal at `index`. `result` is null if the applied entry was not a command. */
  applied(index: number, term: number, result: { readonly value: R } | null): void {
    const proposal = this.#byIndex.get(index);
    if (proposal === undefined) return;
    this.#byIndex.delete(index);
    if (proposal.term === term && result !== null) proposal.resolve(result.value);
    else proposal.reject(replacedError());
  }

  /** Rejects the proposals up to `index`, whose outcome is unknown because a snapshot replaced their entries. */
  covered(index: number): void {
    for (const [at, proposal] of this.#byIndex) {
      if (at > index) continue;
      this.#byIndex.delete(at);
      proposal.reject(unknownOutcomeError("a snapshot replaced the log"));
    }
  }

  /** Shortens the timeouts when leadership is lost, since the next leader commits these entries soon or never. */
  shortenDeadlines(deadlineTick: number): void {
    for (const proposal of this.#byIndex.values()) {
      proposal.deadlineTick = Math.min(proposal.deadlineTick, deadlineTick);
    }
  }

  expire(nowTick: number): void {
    for (const [index, proposal] of this.#byIndex) {
      if (proposal.deadlineTick > nowTick) continue;
      this.#byIndex.delete(index);
      proposal.reject(unknownOutcomeError("no quorum answered in time"));
    }
  }

  failAll(why: string): void {
    for (const proposal of this.#byIndex.values()) proposal.reject(unknownOutcomeError(why));
    this.#byIndex.clear();
  }
}

function replacedError(): StoreError {
  return new StoreError("NoLeader", "Cannot commit the write: a newer leader replaced it before it took effect");
}

function unknownOutcomeError(why: string): StoreError {
  return new StoreError("Unavailable", `Cannot tell whether the write took effect: ${why}`);
}

interface ReadWaiter {
  readonly resolve: () => void;
  readonly reject: (error: StoreError) => void;
  readonly deadlineTick: number;
}

/**
 * The reads that wait for a read index and then for it to be applied. One ReadIndex request is in flight at a time.
 * Reads that arrive meanwhile share the next one, since an index is only valid for reads that preceded its request.
 */
export class ReadWaiters {
  #queued: ReadWaiter[] = [];
  #requested: { context: number; readonly waiters: ReadWaiter[]; retryTick: number } | null = null;
  /** Reads whose index is known but not yet applied. */
  #confirmed: { readonly index: number; readonly waiters: readonly ReadWaiter[] }[] = [];
  #nextContext: number;
  #size = 0;

  /** @param firstContext must be far from those of the member's earlier processes, whose responses may still arrive */
  constructor(firstContext = 1) {
    this.#nextContext = firstContext;
  }

  get size(): number {
    return this.#size;
  }

  add(waiter: ReadWaiter): void {
    this.#queued.push(waiter);
    this.#size++;
  }

  /** Requests an index for the queued reads through `ask`, which returns false if it cannot be sent now. */
  ask(nowTick: number, retryTicks: number, ask: (context: number) => boolean): void {
    if (this.#requested !== null || this.#queued.length === 0) return;
    const context = this.#nextContext++;
    if (!ask(context)) return;
    this.#requested = { context, waiters: this.#queued, retryTick: nowTick + retryTicks };
    this.#queued = [];
  }

  /** Requeues the reads of the request in flight, which may have been lost. */
  again(): void {
    if (this.#requested === null) return;
    this.#queued = [...this.#requested.waiters, ...this.#queued];
    this.#requested = null;
  }

  answered(context: number, index: number, appliedIndex: number): void {
    if (this.#requested?.context !== context) return; // A stale response; its reads were requeued.
    this.#confirmed.push({ index, waiters: this.#requested.waiters });
    this.#requested = null;
    this.applied(appliedIndex);
  }

  applied(index: number): void {
    if (this.#confirmed.length === 0) return;
    this.#confirmed = this.#confirmed.filter((group) => {
      if (group.index > index) return true;
      this.#size -= group.waiters.length;
      for (const waiter of group.waiters) waiter.resolve();
      return false;
    });
  }

  tick(nowTick: number): void {
    if (this.#requested !== null && this.#requested.retryTick <= nowTick) this.again();
    const rejectIfExpired = (waiter: ReadWaiter): boolean => {
      if (waiter.deadlineTick > nowTick) return false;
      this.#size--;
      waiter.reject(new StoreError("NoLeader", "Cannot read: no leader confirmed it in time"));
      return true;
    };
    this.#queued = this.#queued.filter((waiter) => !rejectIfExpired(waiter));
    if (this.#confirmed.length > 0) {
      this.#confirmed = this.#confirmed.map(({ index, waiters }) => ({
        index,
        waiters: waiters.filter((waiter) => !rejectIfExpired(waiter)),
      }));
    }
  }

  failAll(error: StoreError): void {
    const groups = [this.#queued, this.#requested?.waiters ?? [], ...this.#confirmed.map((group) => group.waiters)];
    this.#queued = [];
    this.#requested = null;
    this.#confirmed = [];
    this.#size = 0;
    for (const waiter of groups.flat()) waiter.reject(error);
  }
}
