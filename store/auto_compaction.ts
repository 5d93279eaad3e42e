import type { Clock, Timer, Timers } from "../platform/mod.ts";
import { storeLimits } from "./limits.ts";

/** The leader's automatic compaction policy, like etcd's --auto-compaction-mode and --auto-compaction-retention. */
export type CompactionPolicy =
  | { readonly mode: "revision"; readonly keepRevisions: number }
  | { readonly mode: "periodic"; readonly keepMs: number }
  | { readonly mode: "off" };

/** Keeps a fixed number of revisions, which bounds the history at any write rate. */
export const defaultCompaction: CompactionPolicy = {
  mode: "revision",
  keepRevisions: storeLimits.compactionRetentionRevisions,
};

export interface AutoCompactionDeps {
  readonly policy: CompactionPolicy;
  readonly state: { readonly revision: number; readonly compactRevision: number };
  readonly clock: Clock;
  readonly timers: Timers;
  /** Requests a compaction. After a failure, the next scheduled compaction catches up. */
  readonly compact: (revision: number) => void;
}

/**
 * Applies the compaction policy while this member leads. Only the leader's clock is used; followers just apply the
 * chosen revision. A new leader has no samples, so its first periodic compaction comes a full period later.
 */
export class AutoCompaction {
  readonly #deps: AutoCompactionDeps;
  /** Samples of the revision over the last retention period, oldest first: at most `compactionSamples` + 2. */
  #samples: { readonly revision: number; readonly atMs: number }[] = [];
  #leading = false;
  #timer: Timer | null = null;

  constructor(parts: AutoCompactionDeps) {
    this.#deps = parts;
  }

  setLeading(leading: boolean): void {
    this.#leading = leading;
    this.#timer?.cancel();
    this.#timer = null;
    this.#samples = [];
    if (leading) this.written();
  }

  /** Called for each new revision, to schedule a compaction if one is due. It is cheap. */
  written(): void {
    if (!this.#leading || this.#timer !== null) return;
    const { policy, timers } = this.#deps;
    if (policy.mode === "off") return;
    if (policy.mode === "periodic") return this.#sample(policy.keepMs);
    if (this.#retainedRevisions <= policy.keepRevisions) return;
    this.#timer = timers.schedule(storeLimits.compactionIntervalMs, () => {
      this.#timer = null;
      this.#compact(this.#deps.state.revision - policy.keepRevisions);
    });
  }

  get #retainedRevisions(): number {
    return this.#deps.state.revision - this.#deps.state.compactRevision;
  }

  /** Samples the current revision, and compacts to the newest sample that is at least `keepMs` old. */
  #sample(keepMs: number): void {
    const { state, clock, timers } = this.#deps;
    const now = clock.monotonic();
    this.#samples.push({ revision: state.revision, atMs: now });
    const old = this.#samples.findLastIndex(({ atMs }) => now - atMs >= keepMs);
    if (old >= 0) {
      this.#compact(this.#samples[old]?.revision ?? 0);
      this.#samples.splice(0, old);
    }
    const stepMs = keepMs / storeLimits.compactionSamples;
    this.#timer = timers.schedule(stepMs, () => this.#sample(keepMs));
  }

  #compact(revision: number): void {
    if (revision > this.#deps.state.compactRevision) this.#deps.compact(revision);
  }
}
