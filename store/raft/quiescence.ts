import type { RaftState } from "./state.ts";

/** Quiescence, in which heartbeats slow down. replica/ticker.ts decides when to use it. */

/** Whether this member is an idle leader, and every follower is caught up and responded to the last heartbeat. */
export function canQuiesce(state: RaftState): boolean {
  const { log, config } = state;
  if (state.role !== "leader" || state.transferTarget !== null || state.savingTicks > 0) return false;
  if (state.reads.size > 0 || log.committed < log.lastIndex) return false;
  return state.progress.values().every((progress) =>
    progress.state === "replicate" && progress.match === log.lastIndex &&
    progress.electionTimer.silentTicks < config.heartbeatTicks
  );
}

/** Skips `ticks` ticks. They do not count as a peer's silence, but they do age the adaptive timeouts. */
export function skipQuiescedTicks(state: RaftState, ticks: number): void {
  state.isQuiescent = true;
  state.slowDiskTicksLeft = Math.max(0, state.slowDiskTicksLeft - ticks);
  state.electionTimer.age(ticks);
  for (const { electionTimer } of state.progress.values()) electionTimer.age(ticks);
}
