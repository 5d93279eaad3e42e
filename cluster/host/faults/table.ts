import { asRecord } from "../../../api/json_value.ts";
import { type DiskCondition, type LinkRule, rulesMax } from "../../../platform/faults/mod.ts";

/** The injected faults. The supervisor owns the table, and each component holds the newest version it received. */
export interface FaultTable {
  /** Incremented on each change. */
  readonly version: number;
  readonly links: readonly (LinkRule & Owned)[];
  readonly disks: readonly (DiskCondition & Owned & { readonly component: string })[];
}

/** The fault's owner, used to scope healing: `user` for the command line, or the name of an experiment's run. */
interface Owned {
  readonly owner: string;
}

export type LinkFault = FaultTable["links"][number];
export type DiskFault = FaultTable["disks"][number];

export type FaultChange =
  | { readonly kind: "add"; readonly links: readonly LinkFault[]; readonly disks: readonly DiskFault[] }
  /** Removes the faults of `owner`, or all faults if it is null. */
  | { readonly kind: "heal"; readonly owner: string | null };

export const noFaults: FaultTable = { version: 0, links: [], disks: [] };

/** Applies a change to the table. A new fault replaces an earlier one on the same link direction or disk. */
export function applyFaultChange(table: FaultTable, change: FaultChange): FaultTable {
  const version = table.version + 1;
  if (change.kind === "heal") {
    const isRetained = (each: Owned) => change.owner !== null && each.owner !== change.owner;
    return { version, links: table.links.filter(isRetained), disks: table.disks.filter(isRetained) };
  }
  const links = new Map([...table.links, ...change.links].map((each) => [`${each.from}\n${each.to}`, each]));
  const disks = new Map([...table.disks, ...change.disks].map((each) => [each.component, each]));
  return { version, links: [...links.values()], disks: [...disks.values()] };
}

export function isEmpty(table: FaultTable): boolean {
  return table.links.length === 0 && table.disks.length === 0;
}

export function asFaultTable(value: unknown): FaultTable | null {
  const { version, links, disks } = asRecord(value);
  if (typeof version !== "number" || !isListOf(links, isLinkFault) || !isListOf(disks, isDiskFault)) return null;
  return { version, links, disks };
}

export function asFaultChange(value: unknown): FaultChange | null {
  const { kind, owner, links, disks } = asRecord(value);
  if (kind === "heal" && (owner === null || typeof owner === "string")) return { kind, owner };
  if (kind === "add" && isListOf(links, isLinkFault) && isListOf(disks, isDiskFault)) return { kind, links, disks };
  return null;
}

function isListOf<T>(value: unknown, is: (each: unknown) => each is T): value is T[] {
  return Array.isArray(value) && value.length <= rulesMax && value.every(is);
}

function isLinkFault(value: unknown): value is LinkFault {
  const { from, to, owner, cut, delayMs, jitterMs, lossRate } = asRecord(value);
  return [from, to, owner].every((each) => typeof each === "string") && typeof cut === "boolean" &&
    [delayMs, jitterMs, lossRate].every((each) => typeof each === "number" && Number.isFinite(each) && each >= 0);
}

function isDiskFault(value: unknown): value is DiskFault {
  const { component, owner, full } = asRecord(value);
  return typeof component === "string" && typeof owner === "string" && typeof full === "boolean";
}
