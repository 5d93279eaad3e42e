import { dataDirectory, layout, writeTextAtomic } from "../home.ts";
import { inHelperScope } from "../host/cluster_cgroup.ts";
import { findOnPath } from "../host/find_program.ts";
import { identify, spawnDetached } from "../host/processes.ts";
import { respawning } from "./respawn.ts";

/**
 * What leads from a rootless cluster's network to the machine's, as an ordinary user. Neither lets anybody in, nor pods to
 * what listens on the machine's loopback.
 */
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
 * Starts the first that is installed and works, for the namespaces of this process: Debian 12's AppArmor profile keeps pasta
 * from joining them. It outlives the caller, and comes back when it ends.
 */
export async function startUserNetworking(name: string, pid: number): Promise<void> {
  const [first, ...others] = (await findPrograms()).map((program) => ({
    program,
    args: programs[program]?.(pid) ?? [],
  }));
  if (first === undefined) return;
  const child = spawnDetached(await inHelperScope(name, "network", respawning(first, ...others)), logOf(name));
  child.unref();
  await writeTextAtomic(
    `${dataDirectory(name)}/${layout.userNetworkingPid}`,
    JSON.stringify(identify(child.pid)) + "\n",
  );
}

/**
 * What of the outside pods do not reach, in a sentence with the cure; null: nothing.
 * @param pid of a process in the cluster's network
 */
export async function findEgressProblem(name: string, pid: number): Promise<string | null> {
  const { hasDefaultRoute } = await import("../../containers/mod.ts");
  if (await hasDefaultRoute({ readFile: (path) => Deno.readFile(path) }, pid).catch(() => false)) return null;
  const found = await findPrograms();
  const failed = found.length === 0 ? "" : ` ${found.join(" and ")} set up no route: see ${logOf(name)}.`;
  const cure = found.includes("slirp4netns")
    ? ""
    : " For UDP, too: install slirp4netns, then stop and start the cluster";
  return `Pods reach other networks by TCP alone.${failed}${cure}`;
}

function logOf(name: string): string {
  return `${dataDirectory(name)}/${layout.logs}/way-out.log`;
}

/** Those that are installed, the preferred one first. */
async function findPrograms(): Promise<string[]> {
  const found = await Promise.all(
    Object.keys(programs).map(async (each) => await findOnPath(each) === null ? [] : each),
  );
  return found.flat();
}
