/** Pure planning of the steps that bring the store's membership in line with the roster. Every step can be retried. */
import {
  type MachineRoster,
  type RosterMachine,
  type RosterMember,
  storeMemberName,
  storeMembershipEntry,
  withMachine,
  withRetiredMembers,
} from "../../model/mod.ts";
import { type Membership, type MemberStep, stepsToJoin, stepsToLeave } from "./member_steps.ts";

export interface MembershipView extends Membership {
  /** The members that respond and know a leader. */
  readonly up: ReadonlySet<string>;
}

export type MembershipStep =
  | MemberStep
  | { readonly action: "write"; readonly roster: MachineRoster; readonly reason: string }
  /** Deletes a machine's Nodes, and then its entry. */
  | { readonly action: "forget"; readonly machine: RosterMachine };

/** Two voting machines fail twice as often as one, so members stay learners until there are this many machines. */
const votingMachinesMin = 3;
/** A machine that leaves has this long to stop its kubelets before its Nodes are deleted. */
const kubeletsStopMs = 3_000;

interface RosterEntry {
  readonly id: string;
  readonly machine: RosterMachine;
  readonly member: RosterMember;
  readonly stays: boolean;
  readonly votes: boolean;
  readonly learns: boolean;
  readonly isUp: boolean;
}

function listMembers({ machines }: MachineRoster, { voters, learners, up }: MembershipView): RosterEntry[] {
  return machines.flatMap((machine) =>
    machine.members.map((member) => {
      const id = storeMemberName(member.number);
      const stays = machine.state !== "leaving" && member.isRetired === undefined;
      return { id, machine, member, stays, votes: voters.has(id), learns: learners.has(id), isUp: up.has(id) };
    })
  );
}

/** Returns the possible steps, most urgent first. Perform one, then plan again. @param now epoch milliseconds */
export function planMembership(roster: MachineRoster, view: MembershipView, now: number): MembershipStep[] {
  const listed = listMembers(roster, view);
  const remainingMembers = listed.filter(({ stays }) => stays);
  const leaving = listed.filter(({ stays }) => !stays);
  const hasVoter = remainingMembers.some(({ votes }) => votes);
  const promotable = dueToVote(remainingMembers);
  const unlistedLearners = [...view.learners].filter((learner) => !listed.some(({ id }) => id === learner));
  const removableNow = leaving.filter(({ votes, learns, isUp }) => learns || (votes && !isUp && hasVoter));
  // A healthy voter is removed last, after all its possible replacements have been promoted.
  const replaced = leaving.filter(({ votes, isUp, machine }) =>
    votes && isUp && hasVoter && promotable.length === 0 &&
    remainingMembers.every((each) => each.machine !== machine || each.votes)
  );
  return [
    ...roster.machines.flatMap((machine) => machineSteps(roster, machine, listed, now)),
    ...[...unlistedLearners, ...removableNow.map(({ id }) => id)].flatMap((id) => stepsToLeave(view, id)),
    ...remainingMembers.flatMap(({ machine, member }) =>
      stepsToJoin(view, storeMembershipEntry(machine, member), "learner")
    ),
    ...promotable.flatMap(({ machine, member }) => stepsToJoin(view, storeMembershipEntry(machine, member), "voter")),
    ...replaced.flatMap(({ id }) => stepsToLeave(view, id)),
    ...(promotable.length === 0 ? retireSurplus(roster, remainingMembers) : []),
  ];
}

function machineSteps(
  roster: MachineRoster,
  machine: RosterMachine,
  listed: readonly RosterEntry[],
  now: number,
): MembershipStep[] {
  const write = (reason: string, fields: Partial<RosterMachine>): MembershipStep[] => [
    { action: "write", roster: withMachine(roster, machine.id, fields), reason: `${machine.name} ${reason}` },
  ];
  const onMachine = listed.filter((each) => each.machine === machine);
  const isPastDeadline = now >= (machine.deadline ?? 0);
  if (machine.state === "joining" && isPastDeadline) return write("has not finished its join", { state: "leaving" });
  if (machine.state === "joining" && !machine.isReachable && onMachine.every(({ isUp, learns }) => isUp && learns)) {
    return write("is reachable", { isReachable: true });
  }
  const members = onMachine.filter(({ stays, votes, learns }) => stays || votes || learns).map(({ member }) => member);
  if (members.length < onMachine.length) {
    return write("has one member less", { members, deadline: now + kubeletsStopMs });
  }
  return machine.state === "leaving" && onMachine.length === 0 && isPastDeadline ? [{ action: "forget", machine }] : [];
}

function dueToVote(staying: readonly RosterEntry[]): RosterEntry[] {
  const usable = staying.filter(({ isUp, machine }) => isUp && machine.state === "ready");
  const learners = usable.filter(({ learns }) => learns);
  const voting = machinesOf(staying.filter(({ votes }) => votes));
  if (voting.size === 0) return learners.slice(0, 1);
  if (machinesOf(usable).size >= votingMachinesMin) return learners;
  // Promote only the successors of members that are being replaced.
  return learners.filter(({ machine }) => voting.has(machine) || machine.members.some(({ isRetired }) => isRetired));
}

/** Retires all but one voter per machine. The first machine starts with several, so losing it would lose the quorum. */
function retireSurplus(roster: MachineRoster, staying: readonly RosterEntry[]): MembershipStep[] {
  const healthyVoters = staying.filter(({ votes, isUp }) => votes && isUp);
  if (machinesOf(healthyVoters).size < votingMachinesMin) return [];
  const surplus = staying.filter((each) => {
    const retainedMember = healthyVoters.find(({ machine }) => machine === each.machine);
    return retainedMember !== undefined && retainedMember !== each;
  });
  if (surplus.length === 0) return [];
  const retired = withRetiredMembers(roster, surplus.map(({ member }) => member.number));
  return [{ action: "write", roster: retired, reason: "each machine keeps one voter" }];
}

function machinesOf(members: readonly RosterEntry[]): Set<RosterMachine> {
  return new Set(members.map(({ machine }) => machine));
}

/** Returns why the store would fail if this machine were removed, or null if it would not. */
export function removalBlocker(roster: MachineRoster, view: MembershipView, id: string): string | null {
  const rest = listMembers(roster, view).filter(({ stays, machine }) =>
    stays && machine.id !== id && machine.state === "ready"
  );
  const voters = rest.filter(({ votes }) => votes);
  if (voters.length === 0) return rest.some(({ isUp }) => isUp) ? null : "no other machine with the data responds";
  const downVoters = voters.filter(({ isUp }) => !isUp);
  if (downVoters.length * 2 < voters.length) return null;
  const names = [...machinesOf(downVoters)].map(({ name }) => name).join(", ");
  return `the store would have no quorum, because there is no response from ${names}`;
}

/** Returns the machines whose individual loss would leave a majority of voters up. */
export function removableMachines(roster: MachineRoster, view: MembershipView): RosterMachine[] {
  const working = listMembers(roster, view).filter(({ votes, isUp }) => votes && isUp);
  return roster.machines.filter((lost) =>
    lost.state === "ready" && working.filter(({ machine }) => machine !== lost).length * 2 > view.voters.size
  );
}
