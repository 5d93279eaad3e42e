/** Finds the crash-test volumes that this machine's nodes have mounted, by the files in their kubelets' directories. */
import { diskPaths } from "../../../kubelet/records/mod.ts";
import type { Disk, ProcessId } from "../../../platform/mod.ts";
import { listDirectory, readRunningProcess } from "../../system/mod.ts";

/** The files of a volume's server, in the directory that the kubelet keeps for the volume. */
export const serverFiles = {
  /** The server writes this once it has mounted the volume, and removes it once it has carried out a loss of power. */
  process: "server.json",
  log: "server.log",
  scratch: "undo-log",
  /** The server removes this once it has written every file back. */
  writeBackRequest: "write-back",
  /** The seed of the next loss of power. Without it, the server draws one. */
  seed: "seed",
  /** The files that lost data in the last loss of power. */
  losses: "losses.json",
} as const;

export interface ServedVolume {
  /** The name of the PersistentVolume. */
  readonly name: string;
  readonly node: string;
  readonly podUids: readonly string[];
  /** The directory that the kubelet keeps for the volume. */
  readonly directory: string;
  readonly server: ProcessId;
}

export async function listServedVolumes(clusterDirectory: string, disk: Disk): Promise<ServedVolume[]> {
  const found: ServedVolume[] = [];
  for (const component of await listDirectory(`${clusterDirectory}/data`, disk) ?? []) {
    const node = /^kubelet-(.+)$/.exec(component)?.[1];
    if (node === undefined) continue;
    const disks = `${clusterDirectory}/data/${component}/${diskPaths.disks}`;
    for (const name of await listDirectory(disks, disk) ?? []) {
      const directory = `${disks}/${name}`;
      const server = await readRunningProcess(`${directory}/${serverFiles.process}`);
      if (server !== null) found.push({ name, node, directory, server, podUids: await podsUsing(directory, disk) });
    }
  }
  return found;
}

export async function podsUsing(directory: string, disk: Disk): Promise<string[]> {
  return (await listDirectory(`${directory}/${diskPaths.pods}`, disk) ?? []).toSorted();
}
