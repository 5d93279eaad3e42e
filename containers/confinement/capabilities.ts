import { capabilityNames } from "../syscalls/constants.ts";

/** What containerd and Docker leave root in a container that asks for nothing. */
export const defaultCapabilities: readonly string[] = [
  "AUDIT_WRITE",
  "CHOWN",
  "DAC_OVERRIDE",
  "FOWNER",
  "FSETID",
  "KILL",
  "MKNOD",
  "NET_BIND_SERVICE",
  "NET_RAW",
  "SETFCAP",
  "SETGID",
  "SETPCAP",
  "SETUID",
  "SYS_CHROOT",
];

export interface CapabilityRequest {
  readonly privileged: boolean;
  readonly add: readonly string[];
  readonly drop: readonly string[];
}

/**
 * The capabilities of a container, in the kernel's order. `ALL` goes first on either side, so that `drop: [ALL]` with an
 * `add` leaves what is added, and `add: [ALL]` with a `drop` all but that.
 * @param held those that can be given at all: a machine may have fewer than its kernel knows
 * @throws {RangeError} for a name that the kernel does not know
 */
export function containerCapabilities({ privileged, add, drop }: CapabilityRequest, held: readonly string[]): string[] {
  if (privileged) return [...held];
  const [added, dropped] = [add.map(checkedName), drop.map(checkedName)];
  const kept = new Set(dropped.includes("ALL") ? [] : added.includes("ALL") ? capabilityNames : defaultCapabilities);
  for (const name of added) kept.add(name);
  for (const name of dropped) kept.delete(name);
  return capabilityNames.filter((name) => kept.has(name) && held.includes(name));
}

function checkedName(name: string): string {
  const known = name.toUpperCase().replace(/^CAP_/, "");
  if (known === "ALL" || capabilityNames.includes(known)) return known;
  throw new RangeError(`There is no capability ${JSON.stringify(name)}: names are like NET_ADMIN, or ALL`);
}

/** Those of a process that may be passed on, by the text of its /proc/PID/status. */
export function heldCapabilities(status: string): string[] {
  const bits = BigInt(`0x${/^CapBnd:\s*([0-9a-f]+)$/m.exec(status)?.[1] ?? "0"}`);
  return capabilityNames.filter((_, number) => (bits >> BigInt(number) & 1n) === 1n);
}
