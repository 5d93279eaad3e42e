import { emptyBytes, fromUtf8 } from "../../base/bytes.ts";
import type { ChildProcess } from "../../platform/mod.ts";
import type { CpuArchitecture } from "../syscalls/numbers.ts";
import { containerSyscalls } from "./container.ts";
import { execSyscalls } from "./exec.ts";
import { createFrameRelayStarter, type FrameRelayStarter } from "./frame_relay.ts";
import { type HostInfo, readHostInfo } from "./host.ts";
import { createHostMounter, type HostMounter } from "./host_mounts.ts";
import { type HostRootfs, prepareHostRootfs } from "./host_rootfs.ts";
import { SyscallListRunner, type SyscallRunnerPlatform } from "./lists.ts";
import { addNetworkCalls, openSockets } from "./network.ts";
import { sandboxSyscalls } from "./sandbox.ts";
import { createRelayStarter, type RelayStarter } from "./relay.ts";
import { signalSyscalls } from "./signal.ts";
import { openContainerStdin, startExecSession } from "./sessions.ts";
import { beginSyscallList } from "./state.ts";
import { openContainerTerminal, resizeTerminal } from "./terminal.ts";
import { type ContainerSpec, type ContainerState, type Launcher, LaunchError } from "./types.ts";
import { identityMapping, type IdMapping, parseIdMapping } from "./user_namespace.ts";

export interface LauncherOptions {
  /** An absolute directory that only this launcher uses. Its file system must not be mounted `noexec`. */
  readonly directory: string;
  readonly processor: CpuArchitecture;
}

/**
 * Creates the low-level container runtime, the counterpart of runc. It needs nothing installed: each operation is a
 * list of system calls, built in TypeScript and executed by a boot program of a few hundred bytes.
 */
export function createLauncher(
  platform: SyscallRunnerPlatform,
  { directory, processor }: LauncherOptions,
): Launcher & HostMounter & RelayStarter & FrameRelayStarter {
  const lists = new SyscallListRunner(platform, directory, processor);
  let hostInfo: Promise<HostInfo> | null = null;
  let hostRootfs: Promise<HostRootfs> | null = null;
  const host = () => hostInfo ??= readHostInfo(platform.disk);

  return {
    ...createHostMounter(lists, platform.disk),
    ...createRelayStarter(lists),
    ...createFrameRelayStarter(lists),
    async runSandbox(spec) {
      const child = await lists.start(sandboxSyscalls(spec, await host(), processor), spec.directory, {
        env: spec.marks,
      });
      const { pid } = await waitUntilStarted(child, spec.directory);
      return { pid, ended: child.exited.then(() => {}) };
    },
    async start(asked) {
      const spec = await withRoot(asked);
      const idMapping = await idMappingOf(spec.hasOwnUsers, spec.sandboxPid);
      const child = await lists.start(containerSyscalls(spec, await host(), idMapping, processor), spec.directory, {
        env: spec.marks,
      });
      const { pid } = await waitUntilStarted(child, spec.directory);
      return { pid, shimPid: child.pid, ended: child.exited.then(() => {}) };
    },
    async state(directory) {
      const { pid, exitCode } = await lists.state(directory);
      return { pid, exitCode };
    },
    async signal(pids, signal) {
      await lists.run(signalSyscalls(pids, signal));
    },
    async exec(spec) {
      const list = execSyscalls(spec, await host(), await idMappingOf(spec.hasOwnUsers, spec.pid), processor);
      return startExecSession(lists, list, spec);
    },
    attachStdin: (directory) => openContainerStdin(lists, directory),
    async resizeTerminal(pid, rows, columns) {
      const steps = beginSyscallList();
      resizeTerminal(steps, openContainerTerminal(steps, pid), { rows, columns });
      await lists.run(steps.finish());
    },
    async changeNetwork(calls) {
      const steps = beginSyscallList();
      addNetworkCalls(steps, calls, openSockets(steps, calls, "host"));
      await lists.run(steps.finish());
    },
  };

  async function withRoot(spec: ContainerSpec): Promise<ContainerSpec> {
    if (spec.root.kind === "layers") return spec;
    const { root, mounts } = await (hostRootfs ??= prepareHostRootfs(platform.disk, `${directory}/machine`));
    return { ...spec, root, mounts: [...mounts, ...spec.mounts] };
  }

  async function idMappingOf(hasOwnUsers: boolean, pid: number): Promise<IdMapping> {
    if (!hasOwnUsers) return identityMapping;
    const [uids, gids] = await Promise.all(
      ["uid_map", "gid_map"].map((name) => platform.disk.readFile(`/proc/${pid}/${name}`)),
    );
    return parseIdMapping({ uids: fromUtf8(uids ?? emptyBytes), gids: fromUtf8(gids ?? emptyBytes) });
  }

  /** Both pipes close when the list has failed or has passed its last step that can fail. */
  async function waitUntilStarted(child: ChildProcess, directory: string): Promise<ContainerState> {
    await Promise.all([drain(child.stdout), drain(child.stderr)]);
    await platform.disk.remove(`${directory}/list`); // The list contains the environment, which may hold secrets.
    const state = await lists.state(directory);
    if (state.failure === null && state.pid !== 0) return state;
    await child.exited;
    throw state.failure ?? new LaunchError(`write ${directory}/state`, "EIO");
  }
}

async function drain(stream: ReadableStream<Uint8Array>): Promise<void> {
  for await (const _ of stream);
}
