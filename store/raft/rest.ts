import type { RaftState } from "./state.ts";

/** The core's part in slow heartbeats. When members rest, and what ends it: replica/pace.ts. */

/** This member leads, nothing is under way, and every follower has answered the last heartbeat. */
export function canRest(state: RaftState): boolean {
  const { log, config } = state;
  if (state.role !== "leader" || state.transferTarget !== null || state.savingTicks > 0) return false;
  if (state.reads.size > 0 || log.committed < log.lastIndex) return false;
  return state.progress.values().every((progress) =>
    progress.state === "replicate" && progress.match === log.lastIndex &&
    progress.electionTimer.silentTicks < config.heartbeatTicks
  );
}

/** No tick comes for so many. The silence is agreed on, so it counts against nobody; what was learned grows older. */
export function rest(state: RaftState, ticks: number): void {
  state.isResting = true;
  state.slowDiskTicksLeft = Math.max(0, state.slowDiskTicksLeft - ticks);
  state.electionTimer.age(ticks);
  for (const { electionTimer } of state.progress.values()) electionTimer.age(ticks);
}
