import { fromUtf8 } from "../../../base/bytes.ts";
import { errorMessage } from "../../../base/errors.ts";
import type { Mutable } from "../../../base/objects.ts";
import { KeyedMutex, Mutex, raceTimeout } from "../../../platform/async/mod.ts";
import type { Platform, Timer } from "../../../platform/mod.ts";
import { isAlive } from "../../../platform/process_id.ts";
import { type AddressPool, createAddressPool } from "../../core/address_pool.ts";
import { createDiskMeter, type DiskMeter } from "../../disk_meter.ts";
import { readTail } from "../../files.ts";
import * as limits from "../../limits.ts";
import type { HostMounts, RuntimeStats, UsageStats } from "../host_types.ts";
import { newContainerRecord, newId } from "../records.ts";
import {
  type ContainerConfig,
  type ContainerRuntime,
  type ContainerStorage,
  type ExecOptions,
  type ExecSession,
  exitAtPowerLoss,
  type ImageInfo,
  type LogChunk,
  type LogCursor,
  type RegistryCredentials,
  type Resources,
  type RuntimeContainer,
  RuntimeError,
  type Sandbox,
  type SandboxConfig,
  type TerminalSize,
} from "../types.ts";
import { PodLogs } from "../pod_logs.ts";
import type {
  ContainerExit,
  ContainerHandle,
  ContainerInstance,
  ContainerProcess,
  Driver,
  SandboxRecord,
  StartedSandbox,
} from "./driver.ts";
import { SandboxWatch } from "./sandbox_watch.ts";
import { LogPump } from "./log_pump.ts";
import { containerDirectory, podDirectory, readPods, saveContainer, saveProcess, saveSandbox } from "./records.ts";

export interface LocalRuntimeConfig {
  /** The absolute directory that holds all of this runtime's files. */
  readonly dataDirectory: string;
  /** The range from which pod IPs are allocated. */
  readonly podCidr: string;
  readonly nodeAddress: string;
}

export type LocalRuntimeDeps = Pick<Platform, "clock" | "timers" | "random" | "disk" | "log">;

interface TrackedContainer {
  readonly container: Mutable<RuntimeContainer>;
  readonly instance: ContainerInstance;
  readonly pump: LogPump;
  /** Null until the container has started. */
  handle: ContainerHandle | null;
  /** The timer for the next check on a container that is not this process's child. */
  poll: Timer | null;
  /** Whether a caller is waiting for the container to stop. */
  isAwaited: boolean;
  readonly ended: PromiseWithResolvers<void>;
  /** The running exec sessions, which are killed when the container exits. */
  readonly sessions: Set<ExecSession>;
  /** The clients that follow the container's log. Each promise resolves when one has finished. */
  readonly readers: Set<Promise<void>>;
  /** Serializes writes of container.json. */
  readonly saves: Mutex;
}

/** The exit code after SIGKILL (128 + 9). */
const sigkillExitCode = 137;
/** The code containerd reports when the program could not be started. */
const startErrorCode = 128;

/**
 * Tracks the identity, state, logs and exits of the containers that a driver runs on this host. Containers survive the
 * kubelet, which re-adopts them from its records by PID and start time.
 */
export class LocalRuntime implements ContainerRuntime {
  readonly name: string;
  readonly version: string;
  readonly reachable = true;
  readonly isolates: boolean;
  readonly mounts?: HostMounts;
  /** Absent if the driver does not measure usage. */
  readonly stats?: () => Promise<RuntimeStats>;
  onChange: (podUid: string) => void = () => {};
  readonly #config: LocalRuntimeConfig;
  readonly #driver: Driver;
  readonly #deps: LocalRuntimeDeps;
  readonly #addresses: AddressPool;
  readonly #meter: DiskMeter;
  readonly #logs: PodLogs;
  /** Serializes the calls for each sandbox, since two that stop it at once would both free its address. */
  readonly #mutex = new KeyedMutex();
  readonly #sandboxes = new Map<string, Mutable<SandboxRecord>>();
  readonly #containers = new Map<string, TrackedContainer>();
  readonly #sandboxWatch: SandboxWatch;
  /** The exits of containers and sandboxes that are still being recorded. */
  readonly #pendingExits = new Set<Promise<void>>();
  #stopped = false;

  constructor(config: LocalRuntimeConfig, driver: Driver, deps: LocalRuntimeDeps) {
    this.name = driver.name;
    this.version = driver.version;
    this.isolates = driver.isolates;
    if (driver.mounts !== undefined) this.mounts = driver.mounts;
    if (driver.sandboxStats !== undefined) this.stats = () => this.#stats();
    this.#config = config;
    this.#driver = driver;
    this.#deps = deps;
    this.#addresses = createAddressPool(config.podCidr);
    this.#logs = new PodLogs(config.dataDirectory, deps.disk);
    this.#meter = createDiskMeter(deps.disk, deps.clock);
    this.#sandboxWatch = new SandboxWatch(deps, (id) => this.#onSandboxLost(id));
  }

  async start(): Promise<void> {
    const { disk } = this.#deps;
    await disk.mkdir(`${this.#config.dataDirectory}/pods`);
    await this.#logs.open();
    await this.#driver.start();
    const found = await readPods(disk, this.#config.dataDirectory);
    // A problem with one pod must not keep the kubelet from starting.
    const report = (pod: Sandbox) => (error: unknown) => {
      this.#deps.log.error("failed to adopt a running pod", {
        pod: `${pod.namespace}/${pod.name}`,
        error: String(error),
      });
    };
    for (const sandbox of found.sandboxes) await this.#adoptSandbox({ ...sandbox }).catch(report(sandbox));
    for (const { stored, process, directory } of found.containers) {
      const sandbox = this.#sandboxes.get(stored.container.sandboxId);
      // An earlier kubelet crashed after removing this container's sandbox.
      if (sandbox === undefined) continue;
      await this.#adopt(
        { ...stored.container },
        { id: stored.container.id, directory, config: stored.config, sandbox },
        process,
      ).catch(report(sandbox));
    }
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#sandboxWatch.stop();
    await Promise.all(this.#pendingExits);
    for (const live of this.#containers.values()) {
      live.poll?.cancel();
      for (const session of live.sessions) session.kill();
      await live.pump.stop();
    }
    await this.#driver.stop();
  }

  async runPodSandbox(config: SandboxConfig): Promise<Sandbox> {
    // The pod's sandboxes share a cgroup, which the release of an earlier one kills.
    for (const { id } of await this.listPodSandboxes(config.podUid)) await this.#mutex.run(id, async () => {});
    const ip = config.hostNetwork ? this.#config.nodeAddress : this.#addresses.take();
    if (ip === null) throw new RuntimeError("exhausted", `no address is free in ${this.#config.podCidr}`);
    const sandbox: Sandbox = {
      id: newId(this.#deps.random),
      podUid: config.podUid,
      namespace: config.namespace,
      name: config.name,
      attempt: config.attempt,
      state: "ready",
      createdAtMs: this.#deps.clock.now(),
      ip,
    };
    const { disk } = this.#deps;
    const root = this.#config.dataDirectory;
    let record: SandboxRecord = { ...sandbox, config };
    let made: StartedSandbox | null;
    try {
      // Save the record first, so that the sandbox can be cleaned up if the kubelet crashes now.
      await saveSandbox(disk, root, record);
      made = await this.#driver.runSandbox(sandbox, config, podDirectory(root, config.podUid));
      if (made !== null) {
        const { ip: given = ip, ended: _, ...holder } = made;
        record = { ...record, holder, ip: given, ...(given === ip ? {} : { reserved: ip }) };
        await saveSandbox(disk, root, record);
      }
    } catch (error) {
      await this.#driver.endSandbox(record, podDirectory(root, config.podUid)).catch(() => {});
      await disk.remove(`${podDirectory(root, config.podUid)}/sandbox-${config.attempt}.json`).catch(() => {});
      if (!config.hostNetwork) this.#addresses.free(ip);
      if (error instanceof RuntimeError) throw error;
      throw new RuntimeError("failed", errorMessage(error), { cause: error });
    }
    this.#sandboxes.set(sandbox.id, { ...record });
    if (made !== null) this.#sandboxWatch.add(sandbox.id, made, made.ended);
    return { ...sandbox, ip: record.ip };
  }

  stopPodSandbox(id: string): Promise<void> {
    return this.#mutex.run(id, () => this.#stopSandbox(id));
  }

  async #stopSandbox(id: string): Promise<void> {
    const sandbox = this.#sandboxes.get(id);
    if (sandbox === undefined || sandbox.state === "notReady") return;
    for (const live of this.#containersOf(id)) {
      if (live.container.state !== "running") continue;
      await live.handle?.signal("SIGKILL");
      await this.#waitForExit(live);
    }
    await this.#releaseSandbox(sandbox);
  }

  async #releaseSandbox(sandbox: Mutable<SandboxRecord>): Promise<void> {
    await this.#driver.endSandbox(sandbox, podDirectory(this.#config.dataDirectory, sandbox.podUid));
    this.#sandboxWatch.remove(sandbox.id);
    sandbox.state = "notReady";
    if (sandbox.ip !== this.#config.nodeAddress) this.#addresses.free(sandbox.reserved ?? sandbox.ip);
    await saveSandbox(this.#deps.disk, this.#config.dataDirectory, sandbox);
  }

  /** Releases a sandbox whose process has died. No container can join it any more, so its pod starts over in a new one. */
  #onSandboxLost(id: string): void {
    const releasing = this.#mutex.run(id, async () => {
      const sandbox = this.#sandboxes.get(id);
      if (sandbox?.state !== "ready") return;
      const { log } = this.#deps;
      const pod = `${sandbox.namespace}/${sandbox.name}`;
      log.warn("the process of a pod sandbox has died, so the sandbox will be re-created", { pod });
      // The state changes first, so that the containers that die now are not restarted in this sandbox.
      sandbox.state = "notReady";
      await this.#releaseSandbox(sandbox).catch((error) => {
        log.warn("failed to release a pod sandbox", { pod, error: String(error) });
      });
      this.onChange(sandbox.podUid);
    }).finally(() => this.#pendingExits.delete(releasing));
    this.#pendingExits.add(releasing);
  }

  async removePodSandbox(id: string): Promise<void> {
    const sandbox = this.#sandboxes.get(id);
    if (sandbox === undefined) return;
    await this.stopPodSandbox(id);
    for (const live of this.#containersOf(id)) await this.removeContainer(live.container.id);
    this.#sandboxes.delete(id);
    const { disk } = this.#deps;
    const last = ![...this.#sandboxes.values()].some((each) => each.podUid === sandbox.podUid);
    const directory = podDirectory(this.#config.dataDirectory, sandbox.podUid);
    if (last) await disk.remove(this.#logs.directoryOf(sandbox), { recursive: true });
    if (last) await disk.remove(directory, { recursive: true });
    else await disk.remove(`${directory}/sandbox-${sandbox.attempt}.json`);
  }

  async listPodSandboxes(podUid?: string): Promise<Sandbox[]> {
    const all = [...this.#sandboxes.values()].filter((each) => podUid === undefined || each.podUid === podUid);
    return all.map(({ config: _, holder: __, reserved: ___, ...sandbox }) => sandbox).sort((a, b) =>
      b.attempt - a.attempt
    );
  }

  async createContainer(sandboxId: string, config: ContainerConfig): Promise<string> {
    const sandbox = this.#sandboxes.get(sandboxId);
    if (sandbox === undefined || sandbox.state !== "ready") {
      throw new RuntimeError("notFound", `no ready sandbox ${sandboxId}`);
    }
    const imageId = await this.#driver.imageIdOf(config);
    const { disk } = this.#deps;
    const directory = containerDirectory(this.#config.dataDirectory, sandbox.podUid, config.name, config.attempt);
    const container = newContainerRecord(sandbox, config, imageId, this.#deps);
    // Discard any files that a crashed kubelet left for this attempt.
    const record = async () => {
      await disk.remove(directory, { recursive: true });
      await disk.mkdir(directory);
      await saveContainer(disk, directory, { container, config });
    };
    const logs = `${this.#logs.directoryOf(sandbox)}/${config.name}`;
    await Promise.all([record(), disk.mkdir(logs).then(() => this.#logs.link(sandbox, container))]);
    this.#track({ ...container }, { id: container.id, directory, config, sandbox }, this.#logs.fileOf(sandbox, config));
    return container.id;
  }

  async startContainer(id: string): Promise<void> {
    const live = this.#find(id);
    if (live.container.state !== "created") return;
    const { disk, clock } = this.#deps;
    let handle: ContainerHandle | null = null;
    try {
      await live.pump.open();
      handle = live.handle = await this.#driver.startContainer(this.#withTarget(live.instance));
      live.container.state = "running";
      live.container.startedAtMs = clock.now();
      void handle.ended?.then((exitCode) => this.#onExit(live, { exitCode }));
      await saveProcess(disk, live.instance.directory, handle.process);
      await this.#save(live);
    } catch (error) {
      if (handle !== null) {
        await handle.signal("SIGKILL");
        throw error;
      }
      const message = errorMessage(error);
      await live.pump.stop();
      Object.assign(live.container, {
        state: "exited",
        startedAtMs: 0,
        finishedAtMs: clock.now(),
        exitCode: startErrorCode,
        reason: "StartError",
        message: `failed to start container: ${message}`,
      });
      live.ended.resolve();
      await this.#save(live).catch(() => {});
      if (error instanceof RuntimeError) throw error;
      throw new RuntimeError("failed", message, { cause: error });
    }
  }

  async stopContainer(id: string, graceMs: number): Promise<void> {
    const live = this.#containers.get(id);
    if (live === undefined || live.container.state !== "running") return;
    // Many programs take a second SIGTERM as an order to skip their shutdown.
    if (!live.isAwaited) await live.handle?.askToEnd();
    const { timers, log } = this.#deps;
    const kill = () => {
      live.handle?.signal("SIGKILL").catch((error) => {
        log.warn("cannot kill a container", { id, error: String(error) });
        if (live.container.state === "running" && !this.#stopped) timer = timers.schedule(limits.killWaitMs, kill);
      });
    };
    let timer = timers.schedule(graceMs, kill);
    await this.#waitForExit(live);
    timer.cancel();
  }

  async removeContainer(id: string): Promise<void> {
    const live = this.#containers.get(id);
    if (live === undefined) return;
    if (live.container.state === "running") {
      await live.handle?.signal("SIGKILL");
      await this.#waitForExit(live);
    }
    live.poll?.cancel();
    await live.pump.stop();
    if (live.readers.size > 0) {
      await raceTimeout(this.#deps.timers, limits.logDrainTimeoutMs, Promise.all(live.readers), () => {});
    }
    this.#containers.delete(id);
    await Promise.all([this.#driver.removeContainer(live.instance), this.#logs.unlink(id), live.pump.removeLog()]);
    // A container is listed as exited before that is saved, and the save creates a file in this directory.
    await live.saves.run(() => this.#deps.disk.remove(live.instance.directory, { recursive: true }));
  }

  async listContainers(podUid?: string): Promise<RuntimeContainer[]> {
    const all = [...this.#containers.values()].map((live) => live.container);
    return all.filter((each) => podUid === undefined || each.podUid === podUid).map((each) => ({ ...each }))
      .sort((a, b) => b.createdAtMs - a.createdAtMs || b.attempt - a.attempt);
  }

  async exec(id: string, options: ExecOptions): Promise<ExecSession> {
    const live = this.#find(id);
    if (live.container.state !== "running" || live.handle === null) {
      throw new RuntimeError("notFound", `container ${id} is not running`);
    }
    if (options.command.length === 0) {
      throw new RuntimeError("start", "you must specify at least 1 command for the container");
    }
    const session = await live.handle.exec(options);
    live.sessions.add(session);
    void session.exitCode.finally(() => live.sessions.delete(session)).catch(() => {});
    return session;
  }

  attachStdin(id: string): WritableStream<Uint8Array> | null {
    const live = this.#find(id);
    return live.instance.config.stdin ? live.handle?.attachStdin() ?? null : null;
  }

  async resizeTerminal(id: string, size: TerminalSize): Promise<void> {
    await this.#find(id).handle?.resizeTerminal?.(size);
  }

  async flushLog(id: string): Promise<void> {
    await this.#find(id).pump.flush();
  }

  holdLog(id: string, read: Promise<void>): void {
    const readers = this.#containers.get(id)?.readers;
    readers?.add(read);
    void read.then(() => readers?.delete(read));
  }

  readLog(id: string, cursor: LogCursor | null): Promise<LogChunk> {
    return this.#find(id).pump.read(cursor);
  }

  async updateSandboxResources(id: string, resources: Resources): Promise<void> {
    const sandbox = this.#sandboxes.get(id);
    if (sandbox === undefined) throw new RuntimeError("notFound", `no sandbox ${id}`);
    await this.#driver.updateSandbox?.(sandbox, resources);
  }

  /** Resolves the target of an ephemeral container to the PID whose namespace it joins. */
  #withTarget(instance: ContainerInstance): ContainerInstance {
    const target = instance.config.isolation?.processesOf;
    if (target === undefined) return instance;
    const process = this.#find(target).handle?.process;
    if (process === undefined) throw new RuntimeError("start", `its target container ${target} is not running`);
    return { ...instance, processesOf: process.first ?? process.pid };
  }

  async updateResources(id: string, resources: Resources): Promise<void> {
    const { handle } = this.#find(id);
    if (handle === null) throw new RuntimeError("notFound", `container ${id} is not running`);
    await handle.updateResources(resources);
  }

  pullImage(image: string, credentials: readonly RegistryCredentials[] = []): Promise<ImageInfo> {
    return this.#driver.pullImage(image, credentials);
  }

  imageStatus(image: string): Promise<ImageInfo | null> {
    return this.#driver.imageStatus(image);
  }

  listImages(): Promise<ImageInfo[]> {
    return this.#driver.listImages();
  }

  removeImage(id: string): Promise<void> {
    return this.#driver.removeImage(id);
  }

  async containerStorage(podUid: string): Promise<ContainerStorage[]> {
    const all = [...this.#containers.values()].filter(({ container }) => container.podUid === podUid);
    return await Promise.all(all.map(async ({ container, instance, pump }) => {
      const written = await this.#meter.measure(this.#driver.writableDirectory(instance));
      const writableBytes = written.bytes + await this.#grownFiles(instance);
      return { name: container.name, writableBytes, writableFiles: written.files, logBytes: await pump.size() };
    }));
  }

  /** Returns the size of kubelet-managed mounts such as /etc/hosts, which a container can grow on the node's disk. */
  async #grownFiles({ config, sandbox }: ContainerInstance): Promise<number> {
    const pod = podDirectory(this.#config.dataDirectory, sandbox.podUid);
    const paths = [
      ...config.mounts.map(({ hostPath }) => hostPath).filter((path) =>
        path.startsWith(`${pod}/`) && !path.startsWith(`${pod}/volumes/`)
      ),
      ...["hostname", "resolv.conf"].map((name) => `${pod}/sandbox-${sandbox.attempt}/${name}`),
    ];
    const sizes = await Promise.all(paths.map(async (path) => (await this.#deps.disk.stat(path))?.size ?? 0));
    // The kubelet's own writes to these files are far smaller, and are not charged to the pod.
    return sizes.filter((size) => size > limits.maxTerminationMessageBytes).reduce((sum, size) => sum + size, 0);
  }

  async nodeStats(): Promise<UsageStats> {
    return await this.#driver.nodeStats?.() ?? {};
  }

  /** Measures the running sandboxes and containers, omitting those that exit during the measurement. */
  async #stats(): Promise<RuntimeStats> {
    const sandboxes = [...this.#sandboxes.values()].filter(({ state }) => state === "ready");
    const running = [...this.#containers.values()].filter(({ container }) => container.state === "running");
    const sandboxStats = sandboxes.map(async (sandbox) => {
      const stats = await this.#driver.sandboxStats?.(sandbox);
      return stats === undefined ? [] : [{ id: sandbox.id, ...stats }];
    });
    const containerStats = running.map(async ({ container, handle, pump }) => {
      const stats = await handle?.stats?.();
      if (stats === undefined) return [];
      return [{ id: container.id, ...stats, logBytes: await pump.size() }];
    });
    return {
      takenAtMs: this.#deps.clock.now(),
      sandboxes: (await settled(sandboxStats)).flat(),
      containers: (await settled(containerStats)).flat(),
    };
  }

  #find(id: string): TrackedContainer {
    const live = this.#containers.get(id);
    if (live === undefined) throw new RuntimeError("notFound", `no container ${id}`);
    return live;
  }

  #containersOf(sandboxId: string): TrackedContainer[] {
    return [...this.#containers.values()].filter((live) => live.container.sandboxId === sandboxId);
  }

  #track(container: Mutable<RuntimeContainer>, instance: ContainerInstance, logPath: string): TrackedContainer {
    const { directory, config } = instance;
    const send = async (signal: "SIGSTOP" | "SIGCONT") => {
      if (live.handle?.process.boundsOutput !== true) await live.handle?.signal(signal);
    };
    const pauseControl = { pause: () => send("SIGSTOP"), resume: () => send("SIGCONT") };
    const live: TrackedContainer = {
      container,
      instance,
      pump: new LogPump({ directory, logPath, interactive: config.stdin || config.tty }, pauseControl, this.#deps),
      handle: null,
      poll: null,
      isAwaited: false,
      ended: Promise.withResolvers(),
      sessions: new Set(),
      readers: new Set(),
      saves: new Mutex(),
    };
    this.#containers.set(container.id, live);
    return live;
  }

  /** Saves container.json. Writes are serialized, because a short program can exit while its start is being saved. */
  #save(live: TrackedContainer): Promise<void> {
    const { directory, config } = live.instance;
    return live.saves.run(() => saveContainer(this.#deps.disk, directory, { container: live.container, config }));
  }

  /** Adopts an earlier kubelet's sandbox. An unusable one, as after a reboot, is released so that it is recreated. */
  async #adoptSandbox(sandbox: Mutable<SandboxRecord>): Promise<void> {
    this.#sandboxes.set(sandbox.id, sandbox);
    if (sandbox.state !== "ready") return;
    const root = this.#config.dataDirectory;
    if (sandbox.holder === undefined || await isAlive(this.#deps.disk, sandbox.holder)) {
      const fault = await this.#driver.findFault?.(sandbox, podDirectory(root, sandbox.podUid)) ?? null;
      if (fault === null) {
        if (sandbox.holder !== undefined) this.#sandboxWatch.add(sandbox.id, sandbox.holder, Promise.resolve());
        return void this.#addresses.take(sandbox.reserved ?? sandbox.ip);
      }
      this.#deps.log.warn("pod sandbox is unusable and will be re-created", {
        pod: `${sandbox.namespace}/${sandbox.name}`,
        why: fault,
      });
    }
    sandbox.state = "notReady";
    await this.#driver.endSandbox(sandbox, podDirectory(root, sandbox.podUid));
    await saveSandbox(this.#deps.disk, root, sandbox);
  }

  /** Adopts an earlier kubelet's container, which may be running, exited or never started. */
  async #adopt(
    container: Mutable<RuntimeContainer>,
    instance: ContainerInstance,
    process: ContainerProcess | null,
  ): Promise<void> {
    const { disk, log } = this.#deps;
    const legacyLogPath = `${instance.directory}/log`;
    const logPath = await disk.stat(legacyLogPath) === null
      ? this.#logs.fileOf(instance.sandbox, container)
      : legacyLogPath;
    await disk.mkdir(logPath.slice(0, logPath.lastIndexOf("/")));
    const live = this.#track(container, instance, logPath);
    if (container.state === "exited") {
      live.ended.resolve();
      // Open and close the pump to load the log's state for readers.
      await live.pump.open();
      return await live.pump.stop();
    }
    if (container.state === "created") {
      // The kubelet may have crashed between starting the container and recording that, so kill any leftovers.
      await this.#driver.sweepUnstarted(instance);
      await this.#driver.removeContainer(instance);
      this.#containers.delete(container.id);
      await this.#logs.unlink(container.id);
      return await this.#deps.disk.remove(instance.directory, { recursive: true });
    }
    try {
      if (process === null) await this.#driver.sweepUnstarted(instance);
      else live.handle = await this.#driver.adopt(instance, process);
    } catch (error) {
      // The image may have been removed. Without a handle the container counts as killed, and may be restarted.
      log.warn("failed to adopt a container: killing it", { id: container.id, error: String(error) });
      await this.#driver.sweepUnstarted(instance);
    }
    await live.pump.open();
    const hasLostPower = instance.sandbox.state !== "ready" && !await this.#isShimAlive(live);
    void (hasLostPower ? this.#onExit(live, exitAtPowerLoss) : this.#watchAdopted(live));
  }

  /** Waits for a container that has been signalled to exit. */
  async #waitForExit(live: TrackedContainer): Promise<void> {
    live.isAwaited = true;
    if (live.poll !== null) {
      live.poll.cancel();
      void this.#watchAdopted(live);
    }
    await live.ended.promise;
  }

  /** Polls an adopted container, which is not a child and so cannot be waited on. Polls faster while it is stopping. */
  async #watchAdopted(live: TrackedContainer): Promise<void> {
    live.poll = null;
    if (this.#stopped) return;
    if (await this.#isShimAlive(live)) {
      if (this.#stopped) return;
      const waitMs = live.isAwaited ? limits.adoptedStoppingPollMs : limits.adoptedPollMs;
      live.poll = this.#deps.timers.schedule(waitMs, () => void this.#watchAdopted(live));
      return;
    }
    await this.#onExit(live, { exitCode: sigkillExitCode });
  }

  async #isShimAlive({ handle }: TrackedContainer): Promise<boolean> {
    return handle !== null && await isAlive(this.#deps.disk, handle.process);
  }

  #onExit(live: TrackedContainer, exit: ContainerExit): Promise<void> {
    const ending = this.#recordExit(live, exit).finally(() => this.#pendingExits.delete(ending));
    this.#pendingExits.add(ending);
    return ending;
  }

  /** Records a container's exit. @param exit used unless the shim has saved the program's own exit code */
  async #recordExit(live: TrackedContainer, exit: ContainerExit): Promise<void> {
    // After stop(), exits are recorded by the next kubelet.
    if (live.container.state !== "running" || this.#stopped) return;
    const { clock, log } = this.#deps;
    let end = exit;
    try {
      await live.handle?.sweep();
      for (const session of live.sessions) session.kill();
      end = await live.handle?.end() ?? end;
      const message = await this.#terminationMessage(live);
      await live.pump.finish();
      Object.assign(live.container, { state: "exited", reason: "", ...end, finishedAtMs: clock.now(), message });
      await this.#save(live);
    } catch (error) {
      // The data directory is missing or the disk is full, but the container has still exited.
      Object.assign(live.container, { state: "exited", ...end, finishedAtMs: clock.now() });
      log.warn("failed to record a container's exit", { id: live.container.id, error: String(error) });
    }
    live.ended.resolve();
    this.onChange(live.container.podUid);
  }

  async #terminationMessage(live: TrackedContainer): Promise<string> {
    const path = this.#driver.terminationFile(live.instance);
    if (path === null) return "";
    return fromUtf8(await readTail(this.#deps.disk, path, limits.maxTerminationMessageBytes));
  }
}

async function settled<T>(work: readonly Promise<T>[]): Promise<T[]> {
  return (await Promise.allSettled(work)).flatMap((each) => each.status === "fulfilled" ? [each.value] : []);
}
