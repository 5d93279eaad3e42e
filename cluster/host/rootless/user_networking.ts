import { clusterPaths, dataDirectory } from "../../directory/mod.ts";
import { wrapInSystemdScope } from "../runtime/mod.ts";
import { findOnPath, identifyProcess, recordProcess, spawnDetached } from "../../system/mod.ts";
import { wrapInRestartLoop } from "./respawn.ts";

/** The user-mode network stacks for egress. Neither accepts connections, nor lets pods reach the host's loopback. */
const programs: Readonly<Record<string, (pid: number) => string[]>> = {
  pasta: (pid) => {
    const noPorts = ["-t", "-u", "-T", "-U"].flatMap((direction) => [direction, "none"]);
    return ["--foreground", "--config-net", "--no-map-gw", ...noPorts, `${pid}`];
  },
  slirp4netns: (pid) => [
    ...["--configure", "--mtu=65520", "--disable-host-loopback"],
    ...[`--userns-path=/proc/${pid}/ns/user`, `${pid}`, "tap0"],
  ],
};

/**
 * Starts the first stack that is installed and works, for the namespaces of process `pid`. Debian 12's AppArmor
 * profile keeps pasta from joining them, hence the fallback. The stack outlives the caller, and is restarted when it
 * exits.
 * @param env marks the stack as the cluster's
 */
export async function startUserNetworking(name: string, pid: number, env: Record<string, string>): Promise<void> {
  const [first, ...others] = (await findPrograms()).map((program) => ({
    program,
    args: programs[program]?.(pid) ?? [],
  }));
  if (first === undefined) return;
  const child = spawnDetached(
    await wrapInSystemdScope(name, "network", wrapInRestartLoop(first, ...others)),
    logOf(name),
    { env },
  );
  child.unref();
  await recordProcess(`${dataDirectory(name)}/${clusterPaths.userNetworkingPid}`, identifyProcess(child.pid));
}

/** Describes what limits egress and the fix, or returns null. @param pid a process in the cluster's network */
export async function findEgressProblem(name: string, pid: number): Promise<string | null> {
  const { hasDefaultRoute } = await import("../../../containers/mod.ts");
  if (await hasDefaultRoute({ readFile: (path) => Deno.readFile(path) }, pid).catch(() => false)) return null;
  const found = await findPrograms();
  const failed = found.length === 0 ? "" : ` ${found.join(" and ")} set up no route: see ${logOf(name)}.`;
  const hint = found.includes("slirp4netns")
    ? ""
    : " For UDP, too: install slirp4netns, then stop and start the cluster";
  return `Pods reach other networks by TCP alone.${failed}${hint}`;
}

function logOf(name: string): string {
  return `${dataDirectory(name)}/${clusterPaths.logs}/way-out.log`;
}

/** Returns the installed programs for user-mode networking, the preferred one first. */
async function findPrograms(): Promise<string[]> {
  const found = await Promise.all(
    Object.keys(programs).map(async (each) => await findOnPath(each) === null ? [] : each),
  );
  return found.flat();
}
