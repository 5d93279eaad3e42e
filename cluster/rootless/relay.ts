import type { Platform } from "../../platform/mod.ts";
import { layout, writeTextAtomic } from "../home.ts";
import { nodeAddress } from "../model/addresses.ts";
import { identify, killAlone, runningProcess } from "../host/processes.ts";
import { type ClusterSpec, isRootless } from "../model/spec.ts";

/** Few programs listen up there, at every address of a node. */
const port = 15_001;
const againMs = 1_000;

/** Where pods' TCP connections to other networks are led while neither pasta nor slirp4netns runs; undefined: not rootless. */
export function relayOf(spec: ClusterSpec): { address: string; port: number } | undefined {
  if (!isRootless(spec)) return undefined;
  return { address: nodeAddress(spec, 0), port };
}

/** Has somebody take them there, for as long as this process lives. */
export async function superviseRelay(spec: ClusterSpec, dataDirectory: string, platform: Platform): Promise<void> {
  if (relayOf(spec) === undefined) return;
  const { createLauncher } = await import("../../containers/mod.ts");
  const directory = `${dataDirectory}/${layout.relay}`;
  const launcher = createLauncher(platform, { directory: `${directory}/launcher`, processor: Deno.build.arch });
  const outlet = `../${layout.outlet.slice(layout.outlet.lastIndexOf("/") + 1)}`;
  const pidFile = `${dataDirectory}/${layout.relayPid}`;
  // That of the supervisor before this one holds the port. Its connections have processes of their own, and go on.
  const former = await runningProcess(pidFile);
  if (former !== null) await killAlone(former, againMs);
  for (;;) {
    try {
      const { pid, ended } = await launcher.startRelay({
        directory,
        port,
        outlet,
        marks: { SAUROPOD_CONTAINER_OF: dataDirectory },
      });
      await writeTextAtomic(pidFile, JSON.stringify(identify(pid)) + "\n");
      await ended;
    } catch (error) {
      platform.log.error("pods reach nothing outside", { error: String(error) });
    }
    await platform.timers.sleep(againMs);
  }
}
