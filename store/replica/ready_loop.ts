import { exponentialBuckets } from "../../platform/metrics.ts";
import type { Histogram } from "../../platform/mod.ts";
import { raftLimits } from "../raft/limits.ts";
import type { StateToPersist } from "../raft/messages.ts";
import type { WalRecord } from "../wal/codec.ts";
import type { Applier } from "./applier.ts";
import type { Leadership } from "./leadership.ts";
import { stuckDiskElections } from "./limits.ts";
import type { PendingRequests } from "./requests.ts";
import type { Snapshotter } from "./snapshots.ts";
import type { ReplicaState } from "./state.ts";
import type { StateMachine } from "./types.ts";

export interface ReadyLoopDeps<R> {
  readonly machine: StateMachine<R>;
  readonly requests: PendingRequests<R>;
  readonly applier: Applier<R>;
  readonly leadership: Leadership<R>;
  readonly snapshots: Snapshotter<R>;
}

/** Executes the core's Ready: sends messages, applies entries, completes reads and persists, one save at a time. */
export class ReadyLoop<R> {
  readonly #state: ReplicaState;
  readonly #machine: StateMachine<R>;
  readonly #requests: PendingRequests<R>;
  readonly #applier: Applier<R>;
  readonly #leadership: Leadership<R>;
  readonly #snapshots: Snapshotter<R>;
  readonly #persistSeconds: Pick<Histogram, "observe">;
  #wakePending = false;
  /** Whether committed entries remain to be applied in a later turn. */
  #backlog = false;
  /** The ticks that the current save has taken; null if none is under way. */
  #savingTicks: number | null = null;

  constructor(state: ReplicaState, { machine, requests, applier, leadership, snapshots }: ReadyLoopDeps<R>) {
    this.#state = state;
    this.#machine = machine;
    this.#requests = requests;
    this.#applier = applier;
    this.#leadership = leadership;
    this.#snapshots = snapshots;
    // etcd's metric name, with extra buckets below its 1 ms minimum for fast disks.
    this.#persistSeconds = state.deps.metrics.histogram(
      "etcd_disk_wal_fsync_duration_seconds",
      "Time from handing a save to the log until it was durable.",
      exponentialBuckets(0.001 / 8, 2, 14 + 3),
    ).with({});
  }

  get backlog(): boolean {
    return this.#backlog;
  }

  /** No tick passes while a save hangs: a leader with a stuck disk must stop its heartbeats, to be replaced. */
  tickCore(): void {
    const { raft, config } = this.#state;
    if (this.#savingTicks !== null && ++this.#savingTicks > stuckDiskElections * config.timers.electionTicks) return;
    raft.tick();
  }

  /** Schedules one pump after the current turn's inputs, which batches proposals, acknowledgements and fsyncs. */
  wake(): void {
    if (this.#wakePending || this.#state.phase === "stopped") return;
    this.#wakePending = true;
    queueMicrotask(() => {
      this.#wakePending = false;
      this.pump();
    });
  }

  pump(): void {
    if (this.#state.phase === "stopped") return;
    try {
      // Run until the core is idle, but yield during a long backlog so that messages are still handled.
      while (this.#pumpOnce()) {
        if (this.#backlog) return void this.#state.deps.timers.schedule(0, () => this.pump());
      }
    } catch (error) {
      this.#state.fail(error);
    }
  }

  /**
   * Processes one Ready, and returns whether there may be more. Durability depends on the order of these steps, and the
   * simulator may crash between any two.
   */
  #pumpOnce(): boolean {
    const { raft, transport } = this.#state;
    this.#requests.askForIndex();
    raft.wantCommits(this.#machine.watched ?? true);
    const ready = raft.ready();
    transport.send(ready.messages); // A leader may send appends in parallel with its own write (thesis §10.2.1).
    this.#applier.apply(ready.committed);
    this.#backlog = ready.committed.length >= raftLimits.maxApplyEntries;
    for (const { context, index } of ready.reads) {
      this.#requests.reads.answered(context, index, this.#state.appliedIndex);
    }
    this.#leadership.notice();
    if (ready.save !== null) {
      const { save } = ready;
      if (save.hardState !== null) void this.#persist(save);
      else {
        raft.advance(save); // Nothing to write: the messages only confirm durable state.
        transport.send(save.messages);
        return true;
      }
    }
    this.#snapshots.takeIfDue();
    return ready.committed.length > 0 || ready.reads.length > 0;
  }

  async #persist(save: StateToPersist): Promise<void> {
    const { raft, transport, storage, deps, failpoint, fail } = this.#state;
    this.#savingTicks = 0;
    const startedAt = deps.clock.monotonic();
    try {
      failpoint("beforePersist");
      if (save.snapshot !== null) await storage.snapshots.write(save.snapshot.point, [save.snapshot.data]);
      failpoint("afterSnapshotFile");
      await storage.wal.append(recordsOf(save)); // one write, one sync
      failpoint("afterPersist");
      this.#savingTicks = null;
      if (this.#state.phase === "stopped") return;
      const tookMs = deps.clock.monotonic() - startedAt;
      const { tickMs, electionTicks } = this.#state.config.timers;
      this.#persistSeconds.observe(tookMs / 1000);
      deps.reportPause?.("disk", tookMs);
      if (tookMs > tickMs * electionTicks) deps.log.warn("the disk was slow", { tookMs: Math.round(tookMs) });
      if (save.snapshot !== null) this.#applier.install(save.snapshot); // This save included its WAL mark.
      raft.advance(save);
      this.#snapshots.logMoved();
      failpoint("beforeSend");
      transport.send(save.messages); // Votes and acknowledgements are sent only once durable.
      failpoint("afterSend");
    } catch (error) {
      return fail(error);
    }
    this.pump();
    if (save.snapshot !== null) await this.#snapshots.prune(save.snapshot.point).catch(fail);
  }
}

function recordsOf(save: StateToPersist): WalRecord[] {
  const records: WalRecord[] = [];
  if (save.snapshot !== null) records.push({ kind: "snapshotMark", point: save.snapshot.point });
  if (save.hardState !== null) records.push({ kind: "hardState", hardState: save.hardState });
  if (save.entries.length > 0) records.push({ kind: "entries", entries: save.entries });
  return records;
}
