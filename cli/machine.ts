import { usageError } from "../cluster/errors.ts";
import { liveControl } from "../cluster/lifecycle/lifecycle.ts";
import { type MachineRow, machineRows, readOverview, survivalSentence } from "../cluster/machines/overview.ts";
import { removeMachine } from "../cluster/machines/removal.ts";
import { ownMachine } from "../cluster/model/roster.ts";
import type { ClusterSpec } from "../cluster/model/spec.ts";
import { note, ok, table } from "./output.ts";

export async function readMachines({ name }: ClusterSpec): Promise<MachineRow[]> {
  return machineRows(await readOverview(liveControl(name)));
}

export function machinesText(machines: readonly MachineRow[]): string {
  const rows = machines.map(({ name, state, apiServer, members, version }) => {
    return [name, state, apiServer, members.map(({ name, role }) => `${name} (${role})`).join(", "), version];
  });
  return `${table(["MACHINE", "STATE", "API", "STORE", "VERSION"], rows)}\n${survivalSentence(machines)}`;
}

/** `cluster machine remove` */
export async function machineRemove(spec: ClusterSpec, name: string, waitMs: number): Promise<void> {
  if (ownMachine(spec)?.name === name) {
    throw usageError(`${name} is this machine`, { hint: "deno task cluster leave takes it out of the cluster" });
  }
  await removeMachine(liveControl(spec.name), name, waitMs);
  ok(`removed ${name}, its store members and its Nodes`);
  note("its disk still holds the cluster's keys, and the only copy of its local volumes; down there deletes both");
  note(survivalSentence(await readMachines(spec)));
}
