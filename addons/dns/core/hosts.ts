import { addressKey, addressKeyOfReverseName } from "./addresses.ts";
import { type Question, recordTypes, type ResourceRecord } from "./message.ts";
import { isInAnyZone, type Name, nameKey, parseName } from "./names.ts";
import { addressRecord, pointerRecord } from "./records.ts";

/** A hosts file, indexed by name and by address. */
export interface HostsTable {
  readonly addresses: ReadonlyMap<string, readonly string[]>;
  readonly names: ReadonlyMap<string, readonly Name[]>;
}

/** The names of the machine that a pod runs on: ours, and those that manifests for Docker Desktop and k3d use. */
export const hostMachineNames = ["host.sauropod.internal", "host.docker.internal", "host.k3d.internal"] as const;

/** Parses hosts file lines, skipping those without a valid address and names outside `zones`. */
export function readHostsTable(lines: readonly string[], zones: readonly Name[] = [[]]): HostsTable {
  const addresses = new Map<string, string[]>();
  const names = new Map<string, Name[]>();
  for (const line of lines) {
    const [address = "", ...hosts] = line.replace(/#.*/, "").trim().split(/\s+/);
    for (const host of hosts) {
      const name = parseName(host.toLowerCase());
      if (name === null || !isInAnyZone(name, zones) || addressRecord(name, address, 0) === null) continue;
      addresses.set(nameKey(name), [...addresses.get(nameKey(name)) ?? [], address]);
      names.set(addressKey(address), [...names.get(addressKey(address)) ?? [], name]);
    }
  }
  return { addresses, names };
}

export function answerFromHosts(
  { name, type }: Question,
  table: HostsTable,
  { ttlSeconds, reverse }: { readonly ttlSeconds: number; readonly reverse: boolean },
): readonly ResourceRecord[] | null {
  if (type === recordTypes.PTR) {
    const targets = reverse ? table.names.get(addressKeyOfReverseName(name) ?? "") : undefined;
    return targets?.map((target) => pointerRecord(name, target, ttlSeconds)) ?? null;
  }
  const addresses = table.addresses.get(nameKey(name));
  if (addresses === undefined) return null;
  return addresses.flatMap((each) => addressRecord(name, each, ttlSeconds) ?? []).filter((each) => each.type === type);
}
