import { errorMessage } from "../../../base/errors.ts";
import {
  type Cgroup,
  type Cgroups,
  createNodeNetwork,
  type HostMounter,
  ImageError,
  type ImageStore,
  type Launcher,
  LaunchError,
  podCgroup,
  type PodNetwork,
  type PortRange,
  type ProgramSpec,
} from "../../../containers/mod.ts";
import { utf8 } from "../../../base/bytes.ts";
import type { Archives, Disk, Platform } from "../../../platform/mod.ts";
import { isAlive, readProcessId } from "../../../platform/process_id.ts";
import { replaceFile } from "../../files.ts";
import * as limits from "../../limits.ts";
import type { HostMounts, SandboxStats, UsageStats } from "../host_types.ts";
import type {
  ContainerExit,
  ContainerHandle,
  ContainerInstance,
  ContainerProcess,
  Driver,
  SandboxRecord,
  StartedSandbox,
} from "../local/driver.ts";
import { LocalRuntime, type LocalRuntimeConfig } from "../local/runtime.ts";
import type { ImageHost, Program } from "../process/images.ts";
import {
  type ContainerConfig,
  type ExecOptions,
  type ExecSession,
  type ImageInfo,
  type RegistryCredentials,
  type Resources,
  RuntimeError,
  type Sandbox,
  type SandboxConfig,
} from "../types.ts";
import { QosCgroups } from "../qos_levels.ts";
import { BuiltInRootfsCache } from "./built_in.ts";
import { createSeccompFilterLookup } from "./filters.ts";
import { type AvailableUserIds, diagnoseSingleUidFailure, podUserMapping } from "./id_ranges.ts";
import { builtInImageInfo, findImage, type ResolvedImage, toImageInfo } from "./images.ts";
import { findPidsByRoot, killUntilGone } from "../local/proc.ts";
import { ProcessUsage } from "../local/process_usage.ts";
import { devicesOf, mountsOf, startWithMounts } from "./mounts.ts";
import { NodeNetworkNamespace } from "./node_namespace.ts";
import { readInterfaces, usageOf } from "./usage.ts";
import { checkProgram, type PlannedProgram, planProgram, type ProgramDeps } from "./program.ts";
import { createUserFinder } from "./users.ts";
import { formatResolvConf } from "../../core/dns.ts";

export interface ContainerRuntimeConfig extends LocalRuntimeConfig {
  /** The names of the cluster and the node, under which the cgroups are created. */
  readonly cluster: string;
  readonly node: string;
  /** A marker in the environment of detached processes, which lets cleanup find all processes of this cluster. */
  readonly owner: string;
  /** Further environment variables of those processes. */
  readonly marks?: Readonly<Record<string, string>>;
  /** Absolute path of the Deno executable that runs the built-in images. */
  readonly denoPath: string;
  /** The variables that locate Deno's cache when it bundles a built-in image. */
  readonly denoEnv?: Readonly<Record<string, string>>;
  readonly processor: "x86_64" | "aarch64";
  /** Additional built-in images, beyond the standard ones. */
  readonly programs?: readonly Program[];
  /** The available user IDs. The default is all of the host's. */
  readonly ids?: AvailableUserIds;
  /** If set, hostNetwork pods share a per-node network namespace, and these node ports stay on the host. */
  readonly servedPorts?: readonly PortRange[] | undefined;
}

export interface ContainerRuntimeDeps
  extends Pick<Platform, "clock" | "timers" | "random" | "disk" | "log" | "processes"> {
  readonly launcher: Launcher & HostMounter;
  readonly images: ImageStore;
  readonly archives: Pick<Archives, "openTree">;
  readonly cgroups: Cgroups;
  readonly network: PodNetwork;
}

/** Creates the built-in runtime, which runs OCI images in kernel-isolated containers without external tools. */
export function createContainerRuntime(config: ContainerRuntimeConfig, deps: ContainerRuntimeDeps): LocalRuntime {
  return new LocalRuntime(config, new ContainerDriver(config, deps), deps);
}

/** The stop signal when neither the image nor the spec sets one. */
const defaultStopSignal = "SIGTERM";
const sigkillExitCode = 137;

class ContainerDriver implements Driver {
  readonly name = "container";
  readonly version = "1.0.0";
  readonly isolates = true;
  readonly mounts: HostMounts;
  readonly #config: ContainerRuntimeConfig;
  readonly #deps: ContainerRuntimeDeps;
  readonly #imageHost: ImageHost;
  readonly #builtIn: BuiltInRootfsCache;
  readonly #node: NodeNetworkNamespace | null;
  readonly #programDeps: ProgramDeps;
  readonly #usage: ProcessUsage;
  readonly #levels: QosCgroups;

  constructor(config: ContainerRuntimeConfig, deps: ContainerRuntimeDeps) {
    this.#config = config;
    this.#deps = deps;
    this.mounts = deps.launcher;
    const { denoPath, dataDirectory, programs = [], denoEnv = {} } = config;
    this.#imageHost = { denoPath, cacheDirectory: `${dataDirectory}/deno`, programs };
    this.#builtIn = new BuiltInRootfsCache({ directory: `${dataDirectory}/built-in`, denoPath, denoEnv }, deps);
    const { podCidr, servedPorts } = config;
    this.#node = servedPorts === undefined ? null : new NodeNetworkNamespace(
      `${dataDirectory}/node-network`,
      this.#markerEnv("node"),
      createNodeNetwork({ podCidr, servedPorts }, deps),
      deps,
    );
    this.#usage = new ProcessUsage(deps.disk);
    this.#levels = new QosCgroups(config, deps.cgroups, deps.log);
    const filters = createSeccompFilterLookup(deps.disk, config.processor);
    this.#programDeps = { ...deps, users: createUserFinder(deps.archives), filters, node: config.node };
  }

  async start(): Promise<void> {
    await this.#node?.start();
  }

  async stop(): Promise<void> {
    await this.#node?.stop();
  }

  async runSandbox(
    sandbox: Sandbox,
    config: SandboxConfig,
    podDirectory: string,
  ): Promise<StartedSandbox> {
    const { disk, launcher, network, cgroups } = this.#deps;
    const directory = sandboxDirectory(podDirectory, sandbox);
    const isolation = config.isolation;
    await disk.mkdir(directory);
    await Promise.all([
      cgroups.create(this.#cgroupOf(sandbox, config), isolation?.resources ?? {}),
      writeNameFiles(disk, directory, config),
    ]);
    const ids = this.#config.ids ?? "machine";
    const users = isolation?.hostUsers === false ? await podUserMapping(sandbox.ip, ids, disk) : null;
    if (isolation !== undefined) await this.#levels.set(config.podUid, isolation);
    await this.#node?.setHostPorts(sandbox.id, config);
    const networkOf = config.hostNetwork ? await this.#node?.open() : undefined;
    const run = () =>
      launcher.runSandbox({
        directory,
        hostname: config.hostname,
        hostNetwork: config.hostNetwork,
        ...(networkOf === undefined ? {} : { networkOf }),
        hostIpc: isolation?.hostIpc ?? false,
        sharePid: isolation?.sharePid ?? false,
        sysctls: isolation?.sysctls ?? {},
        network: config.hostNetwork ? [] : network.callsFor(sandbox.ip),
        users,
        // The sandbox process only sleeps, so it joins no cgroup. The pod's cgroup cannot hold processes directly.
        cgroups: [],
        marks: this.#markerEnv(sandbox.id),
      });
    try {
      const { pid, ended } = await run().catch(async (error) => {
        if (!(error instanceof LaunchError && error.code === "EEXIST")) throw error;
        // A stale veth has this address, left by a crashed kubelet or still being deleted by the kernel.
        await network.release(sandbox.ip);
        return await run();
      });
      const holder = { ...await readProcessId(disk, pid), ended };
      const { plugins } = network;
      if (plugins === undefined || config.hostNetwork) return holder;
      const args = argumentsOf(sandbox);
      const ip = await plugins.connect({ id: sandbox.id, pid, directory, args }).catch(async (error) => {
        await launcher.signal([pid], "SIGKILL");
        throw error;
      });
      return { ...holder, ip };
    } catch (error) {
      throw startError(error);
    }
  }

  async findFault(sandbox: Readonly<SandboxRecord>, podDirectory: string): Promise<string | null> {
    await this.#node?.setHostPorts(sandbox.id, sandbox.config);
    return await this.#deps.network.plugins?.findFault(sandboxDirectory(podDirectory, sandbox)) ?? null;
  }

  async endSandbox(sandbox: Readonly<SandboxRecord>, podDirectory: string): Promise<void> {
    const { disk, launcher, network, cgroups } = this.#deps;
    await network.plugins?.disconnect(sandboxDirectory(podDirectory, sandbox));
    if (sandbox.holder !== undefined && await isAlive(disk, sandbox.holder)) {
      await launcher.signal([sandbox.holder.pid], "SIGKILL");
    }
    await this.#node?.setHostPorts(sandbox.id);
    const isConnected = sandbox.ip !== this.#config.nodeAddress && network.plugins === undefined;
    if (isConnected) await network.release(sandbox.ip);
    const group = cgroups.open(this.#cgroupOf(sandbox, sandbox.config));
    await group.kill();
    await group.remove();
    await this.#levels.remove(sandbox.podUid);
    await disk.remove(sandboxDirectory(podDirectory, sandbox), { recursive: true });
  }

  async sandboxStats(sandbox: Readonly<SandboxRecord>): Promise<Omit<SandboxStats, "id">> {
    const { cgroups, disk } = this.#deps;
    const usage = usageOf(await cgroups.open(this.#cgroupOf(sandbox, sandbox.config)).stats());
    const isOwn = sandbox.holder !== undefined && sandbox.config?.hostNetwork !== true;
    return isOwn ? { ...usage, interfaces: await readInterfaces(disk, sandbox.holder.pid) } : usage;
  }

  async nodeStats(): Promise<UsageStats> {
    const { cluster, node } = this.#config;
    return usageOf(await this.#deps.cgroups.open(podCgroup({ cluster, node })).stats());
  }

  async updateSandbox(sandbox: Readonly<SandboxRecord>, resources: Resources): Promise<void> {
    await this.#deps.cgroups.open(this.#cgroupOf(sandbox, sandbox.config)).update(resources);
    const { qosClass = "BestEffort" } = sandbox.config?.isolation ?? {};
    await this.#levels.set(sandbox.podUid, { qosClass, resources });
  }

  async imageIdOf(config: ContainerConfig): Promise<string> {
    const image = await findImage(config.image, this.#deps.images, this.#imageHost);
    checkProgram(config, image, this.#programDeps.users);
    return image.reference;
  }

  async startContainer(instance: ContainerInstance): Promise<ContainerHandle> {
    const { disk, cgroups, images } = this.#deps;
    const { config, sandbox, directory } = instance;
    const { isolation } = config;
    // The container joins the namespaces of this PID, so it must still be the sandbox's.
    if (sandbox.holder === undefined || !await isAlive(disk, sandbox.holder)) {
      throw new RuntimeError("failed", "the pod's sandbox has ended");
    }
    const image = await findImage(config.image, images, this.#imageHost);
    if (image.builtIn === null) await images.hold(image.id, directory);
    const { root, mounts } = image.builtIn === null ? { ...image, mounts: [] } : await this.#builtIn.of(image.builtIn);
    const program = await planProgram(instance, image, this.#programDeps);
    const group = await cgroups.create(
      this.#cgroupOf(sandbox, sandbox.config, instance.id),
      isolation?.resources ?? {},
    );
    try {
      const { pid, shimPid, ended } = await startWithMounts(this.#deps, {
        ...program.spec,
        directory,
        root,
        readOnlyRoot: isolation?.readOnlyRoot ?? false,
        // The image's VOLUME paths stay writable, as in containerd, which mounts each separately.
        writable: image.config.volumes.filter((path) => !config.mounts.some((each) => each.containerPath === path)),
        mounts: [
          ...mounts,
          ...await mountsOf(instance, sandboxDirectory(podDirectoryOf(instance), sandbox), this.#deps),
        ],
        sandboxPid: sandbox.holder.pid,
        pidNamespace: instance.processesOf === undefined
          ? pidNamespaceOf(sandbox.config)
          : { of: instance.processesOf },
        hasOwnUsers: hasOwnUsers(sandbox),
        cgroups: group.directories,
        cgroupVersion: group.version ?? 2,
        oomScoreAdj: isolation?.oomScoreAdj ?? 0,
        privileged: isolation?.privileged ?? false,
        unmasked: isolation?.procMount === "Unmasked",
        devices: await devicesOf(instance, this.#deps),
        terminal: config.tty,
        stdin: config.stdin,
        maxOutputBytes: limits.maxRawOutputBytes,
        marks: { ...this.#markerEnv(sandbox.id), SAUROPOD_CONTAINER_ID: instance.id },
      });
      const [shim, first] = await Promise.all([readProcessId(disk, shimPid), readProcessId(disk, pid)]);
      const process = { ...shim, first: pid, firstStartTime: first.startTime, boundsOutput: true };
      return this.#handle(instance, process, ended.then(() => sigkillExitCode), group, { ...program, image });
    } catch (error) {
      await this.#sweep(instance, group, null);
      await group.remove();
      throw startError(error);
    }
  }

  async adopt(instance: ContainerInstance, process: ContainerProcess): Promise<ContainerHandle> {
    const { cgroups, images } = this.#deps;
    const { podUid, config } = instance.sandbox;
    if (config?.isolation !== undefined) await this.#levels.set(podUid, config.isolation);
    const group = cgroups.open(this.#cgroupOf(instance.sandbox, instance.sandbox.config, instance.id));
    const image = await findImage(instance.config.image, images, this.#imageHost);
    const program = await planProgram(instance, image, this.#programDeps);
    return this.#handle(instance, process, null, group, { ...program, image });
  }

  async sweepUnstarted(instance: ContainerInstance): Promise<void> {
    const group = this.#deps.cgroups.open(this.#cgroupOf(instance.sandbox, instance.sandbox.config, instance.id));
    await this.#sweep(instance, group, null);
  }

  /** Kills all processes of a container and waits for them. It needs neither a shim nor a cgroup. */
  async #sweep(instance: ContainerInstance, group: Cgroup, process: ContainerProcess | null): Promise<void> {
    if (group.directories.length > 0) return await group.kill();
    const { disk, launcher, log } = this.#deps;
    const init = process?.first === undefined || process.firstStartTime === undefined
      ? null
      : { pid: process.first, startTime: process.firstStartTime };
    // The kernel ends a PID namespace with its init process, which saves the search through /proc.
    const hasOwnPids = pidNamespaceOf(instance.sandbox.config) === "own" &&
      instance.config.isolation?.processesOf === undefined;
    const find = async () => [
      ...init !== null && await isAlive(disk, init) ? [init.pid] : [],
      ...init !== null && hasOwnPids ? [] : await findPidsByRoot(disk, this.writableDirectory(instance)),
    ];
    const pids = await killUntilGone(this.#deps, find, (pids) => launcher.signal(pids, "SIGKILL"));
    if (pids.length > 0) log.warn("timed out waiting for a container's processes to exit", { id: instance.id, pids });
  }

  writableDirectory({ directory }: ContainerInstance): string {
    return `${directory}/upper`;
  }

  /** Returns the host path that is mounted at the container's termination message path. */
  terminationFile({ config }: ContainerInstance): string | null {
    return config.mounts.find((each) => each.containerPath === config.terminationMessagePath)?.hostPath ?? null;
  }

  async removeContainer(instance: ContainerInstance): Promise<void> {
    await this.#deps.cgroups.open(this.#cgroupOf(instance.sandbox, instance.sandbox.config, instance.id)).remove();
  }

  async pullImage(image: string, credentials: readonly RegistryCredentials[]): Promise<ImageInfo> {
    const builtIn = builtInImageInfo(image, this.#imageHost);
    if (builtIn !== null) return builtIn;
    try {
      return toImageInfo(await this.#deps.images.pull(image, { credentials }));
    } catch (error) {
      if (!(error instanceof ImageError)) throw error;
      const kind = error.kind === "invalidName" ? "invalidImage" : "imagePull";
      throw new RuntimeError(kind, error.message, { cause: error });
    }
  }

  async imageStatus(image: string): Promise<ImageInfo | null> {
    const builtIn = builtInImageInfo(image, this.#imageHost);
    if (builtIn !== null) return builtIn;
    const stored = await this.#deps.images.find(image);
    return stored === null ? null : toImageInfo(stored);
  }

  async listImages(): Promise<ImageInfo[]> {
    return (await this.#deps.images.list()).map(toImageInfo);
  }

  async removeImage(id: string): Promise<void> {
    await this.#deps.images.remove(id);
  }

  #cgroupOf({ podUid }: Sandbox, config: SandboxConfig | undefined, container?: string): string {
    const { cluster, node } = this.#config;
    const pod = { uid: podUid, qosClass: config?.isolation?.qosClass ?? "BestEffort" } as const;
    return podCgroup({ cluster, node, pod, ...(container === undefined ? {} : { container }) });
  }

  #markerEnv(sandboxId: string): Record<string, string> {
    return { ...this.#config.marks, SAUROPOD_CONTAINER_OF: this.#config.owner, SAUROPOD_SANDBOX_ID: sandboxId };
  }

  /** Creates the handle of a running container. @param ended null if an earlier kubelet started it */
  #handle(
    instance: ContainerInstance,
    process: ContainerProcess,
    ended: Promise<number> | null,
    group: Cgroup,
    program: PlannedProgram & { readonly image: ResolvedImage },
  ): ContainerHandle {
    const { disk, launcher } = this.#deps;
    const hasOneUser = this.#config.ids === "one" && program.spec.uid === 0;
    const first = process.first ?? process.pid;
    /** Checking the shim guards against PID reuse: the init process's PID is valid while its shim is alive. */
    async function send(signal: string): Promise<void> {
      if (await isAlive(disk, process)) await launcher.signal([first], signal);
    }
    return {
      process,
      ended,
      async signal(signal) {
        if (signal === "SIGKILL") await send(signal);
        else await launcher.signal(await group.pids(), signal);
      },
      askToEnd: () => send(program.stopSignal ?? defaultStopSignal),
      exec: (options) => this.#exec(instance, first, group, program.spec, options),
      attachStdin: () => launcher.attachStdin(instance.directory),
      resizeTerminal: ({ height, width }) => launcher.resizeTerminal(first, height, width),
      async end(): Promise<ContainerExit | null> {
        const { exitCode } = await launcher.state(instance.directory);
        if (exitCode === null) return null;
        // Report OOMKilled only if the main process was killed. It may survive the OOM kill of a child.
        const isOutOfMemory = exitCode === sigkillExitCode && await group.oomKills() > 0;
        if (isOutOfMemory) return { exitCode, reason: "OOMKilled" };
        const cause = hasOneUser && exitCode !== 0
          ? await diagnoseSingleUidFailure(program.image, instance.directory, disk)
          : null;
        return { exitCode, ...(cause === null ? {} : { cause }) };
      },
      sweep: () => this.#sweep(instance, group, process),
      updateResources: (resources) => group.update(resources),
      stats: async () => {
        const cgroupUsage = usageOf(await group.stats());
        // Rootless, cgroup counters exist only for delegated controllers, so fall back to per-process usage.
        const isComplete = cgroupUsage.cpuMicros !== undefined && cgroupUsage.memory !== undefined;
        return isComplete ? cgroupUsage : { ...await this.#usage.of([process.first ?? process.pid]), ...cgroupUsage };
      },
    };
  }

  async #exec(
    { sandbox }: ContainerInstance,
    pid: number,
    group: Cgroup,
    program: ProgramSpec,
    { command, stdin, tty, size }: ExecOptions,
  ): Promise<ExecSession> {
    const terminal = tty ? { rows: size?.height ?? 24, columns: size?.width ?? 80 } : null;
    const env = tty ? { TERM: "xterm", ...program.env } : program.env;
    try {
      const process = await this.#deps.launcher.exec({
        ...program,
        argv: command,
        env,
        pid,
        cgroups: group.directories,
        hasOwnUsers: hasOwnUsers(sandbox),
        terminal,
        stdin,
      });
      return { ...process, resize: ({ height, width }) => process.resize(height, width) };
    } catch (error) {
      throw startError(error);
    }
  }
}

function sandboxDirectory(podDirectory: string, { attempt }: Sandbox): string {
  return `${podDirectory}/sandbox-${attempt}`;
}

/** Returns the CNI arguments that describe a pod, under the names that all runtimes use. */
function argumentsOf({ id, podUid, namespace, name }: Sandbox): Record<string, string> {
  return {
    K8S_POD_NAMESPACE: namespace,
    K8S_POD_NAME: name,
    K8S_POD_INFRA_CONTAINER_ID: id,
    K8S_POD_UID: podUid,
  };
}

/** Returns `pods/UID` for the container directory `pods/UID/containers/NAME/ATTEMPT`. */
function podDirectoryOf({ directory }: ContainerInstance): string {
  return directory.split("/").slice(0, -3).join("/");
}

/** The files must be world-readable, because containers can run as any user. */
const worldReadableMode = 0o644;

/** Writes the /etc/hostname and /etc/resolv.conf that the pod's containers share. */
async function writeNameFiles(disk: Disk, directory: string, { hostname, isolation }: SandboxConfig): Promise<void> {
  await replaceFile(disk, `${directory}/hostname`, utf8(`${hostname}\n`), worldReadableMode);
  if (isolation === undefined) return;
  await replaceFile(disk, `${directory}/resolv.conf`, utf8(formatResolvConf(isolation.dns)), worldReadableMode);
}

function hasOwnUsers({ config }: Readonly<SandboxRecord>): boolean {
  return config?.isolation?.hostUsers === false;
}

function pidNamespaceOf(config: SandboxConfig | undefined): "own" | "sandbox" | "host" {
  if (config?.isolation?.hostPid) return "host";
  return config?.isolation?.sharePid ? "sandbox" : "own";
}

function startError(error: unknown): RuntimeError {
  if (error instanceof RuntimeError) return error;
  const message = errorMessage(error);
  return new RuntimeError(error instanceof LaunchError ? "start" : "failed", message, { cause: error });
}
