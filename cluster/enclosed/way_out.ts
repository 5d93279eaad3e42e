import { dataDirectory, layout, writeTextAtomic } from "../home.ts";
import { placeHelper } from "../host/cluster_cgroup.ts";
import { findOnPath } from "../programs.ts";
import { identify, spawnDetached } from "../processes.ts";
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

/**
 * What of the outside pods do not reach, in a sentence with the cure; null: nothing.
 * @param pid of a process in the cluster's network
 */
export async function findWayOutProblem(name: string, pid: number): Promise<string | null> {
  const { hasDefaultRoute } = await import("../../containers/mod.ts");
  if (await hasDefaultRoute({ readFile: (path) => Deno.readFile(path) }, pid).catch(() => false)) return null;
  const program = await findProgram();
  const cure = program === null
    ? "For UDP, too: sudo apt install passt, then stop and start the cluster"
    : `${program}, which carries UDP too, has set up no route: see ${logOf(name)}`;
  return `Pods reach other networks by TCP alone. ${cure}`;
}

function logOf(name: string): string {
  return `${dataDirectory(name)}/${layout.logs}/way-out.log`;
}

/** Null: none is installed. */
async function findProgram(): Promise<string | null> {
  for (const program of Object.keys(programs)) if (await findOnPath(program) !== null) return program;
  return null;
}
