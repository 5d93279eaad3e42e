import { usageError } from "../cluster/system/mod.ts";
import { createLiveControl } from "../cluster/operations/control/mod.ts";
import {
  faultToleranceText,
  type MachineRow,
  machineRows,
  readMachinesOverview,
  removeMachine,
} from "../cluster/operations/machines/mod.ts";
import { type ClusterSpec, ownMachine } from "../cluster/model/mod.ts";
import { ok, printNote, table } from "./output.ts";

export async function readMachines({ name }: ClusterSpec): Promise<MachineRow[]> {
  return machineRows(await readMachinesOverview(createLiveControl(name)));
}

export function machinesText(machines: readonly MachineRow[]): string {
  const rows = machines.map(({ name, state, apiServer, members, version }) => {
    return [name, state, apiServer, members.map(({ name, role }) => `${name} (${role})`).join(", "), version];
  });
  return `${table(["MACHINE", "STATE", "API", "STORE", "VERSION"], rows)}\n${faultToleranceText(machines)}`;
}

export async function machineRemove(spec: ClusterSpec, name: string, waitMs: number): Promise<void> {
  if (ownMachine(spec)?.name === name) {
    throw usageError(`${name} is this machine`, {
      hint: `deno task cluster leave --name ${spec.name} takes it out of the cluster`,
    });
  }
  await removeMachine(createLiveControl(spec.name), name, waitMs);
  ok(`removed ${name}, its store members and its Nodes`);
  printNote(
    "its disk still holds the cluster's keys, and the only copy of its local volumes; " +
      "down --name CLUSTER there deletes both",
  );
  printNote(faultToleranceText(await readMachines(spec)));
}
