/** An experiment's requests to the servers of crash-test volumes, through the files in their directories. */
import { poll } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import {
  exists,
  isAlive,
  notReadyError,
  parseObjectOrEmpty,
  readTextIfPresent,
  signalProcess,
  writeTransientFile,
} from "../../system/mod.ts";
import type { VolumeLoss, VolumePowerControl } from "../faults/mod.ts";
import { listServedVolumes, type ServedVolume, serverFiles } from "./records.ts";

/** The signal on which a server writes every file back. */
export const writeBackSignal = "SIGURG";
const writeBackMs = 60_000;

export function createVolumePowerControl(
  clusterDirectory: string,
  platform: Pick<Platform, "disk" | "clock" | "timers">,
): VolumePowerControl {
  const { disk } = platform;

  /** @returns the volume's name if an earlier release serves it */
  async function writeBack({ name, directory, server }: ServedVolume): Promise<string[]> {
    // The server of a strict volume writes nothing back, and nor does one of an earlier release.
    const { writesBack } = parseObjectOrEmpty(await readTextIfPresent(`${directory}/${serverFiles.process}`, disk));
    if (writesBack !== true) return writesBack === undefined ? [name] : [];
    const request = `${directory}/${serverFiles.writeBackRequest}`;
    await writeTransientFile(request, "");
    signalProcess(server.pid, writeBackSignal);
    const isDone = await poll(
      platform,
      { timeoutMs: writeBackMs, intervalMs: 10 },
      () => !exists(request) || !isAlive(server),
    );
    if (!isDone) throw notReadyError(`The server of the volume ${name} does not respond`);
    return [];
  }

  async function lossOf({ name, directory, podUids }: ServedVolume): Promise<VolumeLoss> {
    const { files } = parseObjectOrEmpty(await readTextIfPresent(`${directory}/${serverFiles.losses}`, disk));
    return { name, podUids, files: Array.isArray(files) ? files : [] };
  }

  return {
    async writeBack() {
      return (await Promise.all((await listServedVolumes(clusterDirectory, disk)).map(writeBack))).flat();
    },
    async prepareLoss(seedsByNode) {
      const volumes = (await listServedVolumes(clusterDirectory, disk)).filter(({ node }) => seedsByNode.has(node));
      for (const { directory, node } of volumes) {
        await disk.remove(`${directory}/${serverFiles.losses}`);
        await writeTransientFile(`${directory}/${serverFiles.seed}`, `${seedsByNode.get(node)}`);
      }
      return () => Promise.all(volumes.map(lossOf));
    },
  };
}
