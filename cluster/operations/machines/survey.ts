import type { Platform } from "../../../platform/mod.ts";
import { connectStore, type RemoteStoreConfig, type StoreStatus } from "../../../store/mod.ts";
import { type MachineRoster, portsOf, type RosterMachine, storeMembershipEntry } from "../../model/mod.ts";

const responseMs = 2_000;

/** Returns the status of each member in the roster, by name. Members that do not respond are left out. */
export async function queryMembers(
  { machines }: MachineRoster,
  access: RemoteStoreConfig,
  platform: Platform,
): Promise<Map<string, StoreStatus>> {
  const statuses = new Map<string, StoreStatus>();
  const members = machines.flatMap((machine) => machine.members.map((member) => storeMembershipEntry(machine, member)));
  await Promise.all(members.map(async ({ id, clientAddress }) => {
    const config = { ...access, endpoints: [clientAddress], only: true, requestTimeoutMs: responseMs };
    const member = connectStore(config, platform);
    const status = await member.status().catch(() => null).finally(() => member.close());
    if (status?.memberId === id) statuses.set(id, status);
  }));
  return statuses;
}

/** Returns the members that respond and know a leader. */
export function healthyMembers(statuses: ReadonlyMap<string, StoreStatus>): Set<string> {
  return new Set([...statuses].filter(([, { leaderId }]) => leaderId !== "").map(([id]) => id));
}

export async function findUnreachablePorts(machine: RosterMachine, { network, timers }: Platform): Promise<number[]> {
  const expiry = new AbortController();
  const timer = timers.schedule(responseMs, () => expiry.abort());
  const closed = await Promise.all(
    portsOf(machine).map(async (port) => {
      const dialing = network.streams.dial(`tcp:${machine.address}:${port}`, { signal: expiry.signal });
      const connection = await dialing.catch(() => null);
      connection?.close();
      return connection === null ? [port] : [];
    }),
  );
  timer.cancel();
  return closed.flat();
}
