/** The role and the `detail` that a member of the store reports to its supervisor, which `status` prints and the dashboard reads. */

export interface MemberProgress {
  readonly term: number;
  readonly commit: number;
  /** The index of the last entry of its log. Members of earlier releases do not report it. */
  readonly lastIndex?: number | undefined;
  /** The member that got its vote in this term, if any did. */
  readonly vote?: string | undefined;
}

export function memberRole({ memberId, leaderId }: { memberId: string; leaderId: string }): string {
  return leaderId === memberId ? "leader" : leaderId === "" ? "no leader" : "follower";
}

export function memberDetail(
  { term, commitIndex, revision }: { term: number; commitIndex: number; revision: number },
  { lastIndex, vote }: { lastIndex: number; vote: string | null },
): string {
  return `term ${term}, commit ${commitIndex}, revision ${revision}, log ${lastIndex}${vote ? `, vote ${vote}` : ""}`;
}

/** Returns null for the detail of any other component. */
export function parseMemberDetail(detail: string): MemberProgress | null {
  const [, term, commit] = /term (\d+), commit (\d+)/.exec(detail) ?? [];
  if (term === undefined) return null;
  const [, lastIndex, vote] = /, log (\d+)(?:, vote ([\w-]+))?/.exec(detail) ?? [];
  return {
    term: Number(term),
    commit: Number(commit),
    lastIndex: lastIndex === undefined ? undefined : Number(lastIndex),
    vote,
  };
}
