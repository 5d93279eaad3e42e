import { dataDirectory, layout, writeTextAtomic } from "../home.ts";
import { placeHelper } from "../host/cluster_cgroup.ts";
import { findOnPath } from "../programs.ts";
import { identify, runningProcess, spawnDetached } from "../processes.ts";
import { kept } from "./keeper.ts";

/**
 * What leads from an enclosed cluster's network to the machine's, as an ordinary user. Neither lets anybody in, nor pods to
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

/** Starts the first that is installed, for the namespaces of this process; it outlives the caller, and comes back when it ends. */
export async function openWayOut(name: string, pid: number): Promise<void> {
  const found = await findProgram();
  if (found === null) return;
  const command = kept({ program: found, args: programs[found]?.(pid) ?? [] });
  const child = spawnDetached(await placeHelper(name, found, command), logOf(name));
  child.unref();
  await writeTextAtomic(`${dataDirectory(name)}/${layout.wayOutPid}`, JSON.stringify(identify(child.pid)) + "\n");
}

/** What of the outside pods do not reach, in a sentence with the way out; null: nothing. */
export async function findWayOutProblem(name: string): Promise<string | null> {
  if (await runningProcess(`${dataDirectory(name)}/${layout.wayOutPid}`) !== null) return null;
  const program = await findProgram();
  if (program === null) {
    return "Pods reach other networks by TCP alone. For UDP, too: sudo apt install passt, then stop and start the cluster";
  }
  return `Pods reach nothing outside the cluster: ${program} has ended, and ${logOf(name)} says why`;
}

function logOf(name: string): string {
  return `${dataDirectory(name)}/${layout.logs}/way-out.log`;
}

/** Null: none is installed. */
export async function findProgram(): Promise<string | null> {
  for (const program of Object.keys(programs)) if (await findOnPath(program) !== null) return program;
  return null;
}
