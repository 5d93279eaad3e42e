import { maxBatchedEntries, maxPromptInflight } from "./limits.ts";
import type { MemberId } from "./messages.ts";
import type { Progress } from "./progress.ts";
import { type RaftState, tallyVotes } from "./state.ts";

/**
 * Batches appends to followers that the quorum does not need, so that they fsync less often. Batching stops when a
 * quorum member falls behind (docs/adr/0020).
 */

/** The followers whose new entries wait at least for the next tick. */
export function batchedFollowers(state: RaftState): readonly MemberId[] {
  const { config, log, peers, progress } = state;
  if (config.batchesAppends !== true || state.isQuiescent || state.savingTicks > 0) return [];
  if (state.transferTarget !== null || state.pendingChange > log.delivered) return [];
  return peers.filter((peer) => {
    const own = progress.get(peer);
    if (own === undefined || !mayWait(own, log.lastIndex)) return false;
    // Break ties by member ID, so that two followers never wait for each other.
    const isAhead = (voter: MemberId) => {
      const other = progress.get(voter);
      if (other?.state !== "replicate" || other.inflight > maxPromptInflight) return false;
      return other.match > own.match || (other.match === own.match && voter < peer);
    };
    return tallyVotes(state, (voter) => voter === config.id || isAhead(voter) || undefined) === "won";
  });
}

/**
 * Ends the batches that are due. A batch outlasts a tick only while writes keep coming and all of them have committed,
 * so a follower that stalls delays no write beyond the next tick.
 */
export function tickBatches(state: RaftState): void {
  const { lastIndex, committed } = state.log;
  const mayGrow = lastIndex > state.lastIndexAtTick && committed === lastIndex;
  state.lastIndexAtTick = lastIndex;
  for (const progress of state.progress.values()) {
    const hasBatch = progress.next <= lastIndex;
    progress.batchTicksLeft = mayGrow && hasBatch ? Math.max(0, progress.batchTicksLeft - 1) : 0;
  }
}

function mayWait(progress: Progress, lastIndex: number): boolean {
  const unsent = lastIndex + 1 - progress.next;
  return progress.state === "replicate" && progress.batchTicksLeft > 0 && !progress.commitIsUrgent && unsent > 0 &&
    unsent < maxBatchedEntries;
}
