/**
 * The steps of a change of the store's members. They follow from the goal and the Raft configuration alone, so planning
 * again finishes an interrupted change. Commands on one machine and the roster's controller both plan with it.
 */
import type { ClusterMember, Store } from "../../../store/mod.ts";

export interface Membership {
  readonly voters: ReadonlySet<string>;
  readonly learners: ReadonlySet<string>;
}

type NewMember = Omit<ClusterMember, "isLearner">;

export type MemberStep =
  | { readonly action: "add"; readonly member: NewMember }
  | { readonly action: "promote" | "remove"; readonly id: string };

export function membershipOf(members: readonly ClusterMember[]): Membership {
  const idsOf = (isLearner: boolean) => members.filter((each) => each.isLearner === isLearner).map(({ id }) => id);
  return { voters: new Set(idsOf(false)), learners: new Set(idsOf(true)) };
}

/** Returns the steps that remain until the member is a learner or a voter. A voter is never demoted. */
export function stepsToJoin(
  { voters, learners }: Membership,
  member: NewMember,
  as: "learner" | "voter",
): MemberStep[] {
  if (voters.has(member.id)) return [];
  const add: MemberStep[] = learners.has(member.id) ? [] : [{ action: "add", member }];
  return as === "learner" ? add : [...add, { action: "promote", id: member.id }];
}

export function stepsToLeave({ voters, learners }: Membership, id: string): MemberStep[] {
  return voters.has(id) || learners.has(id) ? [{ action: "remove", id }] : [];
}

export async function performStep({ membership }: Store, step: MemberStep): Promise<void> {
  if (step.action === "add") await membership.add({ ...step.member, isLearner: true });
  else await membership[step.action](step.id);
}
