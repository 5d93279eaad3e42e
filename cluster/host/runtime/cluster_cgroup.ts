/**
 * Chooses a cluster's cgroup under systemd. In the caller's cgroup, a rootless cluster could not set limits, and a root
 * cluster would lose its supervisor and shims, but not its containers, when the caller's unit stops.
 *
 * - Under a service with `Delegate=yes`, everything stays below that service's cgroup.
 * - Otherwise a rootless cluster gets a delegated scope, with its pods below it.
 * - A root cluster gets a plain scope. Its pods stay at the top level, where all controllers are available.
 *
 * A delegated cgroup is recorded in the cluster's directory, so that any login session can find it.
 */
import type { Platform } from "../../../platform/mod.ts";
import { type Command, exists, readTextIfPresent, writeTransientFile } from "../../system/mod.ts";
import { dataDirectory } from "../../directory/mod.ts";
import { type ClusterSpec, isRootless, runtimeOf } from "../../model/mod.ts";
import { cgroupMount, findDelegatedService, ifAccepted, isLingering, probeScopes } from "./systemd.ts";

/** A script that records its cgroup once and moves into a child, because only leaves may hold processes. */
const enterLeaf = `
record=$1 leaf=$2; shift 2
[ -s "$record" ] || echo "${cgroupMount}$(sed -n 's/^0:://p' /proc/self/cgroup)" >"$record"
leaf=$(cat "$record")/$leaf
mkdir -p "$leaf" && echo $$ >"$leaf/cgroup.procs"
exec "$@"
`;

const removalTries = 100;
const removalPauseMs = 20;

function recordPath(name: string): string {
  return `${dataDirectory(name)}/run/cgroup`;
}

/** Returns the cluster's delegated cgroup, or null if it has none or it no longer exists. */
export async function readClusterCgroup(name: string): Promise<string | null> {
  const path = (await readTextIfPresent(recordPath(name)))?.trim() ?? "";
  return path.startsWith(`${cgroupMount}/`) && exists(path) ? path : null;
}

/**
 * Returns a command wrapper that starts the supervisor and its children in the right cgroup.
 * @param isTakeover true if components are already running, so the pods' cgroups must not move
 */
export async function supervisorCgroupWrapper(
  spec: ClusterSpec,
  isTakeover: boolean,
): Promise<(command: Command) => Command> {
  const { name } = spec;
  const unchanged = (command: Command) => command;
  if (!runtimeOf(spec).managesContainers) return unchanged;
  const { componentsCgroup } = await import("../../../containers/mod.ts");
  const inLeaf = ({ program, args }: Command): Command => {
    return { program: "sh", args: ["-c", enterLeaf, "sh", recordPath(name), componentsCgroup, program, ...args] };
  };
  if (!isTakeover) {
    await Deno.remove(recordPath(name)).catch(() => {});
    const service = await findDelegatedService();
    if (service !== null) {
      await writeTransientFile(recordPath(name), `${service}\n`);
      return inLeaf;
    }
  }
  const scopes = await probeScopes();
  if (scopes === null) return unchanged;
  // A user can move processes only within their systemd manager's tree, and login sessions are outside it.
  if (await readClusterCgroup(name) !== null) return (command) => scopes.wrap(inLeaf(command));
  const options = [...unitOptions(name, ""), "--property=TasksMax=infinity"];
  if (!isRootless(spec)) {
    // Since systemd 253, one OOM kill stops a whole scope unless it is delegated. Earlier versions refuse the property.
    options.push(...await ifAccepted(scopes.wrap, "--property=OOMPolicy=continue"));
    return (command) => scopes.wrap(command, options);
  }
  return isTakeover ? unchanged : (command) => scopes.wrap(inLeaf(command), [...options, "--property=Delegate=yes"]);
}

/**
 * Gives a rootless cluster's host-side helper its own scope. Without lingering, the helper stays in the login session
 * instead, which keeps the user's systemd manager, and so the cluster, alive after logout.
 */
export async function wrapInSystemdScope(name: string, role: string, command: Command): Promise<Command> {
  const scopes = await probeScopes();
  if (scopes === null || !await isLingering() || await findDelegatedService() !== null) return command;
  return scopes.wrap(command, unitOptions(name, `-${role}`));
}

/** The unit name is randomized, because systemd may not have garbage-collected the previous scope yet. */
function unitOptions(name: string, suffix: string): string[] {
  return [`--unit=sauropod-${name}${suffix}-${crypto.randomUUID().slice(0, 8)}`, `--description=Sauropod ${name}`];
}

/**
 * Kills and removes the pods' cgroups below the recorded cgroup. systemd removes the empty scope itself.
 * @param paths the cgroups to remove, relative to the recorded one
 * @return false if no cgroup was recorded, so the pods' cgroups are wherever the kubelet created them
 */
export async function removeClusterCgroup(
  spec: ClusterSpec,
  paths: readonly string[],
  { timers }: Pick<Platform, "timers">,
): Promise<boolean> {
  if (await readTextIfPresent(recordPath(spec.name)) === null) return false;
  const base = await readClusterCgroup(spec.name);
  for (const path of base === null ? [] : paths) {
    const pods = `${base}/${path}`;
    await Deno.writeTextFile(`${pods}/cgroup.kill`, "1", { create: false }).catch(() => {});
    for (let tries = 0; tries < removalTries && !await removeCgroup(pods); tries++) await timers.sleep(removalPauseMs);
  }
  await Deno.remove(recordPath(spec.name));
  return true;
}

/** Removes a cgroup and its descendants. Returns false if processes are still exiting. */
async function removeCgroup(path: string): Promise<boolean> {
  try {
    for await (const { name, isDirectory } of Deno.readDir(path)) {
      if (isDirectory) await removeCgroup(`${path}/${name}`);
    }
    await Deno.remove(path);
    return true;
  } catch (error) {
    return error instanceof Deno.errors.NotFound;
  }
}
