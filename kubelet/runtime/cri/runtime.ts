import { errorMessage } from "../../../base/errors.ts";
import type { DialHttp2 } from "../../../platform/grpc/mod.ts";
import { KeyedMutex } from "../../../platform/async/mod.ts";
import type { Address, ByteConnection, HttpClient, Platform, Timer } from "../../../platform/mod.ts";
import type { RuntimeStats } from "../host_types.ts";
import {
  type ContainerConfig,
  type ContainerRuntime,
  type ContainerStorage,
  type ExecOptions,
  type ExecSession,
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
import { createCriClient, type CriClient, isNotFound, toRuntimeError } from "./client.ts";
import { PodLogs, varLogOf } from "../pod_logs.ts";
import { type BuiltInImageSettings, CriBuiltInImages } from "./built_in.ts";
import { toCriContainerConfig } from "./container_config.ts";
import { ContainerWatch } from "./container_watch.ts";
import { imageStatus, listImages, pullImage, removeImage } from "./images.ts";
import { imageAnnotation, imageIdAnnotation, type PodOwner, specImageAnnotation } from "./labels.ts";
import { criCallMs, logRotationMs } from "./limits.ts";
import { LogFiles } from "./log_files.ts";
import { noPodCgroups, openPodCgroups, type PodCgroups } from "./pod_cgroups.ts";
import { linuxResources } from "./resources.ts";
import { Sandboxes } from "./sandboxes.ts";
import { readStats } from "./stats.ts";
import { type AttachedInput, dialPodPort, execSession, lazyAttachInput } from "./streaming.ts";

export interface CriRuntimeConfig {
  /** The absolute directory under which the runtime writes logs. */
  readonly dataDirectory: string;
  /** The pod CIDR passed to the runtime. Its CNI configuration may use another range. */
  readonly podCidr: string;
  readonly nodeAddress: string;
  readonly node: string;
}

export interface CriConnectionSettings {
  /** The socket of containerd or CRI-O, such as `unix:/run/containerd/containerd.sock`. */
  readonly address: Address;
  /** Together with the node name, this identifies the kubelet's pods in a runtime that several kubelets share. */
  readonly cluster: string;
  readonly dialHttp2: DialHttp2;
  /** If absent, built-in images are pulled like any other image. */
  readonly builtIn?: BuiltInImageSettings;
}

export type CriRuntimeDeps = Pick<Platform, "clock" | "timers" | "disk" | "network" | "log" | "processes">;

/**
 * Creates a runtime backed by containerd, CRI-O or another CRI `runtime.v1` server. All state lives in that server, so
 * a restarted kubelet recovers it from there.
 */
export function createCriRuntime(
  config: CriRuntimeConfig,
  parts: CriConnectionSettings,
  deps: CriRuntimeDeps,
): CriRuntime {
  return new CriRuntime(config, parts, deps);
}

export class CriRuntime implements ContainerRuntime {
  /** Replaced by the runtime's reported name in `start`. */
  name = "cri";
  version = "";
  readonly reachable = true;
  readonly isolates = true;
  onChange: (podUid: string) => void = () => {};
  readonly #config: CriRuntimeConfig;
  readonly #parts: CriConnectionSettings;
  readonly #deps: CriRuntimeDeps;
  readonly #client: CriClient;
  readonly #http: HttpClient;
  readonly #owner: PodOwner;
  readonly #builtIn: CriBuiltInImages | null;
  #sandboxes: Sandboxes;
  readonly #watch: ContainerWatch;
  readonly #stops = new KeyedMutex();
  readonly #logs = new Map<string, LogFiles>();
  readonly #attached = new Map<string, AttachedInput>();
  #rotation: Timer | null = null;
  #rotating: Promise<void> = Promise.resolve();
  #stopped = false;

  constructor(config: CriRuntimeConfig, parts: CriConnectionSettings, deps: CriRuntimeDeps) {
    this.#owner = { cluster: parts.cluster, node: config.node };
    this.#parts = parts;
    this.#config = config;
    this.#deps = deps;
    this.#client = createCriClient(parts.address, { ...deps, ...parts });
    this.#builtIn = parts.builtIn === undefined
      ? null
      : new CriBuiltInImages(config.dataDirectory, parts.builtIn, this.#client, deps);
    this.#http = deps.network.http.client({});
    this.#sandboxes = this.#sandboxesIn(noPodCgroups);
    this.#watch = new ContainerWatch(this.#owner, this.#client, deps);
  }

  async start(): Promise<void> {
    await this.#openPodLogs();
    const { podCidr, node } = this.#config;
    const { address, cluster } = this.#parts;
    const { runtime_name: name, runtime_version: version } = await this.#client.call("Version", {}).catch((error) => {
      const reason = errorMessage(error);
      const message =
        `No container runtime answers at ${address}: ${reason}. Start containerd or CRI-O, or name its socket`;
      throw new RuntimeError("failed", message, { cause: error });
    });
    this.name = name;
    this.version = version;
    await this.#client.call("UpdateRuntimeConfig", { runtime_config: { network_config: { pod_cidr: podCidr } } });
    this.#sandboxes = this.#sandboxesIn(await openPodCgroups({ cluster, node }, this.#client, this.#deps));
    await this.#watch.start((podUid) => this.onChange(podUid));
    this.#scheduleRotation();
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#rotation?.cancel();
    await this.#watch.stop();
    await this.#rotating;
    this.#client.close();
    this.#http.close();
  }

  runPodSandbox(config: SandboxConfig): Promise<Sandbox> {
    if (config.isolation?.hostUsers === false) {
      throw new RuntimeError("unsupported", "hostUsers: false is not supported with --runtime cri");
    }
    return this.#sandboxes.run(config);
  }

  stopPodSandbox(id: string): Promise<void> {
    // containerd tears a sandbox's network down in each concurrent call, and all but the first may then fail.
    return this.#stops.run(id, () => this.#ignoreNotFound(this.#client.call("StopPodSandbox", { pod_sandbox_id: id })));
  }

  async removePodSandbox(id: string): Promise<void> {
    const config = await this.#sandboxes.configOf(id);
    await this.stopPodSandbox(id);
    await this.#ignoreNotFound(this.#client.call("RemovePodSandbox", { pod_sandbox_id: id }));
    if (config !== null) await this.#sandboxes.cleanUp(config);
  }

  listPodSandboxes(podUid?: string): Promise<Sandbox[]> {
    return this.#asRuntimeError(this.#sandboxes.list(podUid));
  }

  async createContainer(sandboxId: string, asked: ContainerConfig): Promise<string> {
    const sandbox = await this.#sandboxes.configOf(sandboxId);
    if (sandbox === null) throw new RuntimeError("notFound", `no sandbox ${sandboxId}`);
    const { config, annotations } = await this.#withBuiltIn(asked, sandboxId, sandbox.podUid);
    const { name, attempt, isolation } = config;
    await this.#deps.disk.mkdir(`${this.#sandboxes.logDirectory(sandbox)}/${name}`);
    const needsImageUser = isolation?.user.gid !== undefined && isolation.user.uid === undefined;
    const image = needsImageUser ? await this.imageStatus(config.image) : null;
    const place = {
      owner: this.#owner,
      sandbox,
      annotations: { ...annotations, [specImageAnnotation]: asked.image },
      logPath: `${name}/${attempt}.log`,
      imageUser: image?.user?.split(":")[0] ?? "",
    };
    const { container_id: id } = await this.#asRuntimeError(this.#client.call("CreateContainer", {
      pod_sandbox_id: sandboxId,
      config: toCriContainerConfig(config, place),
      sandbox_config: this.#sandboxes.criConfig(sandbox),
    }));
    await this.#podLogs().link(sandbox, { id, name, attempt });
    return id;
  }

  async #withBuiltIn(config: ContainerConfig, sandboxId: string, podUid: string) {
    const image = this.#builtIn?.find(config.image) ?? null;
    if (this.#builtIn === null || image === null) return { config, annotations: {} };
    const sandbox = (await this.listPodSandboxes(podUid)).find(({ id }) => id === sandboxId);
    if (sandbox === undefined) throw new RuntimeError("notFound", `no sandbox ${sandboxId}`);
    return {
      config: await this.#asRuntimeError(this.#builtIn.configOf(config, image, sandbox, this.#config.node)),
      annotations: { [imageAnnotation]: config.image, [imageIdAnnotation]: image.id },
    };
  }

  #builtInInfo(image: string): ImageInfo | null {
    const found = this.#builtIn?.find(image) ?? null;
    return found === null ? null : { id: found.id, sizeBytes: 0 };
  }

  async startContainer(id: string): Promise<void> {
    await this.#asRuntimeError(this.#client.call("StartContainer", { container_id: id }), "start");
  }

  stopContainer(id: string, graceMs: number): Promise<void> {
    const timeout = Math.ceil(graceMs / 1000);
    const call = this.#client.call("StopContainer", { container_id: id, timeout }, timeout * 1000 + criCallMs);
    return this.#ignoreNotFound(call);
  }

  async removeContainer(id: string): Promise<void> {
    const logs = await this.#logsOf(id);
    await this.#ignoreNotFound(this.#client.call("RemoveContainer", { container_id: id }));
    this.#logs.delete(id);
    this.#attached.delete(id);
    await logs?.remove();
    await this.#podLogs().unlink(id);
  }

  listContainers(podUid?: string): Promise<RuntimeContainer[]> {
    return this.#asRuntimeError(this.#watch.list(podUid));
  }

  async exec(id: string, options: ExecOptions): Promise<ExecSession> {
    const { command, stdin, tty } = options;
    const request = { container_id: id, cmd: command, stdin, tty, stdout: true, stderr: !tty };
    const { url } = await this.#asRuntimeError(this.#client.call("Exec", request));
    return await execSession(this.#http, url, options);
  }

  attachStdin(id: string): WritableStream<Uint8Array> | null {
    const container = this.#watch.get(id);
    if (container?.stdin !== true) return null;
    const { tty } = container;
    const attached = lazyAttachInput(this.#http, tty, async () => {
      const { url } = await this.#asRuntimeError(this.#client.call("Attach", { container_id: id, stdin: true, tty }));
      return url;
    });
    this.#attached.set(id, attached);
    return attached.stdin;
  }

  /** Resizes the terminal of the client that attached last. */
  async resizeTerminal(id: string, size: TerminalSize): Promise<void> {
    await this.#attached.get(id)?.resize(size);
  }

  async dialPort(podUid: string, port: number): Promise<ByteConnection> {
    const ready = (await this.listPodSandboxes(podUid)).find(({ state }) => state === "ready");
    if (ready === undefined) throw new RuntimeError("notFound", `pod ${podUid} is not running`);
    const call = this.#client.call("PortForward", { pod_sandbox_id: ready.id, port: [port] });
    const { url } = await this.#asRuntimeError(call);
    return await dialPodPort(this.#http, url, port);
  }

  /** Does nothing: the runtime writes the whole log before it reports a container's exit. */
  flushLog(_id: string): Promise<void> {
    return Promise.resolve();
  }

  async readLog(id: string, cursor: LogCursor | null): Promise<LogChunk> {
    const logs = await this.#logsOf(id);
    if (logs === null) throw new RuntimeError("notFound", `no container ${id}`);
    return await logs.read(cursor);
  }

  async pullImage(image: string, credentials: readonly RegistryCredentials[] = []): Promise<ImageInfo> {
    return this.#builtInInfo(image) ?? await pullImage(this.#client, image, credentials);
  }

  async imageStatus(image: string): Promise<ImageInfo | null> {
    return this.#builtInInfo(image) ?? await this.#asRuntimeError(imageStatus(this.#client, image));
  }

  listImages(): Promise<ImageInfo[]> {
    return this.#asRuntimeError(listImages(this.#client));
  }

  removeImage(id: string): Promise<void> {
    return removeImage(this.#client, id);
  }

  async updateResources(id: string, resources: Resources): Promise<void> {
    const request = { container_id: id, linux: linuxResources(resources) };
    await this.#asRuntimeError(this.#client.call("UpdateContainerResources", request));
  }

  stats(): Promise<RuntimeStats> {
    return this.#asRuntimeError(readStats(this.#client, this.#owner, this.#deps.clock.now()));
  }

  async containerStorage(podUid: string): Promise<ContainerStorage[]> {
    const { containers } = await this.stats();
    const written = new Map(containers.map((each) => [each.id, each]));
    return await Promise.all((await this.listContainers(podUid)).map(async ({ id, name }) => {
      const { writableBytes = 0, writableInodes: writableFiles = 0 } = written.get(id) ?? {};
      return { name, writableBytes, writableFiles, logBytes: await (await this.#logsOf(id))?.size() ?? 0 };
    }));
  }

  #sandboxesIn(cgroups: PodCgroups): Sandboxes {
    const config = { owner: this.#owner, nodeAddress: this.#config.nodeAddress, logs: this.#podLogs(), cgroups };
    return new Sandboxes(config, this.#client, this.#deps.disk);
  }

  #podLogs(): PodLogs {
    return new PodLogs(this.#config.dataDirectory, this.#deps.disk);
  }

  /** Opens the log directory, migrating `pod-logs` of release 9da5d0b. A symlink remains for pods started by it. */
  async #openPodLogs(): Promise<void> {
    const { disk } = this.#deps;
    const { dataDirectory } = this.#config;
    const earlier = `${dataDirectory}/pod-logs`;
    const root = varLogOf(dataDirectory);
    if ((await disk.inspect(earlier))?.kind === "directory" && await disk.inspect(`${root}/pods`) === null) {
      await disk.mkdir(root);
      await disk.rename(earlier, `${root}/pods`);
    }
    await this.#podLogs().open();
    if (await disk.inspect(earlier) === null) await disk.link("var-log/pods", earlier);
  }

  async #logsOf(id: string): Promise<LogFiles | null> {
    const known = this.#logs.get(id);
    if (known !== undefined) return known;
    const path = (this.#watch.get(id) ?? (await this.#watch.list()).find((each) => each.id === id))?.logPath;
    if (path === undefined) return null;
    const slash = path.lastIndexOf("/");
    const logs = new LogFiles({ directory: path.slice(0, slash), name: path.slice(slash + 1) }, this.#deps.disk);
    this.#logs.set(id, logs);
    return logs;
  }

  #scheduleRotation(): void {
    if (this.#stopped) return;
    this.#rotation = this.#deps.timers.schedule(logRotationMs, () => {
      this.#rotating = this.#rotateLogs().catch((error) => {
        this.#deps.log.warn("failed to rotate container logs", { error: String(error) });
      }).finally(() => this.#scheduleRotation());
    });
  }

  async #rotateLogs(): Promise<void> {
    const containers = await this.#watch.list();
    const ids = new Set(containers.map(({ id }) => id));
    for (const known of [this.#logs, this.#attached]) {
      for (const id of known.keys()) if (!ids.has(id)) known.delete(id);
    }
    for (const { id, state } of containers) {
      if (state !== "running") continue;
      const logs = await this.#logsOf(id);
      await logs?.rotate(async () => void await this.#client.call("ReopenContainerLog", { container_id: id }));
    }
  }

  async #asRuntimeError<T>(call: Promise<T>, kind?: "start"): Promise<T> {
    try {
      return await call;
    } catch (error) {
      throw toRuntimeError(error, kind);
    }
  }

  async #ignoreNotFound(call: Promise<unknown>): Promise<void> {
    try {
      await call;
    } catch (error) {
      if (!isNotFound(error)) throw toRuntimeError(error);
    }
  }
}
