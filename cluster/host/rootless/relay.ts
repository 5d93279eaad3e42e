import type { Platform } from "../../../platform/mod.ts";
import { clusterPaths } from "../../directory/mod.ts";
import { identifyProcess, killProcessOnly, readRunningProcess, recordProcess } from "../../system/mod.ts";
import { type ClusterSpec, isRootless, workerOf } from "../../model/mod.ts";

/** The relay listens on every address of a node, so it uses a port that pods are unlikely to need. */
const port = 15_001;
const restartDelayMs = 1_000;

/** Returns the relay address for pod egress when neither pasta nor slirp4netns runs. Undefined unless rootless. */
export function egressRelayAddress(spec: ClusterSpec): { address: string; port: number } | undefined {
  if (!isRootless(spec)) return undefined;
  return { address: workerOf(spec, 1).address, port };
}

/** Runs the egress relay, and restarts it for as long as this process lives. */
export async function superviseEgressRelay(
  spec: ClusterSpec,
  dataDirectory: string,
  platform: Platform,
): Promise<void> {
  if (egressRelayAddress(spec) === undefined) return;
  const { createLauncher } = await import("../../../containers/mod.ts");
  const directory = `${dataDirectory}/${clusterPaths.relay}`;
  const launcher = createLauncher(platform, { directory: `${directory}/launcher`, processor: Deno.build.arch });
  const outletSocket = `../${clusterPaths.outlet.slice(clusterPaths.outlet.lastIndexOf("/") + 1)}`;
  const pidFile = `${dataDirectory}/${clusterPaths.relayPid}`;
  // The previous supervisor's relay still holds the port. Its connections are separate processes and survive.
  const oldProcess = await readRunningProcess(pidFile);
  if (oldProcess !== null) await killProcessOnly(oldProcess, restartDelayMs);
  for (;;) {
    try {
      const { pid, ended } = await launcher.startRelay({
        directory,
        port,
        outlet: outletSocket,
        marks: { SAUROPOD_CONTAINER_OF: dataDirectory },
      });
      await recordProcess(pidFile, identifyProcess(pid));
      await ended;
    } catch (error) {
      platform.log.error("cannot start the egress relay, so pods cannot reach other networks", {
        error: String(error),
      });
    }
    await platform.timers.sleep(restartDelayMs);
  }
}
