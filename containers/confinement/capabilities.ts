import { capabilityNames } from "../syscalls/constants.ts";

/** The default capabilities of containerd and Docker. */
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
 * Returns a container's capabilities in the kernel's order. `ALL` is applied before single names, so `drop: [ALL]` with
 * an `add` leaves only what is added, and `add: [ALL]` with a `drop` leaves everything else.
 * @param held the capabilities that can be granted; the host's bounding set may lack some that its kernel knows
 * @throws {RangeError} for an unknown name
 */
export function containerCapabilities({ privileged, add, drop }: CapabilityRequest, held: readonly string[]): string[] {
  if (privileged) return [...held];
  const added = add.map(checkedName);
  const dropped = drop.map(checkedName);
  const granted = new Set(dropped.includes("ALL") ? [] : added.includes("ALL") ? capabilityNames : defaultCapabilities);
  for (const name of added) granted.add(name);
  for (const name of dropped) granted.delete(name);
  return capabilityNames.filter((name) => granted.has(name) && held.includes(name));
}

function checkedName(name: string): string {
  const known = name.toUpperCase().replace(/^CAP_/, "");
  if (known === "ALL" || capabilityNames.includes(known)) return known;
  throw new RangeError(`There is no capability ${JSON.stringify(name)}: names are like NET_ADMIN, or ALL`);
}

export function boundingCapabilities(status: string): string[] {
  const bits = BigInt(`0x${/^CapBnd:\s*([0-9a-f]+)$/m.exec(status)?.[1] ?? "0"}`);
  return capabilityNames.filter((_, number) => (bits >> BigInt(number) & 1n) === 1n);
}
