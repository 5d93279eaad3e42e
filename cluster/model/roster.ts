/**
 * The roster: the machines that have control planes. It lives in the API, and every machine keeps a copy in its spec
 * (ADR 55). A cluster has none until it is opened to control planes on other machines.
 */

/** Incremented when earlier versions would misread a change to the roster's shape. */
export const rosterFormat = 1;

/** Each of a machine's members uses a pair of ports, starting from this one. */
export const firstMemberPort = 2390;

export interface RosterMember {
  /** The number in the member's name, such as `store-3`. It is never reused. */
  readonly number: number;
  /** The peer port. Clients connect to the next port. */
  readonly port: number;
  /** Marks a member that is to be removed from the store and then from the roster. */
  readonly isRetired?: true;
}

export interface RosterMachine {
  /** Random, since a later machine may have the same name and address. */
  readonly id: string;
  readonly name: string;
  readonly address: string;
  readonly apiPort: number;
  /** The numbers in the names of its apiservers, schedulers and controller managers. */
  readonly controlPlanes: readonly number[];
  readonly members: readonly RosterMember[];
  /** Only a `ready` machine votes and receives requests from other machines. */
  readonly state: "joining" | "ready" | "leaving";
  /** The time, in epoch milliseconds, at which a join is abandoned or a departed machine is dropped from the roster. */
  readonly deadline?: number;
  /** Set once another machine has connected to all ports of this joining machine. */
  readonly isReachable?: true;
  /** Marks the machine that created the cluster. Its Nodes lack the machine address annotation. */
  readonly isFirst?: true;
  readonly version: string;
  /** The generation of `encryptionKeys` that its apiservers use. Defaults to 0. */
  readonly keyGeneration?: number;
}

/** An address change that this machine knows about, but that the published roster does not yet reflect. */
export interface AddressChange {
  /** The machine's ID in the roster. */
  readonly id: string;
  readonly from: string;
  readonly to: string;
}

export interface MachineRoster {
  readonly format: number;
  /** When the roster was created or the store recovered, in ms since 1970. A later epoch replaces all earlier ones. */
  readonly epoch: number;
  /** Counts the changes within an epoch. */
  readonly serial: number;
  readonly nextMember: number;
  readonly machines: readonly RosterMachine[];
}

/** The fields of a spec that place a machine in the roster. */
export interface RosterFields {
  readonly roster?: MachineRoster;
  /** This machine's entry in the roster; absent on a worker. */
  readonly machineId?: string;
  readonly addressChanges?: readonly AddressChange[];
  /** Set if this machine was removed or replaced, or the cluster was recovered without it. No components run here. */
  readonly isRemoved?: true;
}

export function ownMachine({ roster, machineId }: RosterFields): RosterMachine | undefined {
  return roster?.machines.find(({ id }) => id === machineId);
}

export function otherMachines({ roster, machineId }: RosterFields): RosterMachine[] {
  return roster?.machines.filter(({ id }) => id !== machineId) ?? [];
}

/** Returns the machine's API address, such as `192.168.1.5:6443`. */
export function apiAddressOf({ address, apiPort }: RosterMachine): string {
  return `${address}:${apiPort}`;
}

export function storeMembershipEntry({ address }: RosterMachine, { number, port }: RosterMember) {
  return { id: `store-${number}`, peerAddress: `tcp:${address}:${port}`, clientAddress: `tcp:${address}:${port + 1}` };
}

/** The ports that other machines connect to. */
export function portsOf({ apiPort, members }: RosterMachine): number[] {
  return [apiPort, ...members.flatMap(({ port, isRetired }) => isRetired ? [] : [port, port + 1])];
}

export function isNewer(roster: MachineRoster, than: MachineRoster | undefined): boolean {
  return than === undefined || (roster.epoch - than.epoch || roster.serial - than.serial) > 0;
}

export function withMachine(roster: MachineRoster, id: string, fields: Partial<RosterMachine>): MachineRoster {
  return { ...roster, machines: roster.machines.map((each) => each.id === id ? { ...each, ...fields } : each) };
}

/** Applies the pending address changes to a published roster, and returns those that are still pending. */
export function withAddressChanges(
  roster: MachineRoster,
  { addressChanges, machineId = "" }: RosterFields,
): RosterFields {
  if (addressChanges === undefined) return { roster };
  // Keep this machine's own change until it has been completely published.
  const pending = addressChanges.filter(({ id, from }) =>
    id === machineId || roster.machines.some((each) => each.id === id && each.address === from)
  );
  const moved = pending.reduce((each, { id, to }) => withMachine(each, id, { address: to }), roster);
  return { roster: moved, addressChanges: pending };
}

export function withRetiredMembers(roster: MachineRoster, numbers: readonly number[]): MachineRoster {
  const retire = (each: RosterMember): RosterMember =>
    numbers.includes(each.number) ? { ...each, isRetired: true } : each;
  return { ...roster, machines: roster.machines.map((each) => ({ ...each, members: each.members.map(retire) })) };
}

/** Returns the roster after recovery on one machine. The others stay listed until their Nodes are deleted. */
export function recoveredRoster(roster: MachineRoster, survivor: string, now: number): MachineRoster {
  const machines = roster.machines.map((machine): RosterMachine =>
    machine.id === survivor
      ? { ...machine, state: "ready", members: machine.members.map(({ number, port }) => ({ number, port })) }
      : { ...machine, state: "leaving", members: [], deadline: 0 }
  );
  return { ...roster, epoch: Math.max(roster.epoch + 1, now), serial: 0, machines };
}
