import type { Timers } from "../platform/mod.ts";
import { storeLimits } from "./limits.ts";
import type { Mvcc } from "./mvcc/mvcc.ts";

export interface DefragmentDeps {
  readonly mvcc: Mvcc;
  readonly timers: Timers;
  readonly closed: () => boolean;
  /** Writes a snapshot of the current state and truncates the log. */
  readonly snapshot: () => Promise<void>;
}

/**
 * Reclaims the space that compaction freed. It finishes the pending compaction, rewrites sparse overflow files, and
 * takes a snapshot to truncate the log. The previous snapshot stays as a fallback until the next one is taken.
 *
 * Unlike etcd's defragmentation it does not block requests, because it works in bounded steps.
 */
export async function defragment({ mvcc, timers, closed, snapshot }: DefragmentDeps): Promise<void> {
  while (!closed() && mvcc.compactStep(storeLimits.compactionStepEntries)) {
    await timers.sleep(storeLimits.compactionStepMs);
  }
  let values = 0;
  let bytes = 0;
  for (const moved of mvcc.closeGaps()) {
    if (closed()) return;
    bytes += moved;
    if (++values < storeLimits.defragmentStepValues && bytes < storeLimits.defragmentStepBytes) continue;
    values = 0;
    bytes = 0;
    await timers.sleep(storeLimits.defragmentPauseMs);
  }
  if (!closed()) await snapshot();
}
