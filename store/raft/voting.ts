import { campaign } from "./campaign.ts";
import type { MemberId, VoteMessage } from "./messages.ts";
import { becomeFollower } from "./roles.ts";
import { envelope, isRuleEnabled, type RaftState, tallyVotes } from "./state.ts";

/** Responds to vote and pre-vote requests (paper §5.2, thesis §9.6). */

/** Grants or rejects a vote or pre-vote (paper §5.2, §5.4.1). */
export function stepVote(state: RaftState, message: VoteMessage): void {
  const hasNotVoted = state.vote === null && state.leader === null;
  const isFutureTerm = message.kind === "preVote" && message.term > state.term;
  const isLogUpToDate = state.log.isUpToDate(message) || !isRuleEnabled(state, "voteForNewerLogOnly");
  const granted = (state.vote === message.from || hasNotVoted || isFutureTerm) && isLogUpToDate;
  if (message.kind === "preVote") {
    if (!granted) {
      refusePreVote(state, message.from);
      // If the leader is gone and the candidate's log is behind ours, campaign now instead of waiting for our turn.
      const isSilent = state.leader !== null && state.electionTimer.missing && isFutureTerm;
      if ((state.lostLeader || isSilent) && state.role === "follower") campaign(state);
      return;
    }
    state.messages.push({ kind: "preVoteAnswer", ...envelope(state, message.from), term: message.term, granted });
    if (!shouldVoteEarly(state, message)) return;
    becomeFollower(state, message.term, null);
  }
  if (granted) {
    state.vote = message.from;
    state.electionTimer.restart();
  }
  state.messagesAfterSave.push({ kind: "voteAnswer", ...envelope(state, message.from), granted });
}

/**
 * Whether our pre-vote alone completes the candidate's quorum after we lost the leader too. We then cast the real vote
 * right away, so that both members persist their votes in parallel.
 */
function shouldVoteEarly(state: RaftState, { from, term }: VoteMessage): boolean {
  if (!state.lostLeader || state.role !== "follower" || term !== state.term + 1) return false;
  return tallyVotes(state, (voter) => voter === from || voter === state.config.id || undefined) === "won";
}

/** Rejects a pre-vote. The response needs no persistent state, so it is sent immediately. */
export function refusePreVote(state: RaftState, to: MemberId): void {
  state.messages.push({ kind: "preVoteAnswer", ...envelope(state, to), granted: false });
}

/** Re-evaluates the pre-vote that was rejected while the leader still seemed alive. */
export function reconsiderPreVote(state: RaftState): void {
  const early = state.earlyPreVote;
  state.earlyPreVote = null;
  if (early !== null && early.term > state.term) stepVote(state, early);
}
