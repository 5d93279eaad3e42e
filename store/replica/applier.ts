import { invariant } from "../../base/assert.ts";
import type { Entry, StateToPersist } from "../raft/messages.ts";
import { membershipChanged, type PendingRequests } from "./requests.ts";
import type { Snapshotter } from "./snapshots.ts";
import type { ReplicaState } from "./state.ts";
import type { StateMachine } from "./types.ts";

/** Applies committed entries to the state machine in order, and resolves the requests that wait for them. */
export class Applier<R> {
  readonly #state: ReplicaState;
  readonly #machine: StateMachine<R>;
  readonly #requests: PendingRequests<R>;
  readonly #snapshots: Snapshotter<R>;

  constructor(state: ReplicaState, machine: StateMachine<R>, requests: PendingRequests<R>, snapshots: Snapshotter<R>) {
    this.#state = state;
    this.#machine = machine;
    this.#requests = requests;
    this.#snapshots = snapshots;
  }

  apply(committed: readonly Entry[]): void {
    if (committed.length === 0) return;
    const state = this.#state;
    let bytes = 0;
    for (const entry of committed) {
      invariant(entry.index === state.appliedIndex + 1, `entry ${entry.index} follows ${state.appliedIndex}`);
      const result = this.#applyOne(entry);
      state.appliedIndex = entry.index;
      state.appliedTerm = entry.term;
      bytes += entry.data.length;
      this.#requests.proposals.applied(entry.index, entry.term, result);
    }
    this.#snapshots.logGrew(committed.length, bytes);
    this.#requests.reads.applied(state.appliedIndex);
    state.failpoint("afterApply");
  }

  #applyOne(entry: Entry): { readonly value: R | typeof membershipChanged } | null {
    switch (entry.kind) {
      case "noop":
        return null;
      case "command":
        return { value: this.#machine.apply(entry.index, entry.data) };
      case "config":
        this.#state.memberTable.apply(entry, this.#state);
        return { value: membershipChanged };
    }
  }

  /** Replaces the applied state with the leader's snapshot, which is already durable. */
  install({ point, data }: NonNullable<StateToPersist["snapshot"]>): void {
    const state = this.#state;
    this.#snapshots.overtaken(data.length);
    this.#machine.restore(state.memberTable.restore(data));
    state.memberTable.meet(state.transport);
    state.appliedIndex = point.index;
    state.appliedTerm = point.term;
    this.#requests.proposals.covered(point.index);
    this.#requests.reads.applied(point.index);
  }
}
