import type { Platform } from "../../../platform/mod.ts";
import { layout } from "../../directory/mod.ts";
import { identify, killProcessOnly, recordProcess, runningProcess } from "../../system/mod.ts";
import { type ClusterSpec, isRootless, workerOf } from "../../model/mod.ts";

/** The relay listens on every address of a node, so it uses a port that pods are unlikely to need. */
const port = 15_001;
const restartDelayMs = 1_000;

/** Returns the relay address for pod egress when neither pasta nor slirp4netns runs. Undefined unless rootless. */
export function relayOf(spec: ClusterSpec): { address: string; port: number } | undefined {
  if (!isRootless(spec)) return undefined;
  return { address: workerOf(spec, 1).address, port };
}

/** Runs the egress relay, and restarts it for as long as this process lives. */
export async function superviseRelay(spec: ClusterSpec, dataDirectory: string, platform: Platform): Promise<void> {
  if (relayOf(spec) === undefined) return;
  const { createLauncher } = await import("../../../containers/mod.ts");
  const directory = `${dataDirectory}/${layout.relay}`;
  const launcher = createLauncher(platform, { directory: `${directory}/launcher`, processor: Deno.build.arch });
  const outletSocket = `../${layout.outlet.slice(layout.outlet.lastIndexOf("/") + 1)}`;
  const pidFile = `${dataDirectory}/${layout.relayPid}`;
  // The previous supervisor's relay still holds the port. Its connections are separate processes and survive.
  const oldProcess = await runningProcess(pidFile);
  if (oldProcess !== null) await killProcessOnly(oldProcess, restartDelayMs);
  for (;;) {
    try {
      const { pid, ended } = await launcher.startRelay({
        directory,
        port,
        outlet: outletSocket,
        marks: { SAUROPOD_CONTAINER_OF: dataDirectory },
      });
      await recordProcess(pidFile, identify(pid));
      await ended;
    } catch (error) {
      platform.log.error("cannot start the egress relay, so pods cannot reach other networks", {
        error: String(error),
      });
    }
    await platform.timers.sleep(restartDelayMs);
  }
}
