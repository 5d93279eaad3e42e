import { fromUtf8, utf8 } from "../../base/bytes.ts";
import type { FileTree } from "../../platform/archives.ts";
import type { Disk, Timers } from "../../platform/mod.ts";
import {
  boundingCapabilities,
  containerCapabilities,
  openCgroups,
  resolveUser,
  seccompFilter,
  UserError,
} from "../confinement/mod.ts";
import { readHostInfo } from "../launch/host.ts";
import { type Launcher, LaunchError, type MountSpec } from "../launch/types.ts";
import { BuildError } from "./errors.ts";
import { resolveMountPoints } from "./files/mount_points.ts";
import { chunkBytes, outputPollMs } from "./limits.ts";

export interface CommandDeps {
  readonly disk: Disk;
  readonly timers: Timers;
  readonly launcher: Launcher;
  readonly processor: "x86_64" | "aarch64";
  readonly onOutput: (bytes: Uint8Array) => void;
}

export interface CommandSpec {
  readonly line: number;
  /** The command's own working directory, on the file system of the layers. */
  readonly directory: string;
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly cwd: string;
  /** The user, in the format of an image's USER. */
  readonly user: string;
  /** At least one layer, uppermost first. */
  readonly layers: readonly { readonly directory: string; readonly tree: FileTree }[];
  readonly mounts: readonly {
    readonly source: string;
    readonly target: string;
    readonly isFile: boolean;
    readonly readOnly?: boolean;
    /** The source is unlinked once it is mounted, so that a build which is killed leaves no such file. */
    readonly isSecret?: boolean;
  }[];
  /** Whether to isolate the command from the host network. */
  readonly isAlone: boolean;
  readonly signal: AbortSignal | undefined;
}

const hostname = "build";

/** Returns mounts for /etc/hostname, /etc/hosts and /etc/resolv.conf. They are copies, so writes are harmless. */
async function hostFiles({ disk }: CommandDeps, directory: string): Promise<MountSpec[]> {
  const texts = { "hostname": `${hostname}\n`, "hosts": await readTextOrEmpty(disk, "/etc/hosts"), "resolv.conf": "" };
  texts.hosts = `${texts.hosts || "127.0.0.1 localhost\n"}${
    texts.hosts.endsWith("\n") ? "" : "\n"
  }127.0.0.1 ${hostname}\n`;
  texts["resolv.conf"] = await readTextOrEmpty(disk, "/etc/resolv.conf");
  return await Promise.all(
    Object.entries(texts).map(async ([name, text]) => {
      const source = `${directory}/etc-${name}`;
      await disk.writeFileAtomic(source, utf8(text));
      await disk.setMode(source, 0o644);
      return mountOf({ source, target: `/etc/${name}`, isFile: true });
    }),
  );
}

async function readTextOrEmpty(disk: Disk, path: string): Promise<string> {
  return await disk.stat(path) === null ? "" : fromUtf8(await disk.readFile(path));
}

function mountOf(mount: CommandSpec["mounts"][number]): MountSpec {
  return { readOnly: false, ...mount, recursiveReadOnly: false, propagation: "private" };
}

/**
 * Runs a command in a new container like Docker's, except that it uses the host network. Its changes end up in `upper/`
 * under `spec.directory`. @return the exit code
 */
export async function runCommand(parts: CommandDeps, spec: CommandSpec): Promise<number> {
  const { disk, launcher, processor } = parts;
  const { directory, line, signal } = spec;
  signal?.throwIfAborted();
  await disk.mkdir(directory);
  const user = userOf(spec);
  const boundingSet = boundingCapabilities(fromUtf8(await disk.readFile("/proc/self/status")));
  const capabilities = containerCapabilities({ privileged: false, add: [], drop: [] }, boundingSet);
  const sandbox = await launcher.runSandbox({
    directory: `${directory}/sandbox`,
    hostname,
    hostNetwork: !spec.isAlone,
    hostIpc: false,
    sharePid: false,
    sysctls: {},
    network: [],
    users: null,
    cgroups: [],
    endsWithLauncher: true,
    marks: {},
  });
  let cgroup: Awaited<ReturnType<typeof cgroupFor>> = null;
  try {
    cgroup = await cgroupFor(parts, sandbox.pid);
    const { pid, ended } = await launcher.start({
      argv: spec.argv,
      env: { HOME: user.home, ...spec.env },
      cwd: spec.cwd,
      uid: user.uid,
      gid: user.gid,
      groups: user.groups,
      capabilities,
      noNewPrivileges: false,
      seccomp: await seccompFilter({ type: "RuntimeDefault" }, disk, { processor, capabilities }),
      directory,
      root: { kind: "layers", lower: spec.layers.map((layer) => layer.directory) },
      readOnlyRoot: false,
      mounts: resolveMountPoints(
        [...await hostFiles(parts, directory), ...spec.mounts.map(mountOf)],
        spec.layers.map(({ tree }) => tree),
      ),
      sandboxPid: sandbox.pid,
      keepsNetwork: !spec.isAlone,
      pidNamespace: "own",
      hasOwnUsers: false,
      cgroups: cgroup?.group.directories ?? [],
      cgroupVersion: cgroup?.group.version ?? 2,
      oomScoreAdj: 0,
      privileged: false,
      unmasked: false,
      devices: [],
      terminal: false,
      stdin: false,
      endsWithLauncher: true,
      marks: {},
    });
    for (const { source, isSecret } of spec.mounts) if (isSecret) await disk.remove(source);
    const kill = () => void launcher.signal([pid], "SIGKILL");
    signal?.addEventListener("abort", kill, { once: true });
    if (signal?.aborted) kill();
    await forwardOutput(parts, directory, ended);
    signal?.removeEventListener("abort", kill);
    signal?.throwIfAborted();
    return (await launcher.state(directory)).exitCode ?? 137;
  } catch (error) {
    if (error instanceof LaunchError) {
      throw new BuildError(line, `RUN cannot start: ${error.message}`, { cause: error });
    }
    throw error;
  } finally {
    await launcher.signal([sandbox.pid], "SIGKILL");
    await sandbox.ended;
    await cgroup?.remove();
  }
}

/** Creates a cgroup for the device allow-list. Returns null when rootless, where mknod is impossible anyway. */
async function cgroupFor({ disk, timers, launcher }: CommandDeps, sandboxPid: number) {
  if (!(await readHostInfo(disk)).isHostRoot) return null;
  const cgroups = await openCgroups({ disk, timers, signal: (pids, name) => launcher.signal(pids, name) });
  const path = `sauropod/build.${sandboxPid}`;
  return { group: await cgroups.create(path, {}), remove: () => cgroups.removeTree(path) };
}

function userOf({ user, layers, line }: CommandSpec) {
  try {
    return resolveUser(user, { groups: [], groupsPolicy: "Merge" }, layers.map(({ tree }) => tree));
  } catch (error) {
    if (error instanceof UserError) throw new BuildError(line, error.message, { cause: error });
    throw error;
  }
}

/** Tails the stdout and stderr files that the container's shim writes, until the command exits. */
async function forwardOutput({ disk, timers, onOutput }: CommandDeps, directory: string, ended: Promise<void>) {
  const streams = await Promise.all(["stdout", "stderr"].map((name) => disk.open(`${directory}/${name}`, {})));
  const read = [0, 0];
  const forwardAll = async () => {
    for (const [index, stream] of streams.entries()) {
      for (;;) {
        const bytes = await stream.readAt(read[index] ?? 0, chunkBytes);
        if (bytes.length === 0) break;
        read[index] = (read[index] ?? 0) + bytes.length;
        onOutput(bytes);
      }
    }
  };
  let isRunning = true;
  const end = new AbortController();
  const whenEnded = ended.then(() => {
    isRunning = false;
    end.abort();
  });
  try {
    while (isRunning) {
      await forwardAll();
      await timers.sleep(outputPollMs, end.signal).catch(() => {});
    }
    await whenEnded;
    await forwardAll();
  } finally {
    for (const stream of streams) stream.close();
  }
}
