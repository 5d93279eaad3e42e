/** This module uses systemd for transient scopes, delegated cgroups, and a user manager that outlives logins. */
import { type Command, exists, scaledTimeout } from "../../system/mod.ts";

export const cgroupMount = "/sys/fs/cgroup";
const responseMs = 15_000;

/** Wraps a command so that it runs in a new scope. @param options extra systemd-run options */
export type InScope = (command: Command, options?: readonly string[]) => Command;

export interface ScopeSupport {
  readonly wrap: InScope;
  readonly controllers: readonly string[];
}

export function hasSystemd(): boolean {
  return exists("/run/systemd/system");
}

/** Tests creating a user scope, or a system scope for root. Returns null without systemd or cgroup v2. */
export async function probeScopes(): Promise<ScopeSupport | null> {
  const isRoot = Deno.uid() === 0;
  if (!hasSystemd() || !exists(`${cgroupMount}/cgroup.controllers`)) return null;
  if (!isRoot && !exists(`${runtimeDirectory()}/systemd`)) return null;
  // Newer versions of systemd-run expand `$NAME` in the command's arguments unless told not to.
  const expands = (await outputOf({ program: "systemd-run", args: ["--help"] }))?.includes("--expand-environment");
  const flags = ["--scope", "--quiet", "--collect", ...expands === true ? ["--expand-environment=no"] : []];
  const wrap: InScope = ({ program, args }, options = []) =>
    systemdCommand("systemd-run", [...flags, ...options, "--", program, ...args], !isRoot);
  const script = `cat "${cgroupMount}$(sed -n 's/^0:://p' /proc/self/cgroup)/cgroup.controllers"`;
  const controllers = await outputOf(wrap({ program: "sh", args: ["-c", script] }, ["--property=Delegate=yes"]));
  return controllers === null ? null : { wrap, controllers: controllers.split(" ") };
}

/** Returns `[option]` if systemd creates a scope with it, and `[]` if not. Its version would not tell of backports. */
export async function ifAccepted(wrap: InScope, option: string): Promise<string[]> {
  return await outputOf(wrap({ program: "true", args: [] }, [option])) === null ? [] : [option];
}

/** Returns the cgroup of this process's service if it has `Delegate=yes`, and null otherwise. */
export async function findDelegatedService(): Promise<string | null> {
  const service = serviceOf(await ownCgroup());
  if (service === null || !hasSystemd() || !exists(`${cgroupMount}/cgroup.controllers`)) return null;
  const show = systemdCommand("systemctl", ["show", "--property=Delegate", "--value", service.unit], service.isUsers);
  return await outputOf(show) === "yes" ? cgroupMount + service.cgroup : null;
}

/** Returns the innermost unit of a cgroup path if it is a service. `isUsers` is true for a user unit. */
export function serviceOf(path: string): { cgroup: string; unit: string; isUsers: boolean } | null {
  const parts = path.split("/");
  const at = parts.findLastIndex((part) => /\.(service|scope)$/.test(part));
  const unit = parts[at] ?? "";
  if (!unit.endsWith(".service") || unit.startsWith("user@")) return null;
  return { cgroup: parts.slice(0, at + 1).join("/"), unit, isUsers: path.includes("/user@") };
}

/** Whether this user's manager keeps running after the last logout. */
export async function isLingering(): Promise<boolean> {
  const args = ["show-user", String(Deno.uid()), "--property=Linger", "--value"];
  return await outputOf({ program: "loginctl", args }) === "yes";
}

/**
 * Whether a rootless cluster that this process starts would end when its user logs out. Without lingering it lasts only while
 * its port forwarder keeps a login session open, which logind allows unless `KillUserProcesses` is set.
 */
export async function endsAtLogout({ hasScope }: { readonly hasScope: boolean }): Promise<boolean> {
  if (!hasSystemd() || (hasScope && await isLingering())) return false;
  const cgroupPath = await ownCgroup();
  if (!/\/session-[^/]+\.scope$/.test(cgroupPath)) {
    return hasScope || (cgroupPath.includes("/user@") && !await isLingering());
  }
  const logind = ["org.freedesktop.login1", "/org/freedesktop/login1", "org.freedesktop.login1.Manager"];
  return await outputOf({ program: "busctl", args: ["get-property", ...logind, "KillUserProcesses"] }) === "b true";
}

/** Builds a systemd command. User commands get XDG_RUNTIME_DIR, which is unset or wrong after `su` or in cron. */
export function systemdCommand(program: string, args: readonly string[], isUsers: boolean): Command {
  if (!isUsers) return { program, args };
  return { program: "env", args: [`XDG_RUNTIME_DIR=${runtimeDirectory()}`, program, "--user", ...args] };
}

function runtimeDirectory(): string {
  return `/run/user/${Deno.uid()}`;
}

async function ownCgroup(): Promise<string> {
  return /^0::(.*)$/m.exec(await Deno.readTextFile("/proc/self/cgroup").catch(() => ""))?.[1] ?? "";
}

/** Returns a command's trimmed output, or null if it is missing, fails or times out. */
async function outputOf({ program, args }: Command): Promise<string | null> {
  try {
    const signal = AbortSignal.timeout(scaledTimeout(responseMs));
    const { success, stdout } = await new Deno.Command(program, { args: [...args], stdin: "null", signal }).output();
    return success ? new TextDecoder().decode(stdout).trim() : null;
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return null;
    throw error;
  }
}
