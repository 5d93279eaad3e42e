import { invariant } from "../../base/assert.ts";
import type { MemberId, Term } from "./messages.ts";
import type { RaftState } from "./state.ts";

/** Reverts to follower in `term`. The transitions to candidate and leader are in campaign.ts. */
export function becomeFollower(state: RaftState, term: Term, leader: MemberId | null): void {
  reset(state, term);
  state.role = "follower";
  state.leader = leader;
}

/** Clears the state of the current role, and that of the term if `term` is new. */
export function reset(state: RaftState, term: Term): void {
  if (term !== state.term) {
    invariant(term > state.term, "terms never go back (paper §5.1)");
    state.term = term;
    state.vote = null;
    // Drop unsent acknowledgements, because the new leader may overwrite their entries before they are saved.
    state.messagesAfterSave = state.messagesAfterSave.filter((message) => message.kind !== "appendAccepted");
    state.electionTimer.begin();
  }
  state.leader = null;
  state.electionTimer.restart();
  state.heartbeatElapsed = 0;
  drawJitter(state);
  state.votes.clear();
  state.progress.clear();
  state.reads.clear();
  state.transferTarget = null;
  state.leaving = false;
  state.lostLeader = false;
  state.earlyPreVote = null;
  state.uncommittedBytes = 0;
}

/**
 * Randomizes the election timeout (paper §5.2). Until a member has seen a leader it uses a shorter one, so a new
 * cluster elects in half the time. This is harmless, because members that have a leader reject the pre-votes.
 */
export function drawJitter(state: RaftState): void {
  const { electionTicks, random } = state.config;
  state.jitterTicks = random.int(Math.ceil(electionTicks / 2));
  state.soonTicks = state.earlyCampaigns > 0 ? Math.ceil(electionTicks / 4) + state.jitterTicks : null;
}
