/**
 * The roster: the machines that have control planes. It lives in the API, and every machine keeps a copy in its spec
 * (ADR 55). A cluster has none until it is opened to control planes on other machines.
 */

/** Raised when a change to the roster's shape would be misread by earlier versions. */
export const rosterFormat = 1;

/** A machine's members listen at pairs of ports from here on. */
export const firstMemberPort = 2390;

export interface RosterMember {
  /** The number in the member's name, such as `store-3`. It is never reused. */
  readonly number: number;
  /** For other members. Clients connect to the next port. */
  readonly port: number;
  /** It is to be removed from the store, and then from the roster. */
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
  /** Only a machine that is `ready` votes and gets the requests of others. */
  readonly state: "joining" | "ready" | "leaving";
  /** In ms since 1970: when a join is given up, or when a machine that has left the store is forgotten. */
  readonly deadline?: number;
  /** Whether another machine has connected to all ports of this joining one. */
  readonly isReachable?: true;
  /** The cluster was created on it. Its Nodes have no annotation with their machine's address. */
  readonly isFirst?: true;
  readonly version: string;
  /** The generation of the settings' `encryptionKeys` that its apiservers use; absent: 0. */
  readonly keyGeneration?: number;
}

/** A machine's new address, which this machine was told before the cluster has published it. */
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
  /** The cluster has removed this machine, or was recovered without it. Nothing runs here any more. */
  readonly isRemoved?: true;
}

export function ownMachine({ roster, machineId }: RosterFields): RosterMachine | undefined {
  return roster?.machines.find(({ id }) => id === machineId);
}

export function otherMachines({ roster, machineId }: RosterFields): RosterMachine[] {
  return roster?.machines.filter(({ id }) => id !== machineId) ?? [];
}

/** `192.168.1.5:6443` */
export function serverOf({ address, apiPort }: RosterMachine): string {
  return `${address}:${apiPort}`;
}

/** A member as the store's membership records it. */
export function publishedMember({ address }: RosterMachine, { number, port }: RosterMember) {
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

/** A published roster with the changes of address that it does not have yet, and those changes. */
export function withAddressChanges(
  roster: MachineRoster,
  { addressChanges, machineId = "" }: RosterFields,
): RosterFields {
  if (addressChanges === undefined) return { roster };
  // This machine's own change stays until it has published all of it.
  const pending = addressChanges.filter(({ id, from }) =>
    id === machineId || roster.machines.some((each) => each.id === id && each.address === from)
  );
  const moved = pending.reduce((each, { id, to }) => withMachine(each, id, { address: to }), roster);
  return { roster: moved, addressChanges: pending };
}

export function withRetired(roster: MachineRoster, numbers: readonly number[]): MachineRoster {
  const retire = (each: RosterMember): RosterMember =>
    numbers.includes(each.number) ? { ...each, isRetired: true } : each;
  return { ...roster, machines: roster.machines.map((each) => ({ ...each, members: each.members.map(retire) })) };
}

/** The roster of a store that was rebuilt on one machine. The others stay listed until their Nodes are deleted. */
export function recoveredRoster(roster: MachineRoster, survivor: string, now: number): MachineRoster {
  const machines = roster.machines.map((machine): RosterMachine =>
    machine.id === survivor
      ? { ...machine, state: "ready", members: machine.members.map(({ number, port }) => ({ number, port })) }
      : { ...machine, state: "leaving", members: [], deadline: 0 }
  );
  return { ...roster, epoch: Math.max(roster.epoch + 1, now), serial: 0, machines };
}
