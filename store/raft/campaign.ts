import { invariant, must } from "../../base/assert.ts";
import { emptyBytes } from "../../base/bytes.ts";
import { isVoter } from "./configuration.ts";
import { append } from "./leader_log.ts";
import { isVoterInEntry } from "./membership.ts";
import type { MemberId, Term, VoteResponse } from "./messages.ts";
import { addProgress, sendHeartbeats } from "./replication.ts";
import { becomeFollower, drawJitter, reset } from "./roles.ts";
import { hasRecentLeader, isRuleEnabled, type RaftState, tallyVotes } from "./state.ts";

/** Leader election (paper §5.2): the pre-vote, the vote and the winner's first steps. */

/** Whether this member may campaign: it must be a voter, with no committed configuration left to apply. */
export function mayCampaign(state: RaftState): boolean {
  const { configuration, config, log } = state;
  if (!isVoter(configuration, config.id) || log.pendingSnapshot !== null) return false;
  return log.unappliedConfiguration() === null || !isRuleEnabled(state, "applyBeforeCampaign");
}

/** Starts a pre-vote, so that the term does not change until a quorum agrees that the leader is gone. */
export function campaign(state: RaftState): void {
  if (state.role === "leader") return;
  if (!mayCampaign(state)) {
    if (!hasRecentLeader(state)) state.leader = null; // Forget the leader, so that other candidates get our vote.
    return;
  }
  state.earlyCampaigns = Math.max(0, state.earlyCampaigns - 1);
  state.role = "preCandidate";
  state.leader = null;
  startVoting(state, "preVote", state.term + 1, false);
}

/** @param transfer the leader asked for this election, so voters ignore their election timers (thesis §3.10) */
export function campaignAfterPreVote(state: RaftState, transfer: boolean): void {
  reset(state, state.term + 1);
  state.role = "candidate";
  state.vote = state.config.id;
  startVoting(state, "vote", state.term, transfer);
}

function startVoting(state: RaftState, kind: "preVote" | "vote", term: Term, transfer: boolean): void {
  state.electionTimer.restart();
  drawJitter(state);
  state.votes.clear();
  for (const to of state.peers) {
    if (!isVoter(state.configuration, to)) continue;
    const { lastIndex, lastTerm } = state.log;
    // Sent after the next save, because the log position that it advertises must survive a crash.
    state.messagesAfterSave.push({ kind, from: state.config.id, to, term, lastIndex, lastTerm, transfer });
  }
  if (kind === "preVote") countVote(state, state.config.id, true); // A real self-vote counts only once it is durable.
}

export function stepVoteResponse(state: RaftState, message: VoteResponse): void {
  const expectedRole = message.kind === "preVoteAnswer" ? "preCandidate" : "candidate";
  const term = message.kind === "preVoteAnswer" && message.granted ? state.term + 1 : state.term;
  if (state.role === expectedRole && message.term === term) countVote(state, message.from, message.granted);
}

export function countVote(state: RaftState, from: MemberId, granted: boolean): void {
  if (!state.votes.get(from)) state.votes.set(from, granted); // A rejected pre-vote may later be granted.
  const result = tallyVotes(state, (voter) => state.votes.get(voter));
  if (result === "lost") becomeFollower(state, state.term, null);
  if (result !== "won") return;
  if (state.role === "preCandidate") campaignAfterPreVote(state, false);
  else becomeLeader(state);
}

function becomeLeader(state: RaftState): void {
  invariant(state.role === "candidate", "only a candidate becomes leader");
  const { log } = state;
  const granted = state.peers.filter((peer) => state.votes.get(peer) === true);
  reset(state, state.term);
  state.role = "leader";
  state.leader = state.config.id;
  for (const peer of state.peers) addProgress(state, peer);
  for (const peer of granted) state.progress.get(peer)?.presumeEqual();
  state.pendingChange = log.lastIndex; // Entries from earlier terms may include a configuration change.
  for (let index = log.committed + 1; index <= log.lastIndex; index++) {
    const entry = must(log.entry(index), "uncommitted entries are in memory");
    state.uncommittedBytes += entry.data.length;
    if (entry.kind === "config") state.leaving = !isVoterInEntry(state, entry);
  }
  append(state, "noop", emptyBytes); // Committing it also commits the entries of earlier terms (paper §5.4.2, §8).
  sendHeartbeats(state); // Heartbeats stop other campaigns even while large appends are still in transit.
}
