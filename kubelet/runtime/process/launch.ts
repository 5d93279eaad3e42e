import { parentOf } from "../../../base/paths.ts";
import { shellWord } from "../../../base/shell.ts";
import type { Disk, Platform } from "../../../platform/mod.ts";
import { normalizeContainerPath } from "../../files.ts";
import { type ContainerConfig, RuntimeError } from "../types.ts";
import type { BuiltInImage } from "./images.ts";
import { defaultPath, runProgram } from "../local/proc.ts";

/** The process to start, derived from the image, the container's configuration and its directory. */
export interface LaunchSpec {
  readonly program: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly cwd: string;
}

/**
 * A shell script that runs the program as its child, so the exit code is recorded even while no kubelet runs. No-op
 * traps let the shell survive signals to the group; ignoring them instead would be inherited by the child. It prints a
 * dot once the child exists, because an earlier signal would be lost. $0 is the container's directory.
 */
const wrapper = `exec 3>&1 >/dev/null 2>&1
trap : TERM INT HUP QUIT
( printf . >&3; exec "$@" 3>&- ) >>"$0/stdout" 2>>"$0/stderr"
code=$?
printf %s "$code" >"$0/exit"
exit "$code"`;

/** Returns the /bin/sh arguments that run `launch` under the wrapper script. */
export function wrapperScriptArgs(directory: string, launch: LaunchSpec): string[] {
  return ["-c", wrapper, directory, launch.program, ...launch.args];
}

/**
 * Determines the command, environment and working directory. There is no mount namespace: the container's root is a
 * directory, exposed as $SAUROPOD_ROOT, with symlinks to its volumes. Absolute paths such as /etc/config refer to the
 * host.
 */
export async function planLaunch(
  image: BuiltInImage,
  config: ContainerConfig,
  root: string,
  marks: Readonly<Record<string, string>>,
  disk: Disk,
): Promise<LaunchSpec> {
  const [program, ...args] = config.command.length > 0
    ? [...config.command, ...config.args]
    : [...image.entrypoint, ...config.args];
  if (program === undefined) {
    throw new RuntimeError("start", `image "${config.image}" has no program of its own: set the container's command`);
  }
  const env: Record<string, string> = {
    PATH: defaultPath,
    HOME: root,
    ...(config.tty ? { TERM: "xterm" } : {}),
    ...image.env,
    ...config.env,
    ...marks,
    SAUROPOD_ROOT: root,
  };
  const inner = normalizeContainerPath(config.workingDir);
  if (inner === null) throw new RuntimeError("start", `invalid workingDir "${config.workingDir}"`);
  const cwd = root + inner;
  const launch = { program: await findProgram(disk, program, env.PATH ?? "", cwd), args, env, cwd };
  return config.tty ? wrapInTerminal(launch) : launch;
}

/** Wraps a command in script(1), which allocates the pseudoterminal that `tty` requires. */
export function wrapInTerminal(
  launch: LaunchSpec,
  size?: { readonly width: number; readonly height: number },
): LaunchSpec {
  const command = [launch.program, ...launch.args].map(shellWord).join(" ");
  const before = size === undefined ? "" : `stty rows ${size.height} cols ${size.width} 2>/dev/null; `;
  return {
    program: "/usr/bin/script",
    args: ["-q", "-e", "-f", "-c", `${before}exec ${command}`, "/dev/null"],
    env: { TERM: "xterm", ...launch.env, SHELL: "/bin/sh" },
    cwd: launch.cwd,
  };
}

/** Resolves a program against PATH. @throws {RuntimeError} with runc's wording if it is not found */
export async function findProgram(disk: Disk, program: string, path: string, cwd: string): Promise<string> {
  if (program.includes("/")) {
    const absolute = program.startsWith("/") ? program : `${cwd}/${program}`;
    const info = await disk.stat(absolute);
    if (info !== null && !info.isDirectory) return absolute;
    throw new RuntimeError("start", `exec: "${program}": stat ${program}: no such file or directory`);
  }
  for (const directory of path.split(":")) {
    if (!directory.startsWith("/")) continue;
    const info = await disk.stat(`${directory}/${program}`);
    if (info !== null && !info.isDirectory) return `${directory}/${program}`;
  }
  throw new RuntimeError("start", `exec: "${program}": executable file not found in $PATH`);
}

/** Creates the container's root directory, with its working directory and a symlink for each volume mount. */
export async function prepareRoot(
  root: string,
  config: ContainerConfig,
  deps: Pick<Platform, "disk" | "processes">,
): Promise<void> {
  await deps.disk.mkdir(root);
  const terminationFile = normalizeContainerPath(config.terminationMessagePath);
  if (terminationFile !== null && terminationFile !== "") await deps.disk.mkdir(parentOf(root + terminationFile));
  // Parents first, so that a mount below another mount lands inside that volume, as it would with real mounts.
  const mounts = [...config.mounts].sort((a, b) => a.containerPath.length - b.containerPath.length);
  for (const mount of mounts) {
    const inner = normalizeContainerPath(mount.containerPath);
    if (inner === null || inner === "") throw new RuntimeError("start", `invalid mount path "${mount.containerPath}"`);
    await deps.disk.mkdir(parentOf(root + inner));
    const code = await runProgram(deps.processes, "/bin/ln", ["-sfn", mount.hostPath, root + inner]);
    if (code !== 0) throw new RuntimeError("start", `cannot link ${mount.containerPath} to its volume`);
  }
  const workingDirectory = normalizeContainerPath(config.workingDir);
  if (workingDirectory) await deps.disk.mkdir(root + workingDirectory);
}
