import { campaign, mayCampaign } from "./campaign.ts";
import { lostLeaderStaggerTicks } from "./limits.ts";
import type { MemberId } from "./messages.ts";
import { isQuorum, type RaftState } from "./state.ts";
import { reconsiderPreVote } from "./voting.ts";

/** Uses connection events to detect started and failed members sooner than timeouts would (docs/adr/0021). */

/**
 * Called when a connection to `member` opens. In a newly started cluster, the voter with the lowest ID campaigns as
 * soon as it reaches a quorum. If it is down, the others campaign after their timeouts.
 */
export function peerConnected(state: RaftState, member: MemberId): void {
  const { id } = state.config;
  state.reached.add(member);
  const first = state.configuration.voters.every((voter) => id <= voter);
  if (state.earlyCampaigns === 0 || !first || state.role !== "follower" || state.leader !== null) return;
  if (isQuorum(state, new Set([id, ...state.reached]))) campaign(state);
}

/**
 * Called when the connection to `member` ends. If it was the leader, it has probably died, so this member ends the
 * leader's lease and campaigns. The followers start staggered, in an order that rotates with the term. One that still
 * hears the leader rejects the pre-vote, but grants it if it loses the leader shortly afterwards.
 */
export function peerConnectionLost(state: RaftState, member: MemberId): void {
  reportUnreachable(state, member);
  if (state.role !== "follower" || member !== state.leader) return;
  state.leader = null;
  state.lostLeader = true;
  reconsiderPreVote(state);
  // `reconsiderPreVote` may already have started a campaign or granted this member's vote.
  if (state.role !== "follower" || !state.lostLeader) return;
  if (!mayCampaign(state)) return;
  const voters = [...new Set([...state.configuration.voters, ...state.configuration.outgoing])];
  const survivors = voters.filter((other) => other !== member);
  const rank = (survivors.indexOf(state.config.id) + state.term) % survivors.length;
  if (rank === 0) return campaign(state);
  state.soonTicks = state.electionTimer.silentTicks + rank * lostLeaderStaggerTicks;
}

export function reportUnreachable(state: RaftState, member: MemberId): void {
  state.progress.get(member)?.unreachable();
}
