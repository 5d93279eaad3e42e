import type { Timer, Timers } from "../platform/mod.ts";
import { storeLimits } from "./limits.ts";
import type { Mvcc } from "./mvcc/mvcc.ts";

export interface QuotaDeps {
  readonly quotaBytes: number;
  /** False if automatic compaction is off. */
  readonly compacts: boolean;
  readonly mvcc: Pick<Mvcc, "bytes" | "compactRevision" | "historyBytes" | "liveBytes" | "revisionKeeping">;
  readonly timers: Timers;
  readonly compact: (revision: number) => void;
}

/**
 * Decides whether the store is full, and on the leader compacts the history before it fills the quota. It only proposes
 * ordinary compactions, so members of any version and with any quota apply the same commands.
 */
export class Quota {
  readonly #deps: QuotaDeps;
  #leading = false;
  #timer: Timer | null = null;
  /** The last revision that was requested. It is not requested again, because an alarm may keep rejecting it. */
  #requested = 0;

  constructor(deps: QuotaDeps) {
    this.#deps = deps;
  }

  /** History counts only without automatic compaction, since it otherwise gives way to the current values. */
  get isExceeded(): boolean {
    const { quotaBytes, compacts, mvcc } = this.#deps;
    return mvcc.bytes > quotaBytes && mvcc.liveBytes + (compacts ? 0 : mvcc.historyBytes) > quotaBytes;
  }

  setLeading(leading: boolean): void {
    this.#leading = leading;
    this.#timer?.cancel();
    this.#timer = null;
    this.#requested = 0;
    this.written();
  }

  /** Called after each command. It is cheap. */
  written(): void {
    const { compacts, mvcc } = this.#deps;
    if (compacts && mvcc.bytes - mvcc.liveBytes > this.#historyBytesMax) this.#compactAfter(0);
  }

  /**
   * Called when a client has deleted keys from a full store. Without automatic compaction, only this discards history.
   * The delay leaves time to choose a revision by hand, as with etcd.
   */
  deletedWhileFull(): void {
    if (!this.#deps.compacts) this.#compactAfter(storeLimits.compactionIntervalMs);
  }

  /** Half of the room that the current values leave, and enough for watches and paged reads when there is none. */
  get #historyBytesMax(): number {
    const { quotaBytes, mvcc } = this.#deps;
    return Math.max((quotaBytes - mvcc.liveBytes) / 2, quotaBytes * storeLimits.historyQuotaShareMin);
  }

  #compactAfter(delayMs: number): void {
    if (!this.#leading) return;
    this.#timer ??= this.#deps.timers.schedule(delayMs, () => {
      this.#timer = null;
      const { quotaBytes, compacts, mvcc, compact } = this.#deps;
      if (compacts ? mvcc.historyBytes <= this.#historyBytesMax : !this.isExceeded) return;
      // Half of the limit stays, so that the next compaction is not due with the next write.
      const room = compacts ? this.#historyBytesMax : Math.max(0, quotaBytes - mvcc.liveBytes);
      const revision = mvcc.revisionKeeping(room / 2);
      if (revision > Math.max(mvcc.compactRevision, this.#requested)) compact(this.#requested = revision);
    });
  }
}
