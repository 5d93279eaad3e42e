/**
 * Where a cluster's processes live under systemd. Left in the caller's cgroup, a rootless cluster could set no limits, and
 * root's would lose its supervisor and shims, but not its containers, when the caller's unit stops. So:
 *
 * - started by a service with `Delegate=yes`, everything stays below that service's cgroup;
 * - a rootless cluster otherwise gets a delegated scope, with its pods below it;
 * - root's gets a plain scope, and its pods stay at the top, where every controller is available.
 *
 * A delegated cgroup is recorded in the cluster's directory, so that any login finds it.
 */
import type { Platform } from "../../../platform/mod.ts";
import { type Command, exists, readTextIfPresent, writeTextAtomic } from "../../system/mod.ts";
import { dataDirectory } from "../../directory/mod.ts";
import { cgroupNameOf, type ClusterSpec, isRootless, runtimeOf } from "../../model/mod.ts";
import { cgroupMount, findDelegatedService, isLingering, tryScopes } from "./systemd.ts";

/** Records the cgroup that it runs in unless one is recorded, and moves below that: only leaves may hold processes. */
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

/** The cluster's delegated cgroup; null: it has none, or that has gone. */
export async function readClusterCgroup(name: string): Promise<string | null> {
  const path = (await readTextIfPresent(recordPath(name)))?.trim() ?? "";
  return path.startsWith(`${cgroupMount}/`) && exists(path) ? path : null;
}

/**
 * How to start the supervisor so that it, and all that it starts, lies in the right cgroup.
 * @param isTakeover components of the cluster are running: their pods' cgroups must stay where they are
 */
export async function supervisorPlacement(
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
      await writeTextAtomic(recordPath(name), `${service}\n`);
      return inLeaf;
    }
  }
  const scopes = await tryScopes();
  if (scopes === null) return unchanged;
  // A user may move a process only within their manager's tree, and a login lies outside of it.
  if (await readClusterCgroup(name) !== null) return (command) => scopes.wrap(inLeaf(command));
  const options = [...unitOptions(name, ""), "--property=TasksMax=infinity"];
  if (!isRootless(spec)) return (command) => scopes.wrap(command, options);
  return isTakeover ? unchanged : (command) => scopes.wrap(inLeaf(command), [...options, "--property=Delegate=yes"]);
}

/**
 * For the processes that a rootless cluster has on the host's network. Without lingering they stay in the login session,
 * which keeps the user's manager, and so the cluster's scope, from being stopped at logout.
 */
export async function inHelperScope(name: string, role: string, command: Command): Promise<Command> {
  const scopes = await tryScopes();
  if (scopes === null || !await isLingering() || await findDelegatedService() !== null) return command;
  return scopes.wrap(command, unitOptions(name, `-${role}`));
}

/** The name is new every time: systemd may not have collected the last scope yet. */
function unitOptions(name: string, suffix: string): string[] {
  return [`--unit=sauropod-${name}${suffix}-${crypto.randomUUID().slice(0, 8)}`, `--description=Sauropod ${name}`];
}

/**
 * Kills and removes the pods' cgroups below the recorded cgroup. systemd collects a scope that is empty.
 * @return false: none was recorded, so they are wherever the kubelet could make them
 */
export async function removeClusterCgroup(spec: ClusterSpec, { timers }: Pick<Platform, "timers">): Promise<boolean> {
  if (await readTextIfPresent(recordPath(spec.name)) === null) return false;
  const base = await readClusterCgroup(spec.name);
  if (base !== null) {
    const { podCgroup } = await import("../../../containers/mod.ts");
    const pods = `${base}/${podCgroup({ cluster: cgroupNameOf(spec) })}`;
    await Deno.writeTextFile(`${pods}/cgroup.kill`, "1", { create: false }).catch(() => {});
    for (let tries = 0; tries < removalTries && !await removeCgroup(pods); tries++) await timers.sleep(removalPauseMs);
  }
  await Deno.remove(recordPath(spec.name));
  return true;
}

/** With those below it. False: processes are still leaving. */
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
