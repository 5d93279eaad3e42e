/** Starts and ends the servers of crash-test volumes. Like a container, a server outlives its kubelet. */
import { crashTestNeedText } from "../../../api/volume_binding.ts";
import { errorMessage } from "../../../base/errors.ts";
import type { CrashTestServers } from "../../../kubelet/mod.ts";
import { poll } from "../../../platform/async/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { denoRunCommand, EntryFileResolver, ownProgram } from "../../directory/mod.ts";
import {
  exists,
  identifyProcess,
  killProcessOnly,
  readRunningProcess,
  readTextIfPresent,
  signalProcess,
  spawnDetached,
  waitForExit,
} from "../../system/mod.ts";
import { listServedVolumes, serverFiles } from "./records.ts";

const startMs = 60_000;
const exitMs = 5_000;
/** The time in which a server must have taken back the unsynced writes. */
const rollbackMs = 60_000;

/** The signal on which a server takes back what was not synced. It keeps every write if it ends in any other way. */
export const powerLossSignal = "SIGPWR";

export function createCrashTestServers(
  { clusterDirectory, node }: { readonly clusterDirectory: string; readonly node: string },
  platform: Pick<Platform, "disk" | "clock" | "timers">,
): CrashTestServers {
  const { disk } = platform;
  const serverOf = (directory: string) => readRunningProcess(`${directory}/${serverFiles.process}`);
  return {
    isServing: async (directory) => await serverOf(directory) !== null,
    async start({ name, directory, backingDirectory, isStrict }) {
      await requireFuse();
      // The volume was detached by force from a node that still runs. Its pods there get I/O errors, as on a cloud.
      for (const other of await listServedVolumes(clusterDirectory, disk)) {
        if (other.name === name) await killProcessOnly(other.server, exitMs);
      }
      const log = `${directory}/${serverFiles.log}`;
      await disk.remove(log);
      using entries = new EntryFileResolver(ownProgram);
      const flags = ["--v8-flags=--max-semi-space-size=2"];
      const args = [node, directory, backingDirectory, ...isStrict ? ["strict"] : []];
      const command = denoRunCommand(ownProgram, flags, entries.of("volume_server"), ...args);
      // With the containers' mark, `stop` ends the server only after the containers have had their grace period.
      const child = spawnDetached(command, log, { env: { SAUROPOD_CONTAINER_OF: clusterDirectory } });
      child.unref();
      const outcome = await poll(
        platform,
        { timeoutMs: startMs, intervalMs: 10 },
        async () => await serverOf(directory) !== null ? "started" : identifyProcess(child.pid) === null && "ended",
      );
      if (outcome === "started") return;
      if (outcome !== "ended") child.kill("SIGKILL");
      const reason = (await readTextIfPresent(log, disk))?.trim().split("\n").at(-1);
      throw new Error(reason || "the volume's server did not start");
    },
    async stop(directory) {
      const server = await serverOf(directory);
      if (server !== null) await killProcessOnly(server, exitMs);
    },
  };
}

async function requireFuse(): Promise<void> {
  const problem = await findFuseProblem();
  if (problem !== null) throw new Error(`${crashTestNeedText}FUSE: ${problem.says}; ${problem.way}`);
}

/** Returns why this user cannot serve crash-test volumes, with the remedy, or null if they can. */
export async function findFuseProblem(): Promise<{ readonly says: string; readonly way: string } | null> {
  try {
    (await Deno.open("/dev/fuse", { read: true, write: true })).close();
    return null;
  } catch (error) {
    if (error instanceof Deno.errors.PermissionDenied) {
      const way = "root can run chmod 666 /dev/fuse, which is its mode in most distributions";
      return { says: "this user may not open /dev/fuse", way };
    }
    const says = error instanceof Deno.errors.NotFound ? "this machine has no /dev/fuse" : errorMessage(error);
    return { says, way: "root can run modprobe fuse, and a container needs --device /dev/fuse" };
  }
}

/** Makes a node's crash-test volumes forget what was not synced. Its containers must have ended. @throws if one did not */
export async function dropUnsyncedWrites(
  { clusterDirectory, node }: { readonly clusterDirectory: string; readonly node: string },
  { disk }: Pick<Platform, "disk">,
): Promise<void> {
  const volumes = (await listServedVolumes(clusterDirectory, disk)).filter((each) => each.node === node);
  for (const { server } of volumes) signalProcess(server.pid, powerLossSignal);
  await waitForExit(volumes.map(({ server }) => server), rollbackMs);
  for (const { name, directory, server } of volumes) {
    if (!exists(`${directory}/${serverFiles.process}`)) continue;
    await killProcessOnly(server, exitMs);
    throw new Error(
      `The volume ${name} may have kept writes that were not synced: see ${directory}/${serverFiles.log}`,
    );
  }
}
