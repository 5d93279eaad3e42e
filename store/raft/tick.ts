import { tickBatches } from "./batching.ts";
import { campaign } from "./campaign.ts";
import { isVoter } from "./configuration.ts";
import { sendTimeoutNow, tickLeaderTransfer } from "./leader_transfer.ts";
import { saveSilenceFactor, stalledDiskTicks } from "./limits.ts";
import type { MemberId } from "./messages.ts";
import { sendHeartbeats } from "./replication.ts";
import { becomeFollower } from "./roles.ts";
import { type RaftState, tallyVotes } from "./state.ts";
import { reconsiderPreVote } from "./voting.ts";

export function tick(state: RaftState): void {
  state.isQuiescent = false;
  learnFromDisk(state);
  if (state.role === "leader") return tickLeader(state);
  state.electionTimer.tick();
  if (state.earlyPreVote !== null && state.electionTimer.missing) reconsiderPreVote(state);
  if (state.electionTimer.silentTicks >= campaignTicks(state)) campaign(state);
}

/** Raises election timeouts while saves take over one tick, since the peers' disks are probably slow too. */
function learnFromDisk(state: RaftState): void {
  if (state.saving !== null) state.savingTicks++;
  const hasStalled = state.savingTicks >= state.config.electionTicks;
  state.slowDiskTicksLeft = hasStalled ? stalledDiskTicks : Math.max(0, state.slowDiskTicksLeft - 1);
  const ticks = state.slowDiskTicksLeft > 0 ? Infinity : saveSilenceFactor * (state.savingTicks - 1);
  state.electionTimer.expect(ticks);
  for (const { electionTimer } of state.progress.values()) electionTimer.expect(ticks);
}

function campaignTicks({ soonTicks, electionTimer, jitterTicks }: RaftState): number {
  return soonTicks ?? electionTimer.limitTicks + jitterTicks;
}

function tickLeader(state: RaftState): void {
  tickLeaderTransfer(state);
  tickBatches(state);
  for (const { electionTimer } of state.progress.values()) electionTimer.tick();
  if (!quorumIsActive(state)) return resign(state);
  if (++state.heartbeatElapsed >= state.config.heartbeatTicks) sendHeartbeats(state);
}

/** Whether a quorum has responded recently. If not, the leader must step down (check-quorum, thesis §6.2). */
function quorumIsActive(state: RaftState): boolean {
  const isActive = (peer: MemberId) =>
    peer === state.config.id || state.progress.get(peer)?.electionTimer.exhausted === false || undefined;
  return tallyVotes(state, isActive) === "won";
}

/** Steps down. In case only the incoming direction is broken, it tells the most up-to-date voter to campaign. */
function resign(state: RaftState): void {
  let next: MemberId | null = null;
  let highestMatch = 0;
  for (const [peer, { match }] of state.progress) {
    if (match <= highestMatch || !isVoter(state.configuration, peer)) continue;
    next = peer;
    highestMatch = match;
  }
  if (next !== null) sendTimeoutNow(state, next);
  becomeFollower(state, state.term, null);
}
