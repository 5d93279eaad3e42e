import { unreachable } from "../../base/assert.ts";
import { campaignAfterPreVote, mayCampaign, stepVoteResponse } from "./campaign.ts";
import { respondToHeartbeat, stepFromLeader } from "./follower.ts";
import type { Message } from "./messages.ts";
import { stepReadIndex } from "./reads.ts";
import { stepResponse } from "./replication.ts";
import { becomeFollower } from "./roles.ts";
import { hasRecentLeader, type RaftState } from "./state.ts";
import { refusePreVote, stepVote } from "./voting.ts";

/** Processes a peer's message: checks its term (paper §5.1), then dispatches by kind. */
export function step(state: RaftState, message: Message): void {
  if (message.to !== state.config.id || message.from === state.config.id) return;
  // A leader or candidate may be in a configuration that has not arrived yet (paper §6). Other senders must be known.
  if (!state.peers.includes(message.from) && !isAllowedFromUnknownPeer(message)) return;
  switch (message.kind) { // Read messages never change the term.
    case "readIndex":
      return stepReadIndex(state, message.from, message.context);
    case "readIndexAnswer":
      // As in etcd, a deposed leader's response is dropped. The read is asked of the new leader.
      if (message.term >= state.term) state.readStates.push({ context: message.context, index: message.index });
      return;
  }
  if (message.term > state.term) {
    if (!enterHigherTerm(state, message)) return;
  } else if (message.term < state.term) {
    return answerLowerTerm(state, message);
  }
  switch (message.kind) {
    case "preVote":
    case "vote":
      return stepVote(state, message);
    case "preVoteAnswer":
    case "voteAnswer":
      return stepVoteResponse(state, message);
    case "append":
    case "heartbeat":
    case "commit":
    case "snapshot":
      return stepFromLeader(state, message);
    case "appendAccepted":
    case "appendRefused":
    case "heartbeatAnswer":
      return stepResponse(state, message);
    case "timeoutNow":
      if (state.role === "follower" && mayCampaign(state)) campaignAfterPreVote(state, true);
      return;
    default:
      return unreachable(message);
  }
}

/** Handles a message with a higher term. Returns whether to process it further. */
function enterHigherTerm(
  state: RaftState,
  message: Exclude<Message, { kind: "readIndex" | "readIndexAnswer" }>,
): boolean {
  switch (message.kind) {
    case "preVote":
    case "vote":
      if (!message.transfer && hasRecentLeader(state)) { // disruptive servers: thesis §4.2.3
        if (message.kind === "preVote") {
          state.earlyPreVote = message;
          refusePreVote(state, message.from);
        }
        return false;
      }
      if (message.kind === "vote") becomeFollower(state, message.term, null);
      return true;
    case "preVoteAnswer":
      if (!message.granted) becomeFollower(state, message.term, null);
      return message.granted; // A grant carries our next term, so it is not a reason to step down.
    case "append":
    case "heartbeat":
    case "commit":
    case "snapshot":
      becomeFollower(state, message.term, message.from);
      return true;
    default:
      becomeFollower(state, message.term, null);
      return true;
  }
}

/** Tells a stale leader or pre-candidate about our term. Other stale messages are ignored. */
function answerLowerTerm(state: RaftState, message: Message): void {
  switch (message.kind) {
    case "append":
    case "heartbeat":
    case "commit":
    case "snapshot":
      return respondToHeartbeat(state, message.from, 0);
    case "preVote":
      return refusePreVote(state, message.from);
  }
}

function isAllowedFromUnknownPeer(message: Message): boolean {
  switch (message.kind) {
    case "append":
    case "heartbeat":
    case "commit":
    case "snapshot":
    case "preVote":
    case "vote":
    case "timeoutNow":
    case "readIndexAnswer":
      return true;
    default:
      return false;
  }
}
