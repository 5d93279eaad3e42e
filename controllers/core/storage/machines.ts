/** Locates local volumes and snapshots on machines. A machine is named after its Node, or "" for the first machine. */
import { hasCondition } from "../../../api/conditions.ts";
import type { Node, VolumeNodeAffinity } from "../../../api/gen/types.ts";
import { hollowNodeLabel } from "../../../api/simulated.ts";
import { diskLabel, otherMachineLabel } from "../../../api/volume_binding.ts";
import { utf8 } from "../../../base/bytes.ts";
import { crc32c } from "../../../base/crc32c.ts";

/** The CreateVolume parameter that selects the machine for an empty volume. A copy stays on its source's machine. */
export const machineParameter = diskLabel;

export interface LocalVolumeHandle {
  readonly name: string;
  readonly machine: string;
}

/** Formats a handle as `NAME@MACHINE`, or as `NAME` on the first machine. */
export function formatHandle({ name, machine }: LocalVolumeHandle): string {
  return machine === "" ? name : `${name}@${machine}`;
}

export function parseHandle(handle: string): LocalVolumeHandle {
  const at = handle.indexOf("@");
  return at < 0 ? { name: handle, machine: "" } : { name: handle.slice(0, at), machine: handle.slice(at + 1) };
}

/** @param places if there are any, a node must also have the labels of one of them to use the volume */
export function affinityToMachine(
  machine: string,
  places: readonly Readonly<Record<string, string>>[] = [],
): VolumeNodeAffinity {
  const requirement = machine === ""
    ? { key: otherMachineLabel, operator: "DoesNotExist" }
    : { key: diskLabel, operator: "In", values: [machine] };
  const nodeSelectorTerms = (places.length === 0 ? [{}] : places).map((labels) => ({
    matchExpressions: [
      requirement,
      ...Object.entries<string>(labels).map(([key, value]) => ({ key, operator: "In", values: [value] })),
    ],
  }));
  return { required: { nodeSelectorTerms } };
}

export function machineOf({ metadata }: Readonly<Node>): string {
  return metadata?.labels?.[otherMachineLabel] === undefined ? "" : metadata.name ?? "";
}

function servesVolumes(node: Readonly<Node>): boolean {
  return node.metadata?.labels?.[diskLabel] !== undefined && hasCondition(node, "Ready");
}

export function findVolumeServerNode(machine: string, nodes: readonly Readonly<Node>[]): Readonly<Node> | undefined {
  return nodes.find((node) => machineOf(node) === machine && servesVolumes(node));
}

export function isMachineGone(machine: string, nodes: readonly Readonly<Node>[]): boolean {
  return !nodes.some((node) => machineOf(node) === machine && node.metadata?.labels?.[hollowNodeLabel] !== "true");
}

/**
 * Chooses the machine for a new volume: that of the selected node, or else the first machine, or, if that is down, one
 * picked by hashing the claim's UID.
 * @param view.runsOnFirst this controller runs on the first machine, which must therefore be up
 */
export function chooseMachine(
  claimUid: string,
  selectedNode: string | undefined,
  { nodes, runsOnFirst }: { readonly nodes: readonly Readonly<Node>[]; readonly runsOnFirst: boolean },
): string {
  const selected = nodes.find(({ metadata }) => metadata?.name === selectedNode);
  if (selected !== undefined) return machineOf(selected);
  const machines = nodes.filter(servesVolumes).map(machineOf).sort();
  return runsOnFirst || machines.includes("") ? "" : machines[crc32c(utf8(claimUid)) % machines.length] ?? "";
}
