import { DiskError } from "../../platform/mod.ts";
import type { SnapshotPoint } from "../raft/messages.ts";
import { defaultSnapshotEntries, retainedEntriesFraction, snapshotLogBytes, snapshotTimeSliceMs } from "./limits.ts";
import type { ReplicaState } from "./state.ts";
import type { StateMachine, StateMachineSnapshot } from "./types.ts";

/** Decides when this member snapshots its state machine, takes the snapshot, and truncates the log. */
export class Snapshotter<R> {
  readonly #state: ReplicaState;
  readonly #machine: StateMachine<R>;
  readonly #onNoSpace: () => void;
  readonly #snapshotEntries: number;
  #inProgress = false;
  /** Resolves when the latest snapshot attempt ends. It never rejects. */
  #lastAttempt: Promise<void> = Promise.resolve();
  /** The snapshot being written. A snapshot from the leader aborts it. */
  #currentSnapshot: StateMachineSnapshot | null = null;
  /** Wakes the current snapshot, which waits for the local log to be durable up to its index. */
  #onStable: (() => void) | null = null;
  #entriesSince = 0;
  #bytesSince = 0;
  #lastBytes: number;

  constructor(state: ReplicaState, machine: StateMachine<R>, onNoSpace: () => void) {
    this.#state = state;
    this.#machine = machine;
    this.#onNoSpace = onNoSpace;
    this.#snapshotEntries = state.config.snapshotEntries ?? defaultSnapshotEntries;
    this.#lastBytes = state.storage.restored.snapshotData?.length ?? 0;
  }

  get #stopped(): boolean {
    return this.#state.phase === "stopped";
  }

  logGrew(entries: number, bytes: number): void {
    this.#entriesSince += entries;
    this.#bytesSince += bytes;
  }

  /** Starts a snapshot if one is due. To amortize its cost, the log must be at least as large as the last snapshot. */
  takeIfDue(): void {
    const isLong = this.#entriesSince >= this.#snapshotEntries || this.#bytesSince >= snapshotLogBytes;
    const due = isLong && this.#bytesSince >= this.#lastBytes;
    if (due && !this.#inProgress) this.#lastAttempt = this.#take();
  }

  /** Takes a snapshot unless nothing was applied since the last one, and deletes recycled WAL segments. */
  async takeNow(): Promise<void> {
    await this.#lastAttempt; // A snapshot in progress may predate this call.
    if (this.#stopped || this.#inProgress) return;
    if (this.#entriesSince > 0) await (this.#lastAttempt = this.#take());
    if (!this.#stopped) await this.#state.storage.wal.dropRecycled().catch(this.#state.fail);
  }

  /** Aborts the current snapshot, because one of `bytes` bytes from the leader is about to replace the state. */
  overtaken(bytes: number): void {
    this.#currentSnapshot?.close();
    this.#currentSnapshot = null;
    this.#lastBytes = bytes;
    this.#startCounting();
  }

  #startCounting(): void {
    this.#entriesSince = 0;
    this.#bytesSince = 0;
  }

  /** Called when more of the log is durable or the member stops, to wake a waiting snapshot. */
  logMoved(): void {
    this.#onStable?.();
  }

  /** Deletes older snapshots and segments. Call it only after the mark of `newest` is in the log. */
  async prune(newest: SnapshotPoint): Promise<void> {
    const { snapshots, wal } = this.#state.storage;
    const keep = await snapshots.prune(newest);
    await wal.release(keep.index);
  }

  async #take(): Promise<void> {
    const state = this.#state;
    this.#inProgress = true;
    const startedAt = state.deps.clock.monotonic();
    try {
      state.failpoint("beforeSnapshot");
      const point = this.#point();
      const members = state.memberTable.encode();
      const snapshot = this.#machine.snapshot();
      this.#currentSnapshot = snapshot;
      this.#startCounting();
      try {
        if (!await this.#tryWrite(point, members, snapshot)) return;
      } finally {
        snapshot.close();
      }
      this.#currentSnapshot = null;
      if (!await this.#stableUpTo(point.index)) return;
      if (state.without !== "markSnapshots") await state.storage.wal.append([{ kind: "snapshotMark", point }]);
      state.failpoint("afterSnapshotMark");
      await this.prune(point);
      if (state.phase === "stopped") return;
      state.raft.compact(point, Math.floor(this.#snapshotEntries * retainedEntriesFraction));
      state.deps.reportPause?.("snapshot", state.deps.clock.monotonic() - startedAt);
      this.#inProgress = false;
    } catch (error) {
      state.fail(error);
    }
  }

  #point(): SnapshotPoint {
    const { appliedIndex, appliedTerm, raft, without } = this.#state;
    const behind = appliedIndex - 1;
    const term = without === "snapshotAtApplied" ? raft.termAt(behind) : null;
    return term === null ? { index: appliedIndex, term: appliedTerm } : { index: behind, term };
  }

  /** Yields the snapshot's parts, pausing regularly so that heartbeats are still sent. */
  async *#pacedParts(members: Uint8Array, snapshot: StateMachineSnapshot): AsyncGenerator<Uint8Array> {
    const { clock, timers } = this.#state.deps;
    yield members;
    let since = clock.monotonic();
    for (const part of snapshot.parts()) {
      if (clock.monotonic() - since > snapshotTimeSliceMs) await timers.sleep(0);
      else if (part.length === 0) continue;
      yield part;
      since = clock.monotonic();
    }
  }

  /** Writes the snapshot file. Returns false if it was aborted or the disk is full; the log still has all the data. */
  async #tryWrite(point: SnapshotPoint, members: Uint8Array, snapshot: StateMachineSnapshot): Promise<boolean> {
    try {
      this.#lastBytes = await this.#state.storage.snapshots.write(point, this.#pacedParts(members, snapshot));
      return true;
    } catch (error) {
      if (this.#currentSnapshot !== snapshot) { // A snapshot from the leader aborted it.
        this.#inProgress = false;
        return false;
      }
      if (!(error instanceof DiskError && error.kind === "noSpace")) throw error;
      this.#state.deps.log.warn("no space for a snapshot");
      await this.#state.storage.wal.dropRecycled(); // Free space for the next attempt.
      this.#inProgress = false;
      this.#onNoSpace();
      return false;
    }
  }

  /**
   * Waits until the log is durable up to `index`, which a snapshot's mark requires. Applying can run ahead of the disk.
   * @return false if the member has stopped
   */
  async #stableUpTo(index: number): Promise<boolean> {
    while (this.#state.raft.status().stable < index) {
      if (this.#stopped) return false;
      await new Promise<void>((resolve) => void (this.#onStable = resolve));
    }
    this.#onStable = null;
    return true;
  }
}
