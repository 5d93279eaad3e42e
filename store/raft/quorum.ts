import { invariant } from "../../base/assert.ts";
import type { Configuration, LogIndex, MemberId } from "./messages.ts";

/** Quorum arithmetic is injected, so that tests can validate their checkers with a wrong one. */
export interface Quorum {
  /** Returns the highest index that a quorum has, given each voter's match index. */
  committed(matches: readonly number[]): number;
  outcome(votes: { granted: number; refused: number; voters: number }): VoteResult;
}

export type VoteResult = "won" | "lost" | "pending";

/** Any two majorities share a member (paper §5.2, §5.4.3). */
export const majorityQuorum: Quorum = {
  committed(matches: readonly number[]): number {
    invariant(matches.length > 0, "a quorum needs voters");
    const ascending = [...matches].sort((a, b) => a - b);
    return ascending[ascending.length - majority(ascending.length)] ?? 0;
  },
  outcome({ granted, refused, voters }): VoteResult {
    const needed = majority(voters);
    if (granted >= needed) return "won";
    return refused > voters - needed ? "lost" : "pending";
  },
};

export function majority(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

/** The highest index that a quorum of each half of the configuration has (thesis §4.3). */
export function quorumCommitIndex(
  quorum: Quorum,
  { voters, outgoing }: Configuration,
  matchOf: (voter: MemberId) => LogIndex,
): LogIndex {
  if (voters.length === 0) return 0;
  const incoming = quorum.committed(voters.map(matchOf));
  return outgoing.length === 0 ? incoming : Math.min(incoming, quorum.committed(outgoing.map(matchOf)));
}

/** Both halves of a joint configuration must win, and either can lose. `voteOf` is undefined for a silent voter. */
export function jointVoteResult(
  quorum: Quorum,
  { voters, outgoing }: Configuration,
  voteOf: (voter: MemberId) => boolean | undefined,
): VoteResult {
  const incoming = outcomeAmong(quorum, voters, voteOf);
  if (outgoing.length === 0 || incoming === "lost") return incoming;
  const before = outcomeAmong(quorum, outgoing, voteOf);
  return before === "won" ? incoming : before;
}

function outcomeAmong(
  quorum: Quorum,
  voters: readonly MemberId[],
  voteOf: (voter: MemberId) => boolean | undefined,
): VoteResult {
  if (voters.length === 0) return "pending";
  let granted = 0;
  let refused = 0;
  for (const voter of voters) {
    const vote = voteOf(voter);
    if (vote === true) granted++;
    else if (vote === false) refused++;
  }
  return quorum.outcome({ granted, refused, voters: voters.length });
}
