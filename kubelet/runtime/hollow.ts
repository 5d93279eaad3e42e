import { utf8 } from "../../base/bytes.ts";
import type { ContainerStatus, Pod } from "../../api/gen/types.ts";
import { parseTime } from "../../api/time.ts";
import { errorMessage } from "../../base/errors.ts";
import type { Mutable } from "../../base/objects.ts";
import type { Platform, Timer } from "../../platform/mod.ts";
import { type AddressPool, createAddressPool } from "../core/address_pool.ts";
import { formatLogTime } from "../core/cri_log.ts";
import { parseImage } from "../core/image.ts";
import { type SimulatedExit, simulatedExit, unlessInvalid } from "../core/simulation.ts";
import type { ContainerModel } from "./model.ts";
import { newContainerRecord, newId } from "./records.ts";
import {
  type ContainerConfig,
  type ContainerRuntime,
  type ExecOptions,
  type ExecSession,
  exitAtPowerLoss,
  type ImageInfo,
  type LogChunk,
  type LogCursor,
  type RuntimeContainer,
  RuntimeError,
  type Sandbox,
  type SandboxConfig,
} from "./types.ts";

export interface HollowRuntimeConfig {
  readonly podCidr: string;
  readonly nodeAddress: string;
  readonly startDelayMs: number;
  /** Returns when the node last lost power, on the wall clock. */
  readonly powerLostAtMs?: (() => number | undefined) | undefined;
  readonly model?: ContainerModel | undefined;
}

interface SimulatedContainer {
  readonly container: Mutable<RuntimeContainer>;
  readonly exit: SimulatedExit | undefined;
  exitTimer?: Timer;
  /** It is kept only for a model. */
  config?: ContainerConfig;
}

/** Tests use this tag, which no real image would have, to ask for an image that cannot be pulled. */
const missingTag = "404";

/** The exit code after an unhandled SIGTERM (128 + 15). */
const sigtermExitCode = 143;
const startErrorCode = 128;

/**
 * A simulated runtime whose containers are in-memory records, so one kubelet can hold thousands. Every image exists
 * except those tagged `404`. Run-to-completion containers exit as soon as they have started. A model, if there is one,
 * decides these things for the images that it knows.
 */
export class HollowRuntime implements ContainerRuntime {
  readonly name = "hollow";
  readonly version = "1.0.0";
  readonly reachable = false;
  readonly isolates = false;
  readonly model: ContainerModel | undefined;
  onChange: (podUid: string) => void = () => {};
  readonly #config: HollowRuntimeConfig;
  readonly #deps: Pick<Platform, "clock" | "timers" | "random">;
  readonly #addresses: AddressPool;
  readonly #sandboxes = new Map<string, Mutable<Sandbox>>();
  readonly #containers = new Map<string, SimulatedContainer>();
  /** The sandbox and container IDs of each pod, so that per-pod queries need no full scan. */
  readonly #byPod = new Map<string, Set<string>>();
  readonly #starting = new Map<Timer, () => void>();

  constructor(
    config: HollowRuntimeConfig,
    deps: Pick<Platform, "clock" | "timers" | "random">,
  ) {
    this.#config = config;
    this.#deps = deps;
    this.model = config.model;
    this.#addresses = createAddressPool(config.podCidr);
  }

  async start(): Promise<void> {}

  async stop(): Promise<void> {
    for (const [timer, release] of this.#starting) {
      timer.cancel();
      release();
    }
    this.#starting.clear();
    for (const { exitTimer } of this.#containers.values()) exitTimer?.cancel();
  }

  /**
   * Recreates a pod that the API shows as running, with the same IP, as if it had survived a kubelet restart. Known or
   * non-running pods are ignored. A pod from before a loss of power is recreated with its sandbox stopped.
   */
  restore(pod: Readonly<Pod>): void {
    const { uid = "", namespace = "", name = "" } = pod.metadata ?? {};
    const { status } = pod;
    if (status === undefined || !this.lacks(pod)) return;
    const ip = pod.spec?.hostNetwork === true ? this.#config.nodeAddress : this.#addresses.take(status.podIP);
    if (ip === null) return;
    const startedAtMs = parseTime(status.startTime ?? "") ?? this.#deps.clock.now();
    const statuses = [...status.initContainerStatuses ?? [], ...status.containerStatuses ?? []];
    // A running pod whose containers wait for initialization has lost a sandbox, to which their last instances belong.
    const isFromLostSandbox = ({ state }: ContainerStatus) => state?.waiting?.reason === "PodInitializing";
    const identity = { podUid: uid, namespace, name };
    const lost = statuses.some(isFromLostSandbox)
      ? this.#addSandbox({ ...identity, attempt: 0 }, ip, startedAtMs, "notReady")
      : undefined;
    const sandbox = this.#addSandbox({ ...identity, attempt: lost === undefined ? 0 : 1 }, ip, startedAtMs);
    // An image that differs from an already observed spec was left so by an earlier release, and restarts nothing.
    const hasUnseenSpec = status.observedGeneration !== pod.metadata?.generation;
    for (const each of statuses) {
      const states = [each.state, each.lastState].filter((state) => state?.running ?? state?.terminated);
      const exit = unlessInvalid(() => simulatedExit(pod, each.name), undefined);
      for (const [age, { running, terminated } = {}] of states.slice(0, each.restartCount + 1).entries()) {
        const startedAt = parseTime(running?.startedAt ?? terminated?.startedAt ?? "") ?? startedAtMs;
        const id = age === 0 ? each.containerID : terminated?.containerID;
        this.#addContainer({
          id: (id ?? "").replace(/^[a-z]+:\/\//, "") || newId(this.#deps.random),
          sandboxId: (isFromLostSandbox(each) ? lost ?? sandbox : sandbox).id,
          podUid: uid,
          name: each.name,
          attempt: each.restartCount - age,
          state: running !== undefined ? "running" : "exited",
          createdAtMs: startedAt,
          startedAtMs: startedAt,
          finishedAtMs: parseTime(terminated?.finishedAt ?? "") ?? 0,
          exitCode: terminated?.exitCode ?? 0,
          reason: terminated?.reason ?? "",
          message: terminated?.message ?? "",
          image: each.image,
          ...(hasUnseenSpec && each.containerID?.startsWith(`${this.name}://`) ? { specImage: each.image } : {}),
          imageId: each.imageID,
        }, exit);
      }
    }
    const restored = this.#containersOf(uid);
    const lostAtMs = this.#config.powerLostAtMs?.() ?? -Infinity;
    if (restored.length > 0 && restored.every(({ container }) => container.startedAtMs <= lostAtMs)) {
      this.#losePowerOf(sandbox);
    }
    for (const each of restored) this.#scheduleExit(each);
  }

  /** Whether the pod's status says that it runs, while this runtime has no record of it. */
  lacks({ metadata, status }: Readonly<Pod>): boolean {
    return status?.phase === "Running" && !this.#byPod.has(metadata?.uid ?? "");
  }

  /** Ends the containers of a pod as SIGKILL would. */
  killContainers(podUid: string): void {
    for (const { container } of this.#containersOf(podUid)) this.#end(container, 137);
  }

  /** Ends all sandboxes and their containers. */
  losePower(): void {
    for (const sandbox of this.#sandboxes.values()) this.#losePowerOf(sandbox);
  }

  #losePowerOf({ id, podUid }: Sandbox): void {
    for (const { container } of this.#containersOf(podUid)) {
      if (container.sandboxId === id) this.#end(container, exitAtPowerLoss.exitCode, exitAtPowerLoss.reason);
    }
    void this.stopPodSandbox(id);
  }

  async runPodSandbox(config: SandboxConfig): Promise<Sandbox> {
    const ip = config.hostNetwork ? this.#config.nodeAddress : this.#addresses.take();
    if (ip === null) throw new RuntimeError("exhausted", `no address is free in ${this.#config.podCidr}`);
    return { ...this.#addSandbox(config, ip, this.#deps.clock.now()) };
  }

  async stopPodSandbox(id: string): Promise<void> {
    const sandbox = this.#sandboxes.get(id);
    if (sandbox === undefined || sandbox.state === "notReady") return;
    for (const { container } of this.#containersOf(sandbox.podUid)) {
      if (container.sandboxId === id) this.#end(container, 137);
    }
    sandbox.state = "notReady";
    if (sandbox.ip !== this.#config.nodeAddress) this.#addresses.free(sandbox.ip);
  }

  async removePodSandbox(id: string): Promise<void> {
    const sandbox = this.#sandboxes.get(id);
    if (sandbox === undefined) return;
    await this.stopPodSandbox(id);
    for (const { container } of this.#containersOf(sandbox.podUid)) {
      if (container.sandboxId === id) await this.removeContainer(container.id);
    }
    this.#sandboxes.delete(id);
    this.#forget(sandbox.podUid, id);
  }

  async listPodSandboxes(podUid?: string): Promise<Sandbox[]> {
    const all = podUid === undefined
      ? [...this.#sandboxes.values()]
      : [...this.#byPod.get(podUid) ?? []].flatMap((id) => this.#sandboxes.get(id) ?? []);
    return all.map((each) => ({ ...each })).sort((a, b) => b.attempt - a.attempt);
  }

  async createContainer(sandboxId: string, config: ContainerConfig): Promise<string> {
    const sandbox = this.#sandboxes.get(sandboxId);
    if (sandbox === undefined || sandbox.state !== "ready") {
      throw new RuntimeError("notFound", `no ready sandbox ${sandboxId}`);
    }
    const image = await this.pullImage(config.image);
    const container = newContainerRecord(sandbox, config, image.id, this.#deps);
    this.#addContainer(container, config.simulatedExit);
    if (this.model !== undefined) this.#find(container.id).config = config;
    return container.id;
  }

  async startContainer(id: string): Promise<void> {
    const found = this.#find(id);
    const { container } = found;
    if (container.state !== "created") return;
    if (this.#config.startDelayMs > 0) await this.#delay(this.#config.startDelayMs);
    if (container.state !== "created" || !this.#containers.has(id)) return; // It was removed during the delay.
    if (this.model !== undefined) this.#launch(this.model, found);
    container.state = "running";
    container.startedAtMs = this.#deps.clock.now();
    this.#scheduleExit(found);
  }

  #launch(model: ContainerModel, { container, config }: SimulatedContainer): void {
    if (config?.pod === undefined) return;
    const podIP = this.#sandboxes.get(container.sandboxId)?.ip ?? "";
    try {
      model.start({ ...config, pod: config.pod, id: container.id, podIP });
    } catch (error) {
      container.state = "exited";
      container.finishedAtMs = this.#deps.clock.now();
      container.exitCode = startErrorCode;
      container.reason = "StartError";
      container.message = `failed to start container: ${errorMessage(error)}`;
      throw new RuntimeError("start", errorMessage(error));
    }
  }

  /** Schedules a container's exit. A timer is always used, so it is observed as running first. */
  #scheduleExit(simulated: SimulatedContainer): void {
    const { container, exit } = simulated;
    const modelled = this.model?.container(container.id);
    if (modelled?.hasProgram) {
      return void modelled.exited.then((code) => {
        simulated.exitTimer = this.#deps.timers.schedule(this.#config.startDelayMs, () => this.#end(container, code));
      });
    }
    if (exit === undefined || container.state !== "running") return;
    const remainingMs = container.startedAtMs + (exit.afterMs ?? 0) - this.#deps.clock.now();
    const end = () => this.#end(container, exit.code);
    simulated.exitTimer = this.#deps.timers.schedule(Math.max(this.#config.startDelayMs, remainingMs), end);
  }

  /** A scripted container stops immediately, whatever the grace period. */
  async stopContainer(id: string, graceMs: number): Promise<void> {
    const found = this.#containers.get(id);
    if (found === undefined) return;
    const modelled = this.model?.container(id);
    if (!modelled?.hasProgram) return this.#end(found.container, sigtermExitCode);
    const { timers } = this.#deps;
    const killTimer = timers.schedule(graceMs, () => modelled.end(137));
    modelled.terminate();
    const code = await modelled.exited;
    killTimer.cancel();
    // The model outlives this kubelet, which must not go on if it has crashed. Its timers then never fire.
    await timers.sleep(0);
    this.#end(found.container, code);
  }

  async removeContainer(id: string): Promise<void> {
    const found = this.#containers.get(id);
    if (found === undefined) return;
    this.#end(found.container, 137);
    this.#containers.delete(id);
    this.model?.remove(id);
    this.#forget(found.container.podUid, id);
  }

  async listContainers(podUid?: string): Promise<RuntimeContainer[]> {
    const all = podUid === undefined ? [...this.#containers.values()] : this.#containersOf(podUid);
    return all.map(({ container }) => ({ ...container }))
      .sort((a, b) => b.createdAtMs - a.createdAtMs || b.attempt - a.attempt);
  }

  async exec(id: string, options?: ExecOptions): Promise<ExecSession> {
    this.#find(id);
    const modelled = this.model?.container(id);
    if (modelled?.hasProgram) {
      const killed = new AbortController();
      const result = modelled.runHandler(options?.command ?? [], killed.signal);
      const exitCode = result.then((each) => each.exitCode);
      // The caller meets a failure when it awaits the exit code, which it does after the output.
      exitCode.catch(() => {});
      const stdout = streamOf(result.then(({ output }) => output, () => ""));
      return { stdin: null, stdout, stderr: streamOf(""), exitCode, kill: () => killed.abort() };
    }
    const message = "cannot run a command in a simulated container: this node uses the hollow runtime";
    throw new RuntimeError("unsupported", message);
  }

  attachStdin(): null {
    return null;
  }

  async flushLog(): Promise<void> {}

  async readLog(id: string, cursor: LogCursor | null): Promise<LogChunk> {
    const { container } = this.#find(id);
    const text = [
      `simulated container ${container.name} of image ${container.image}`,
      "nothing runs: this node uses the hollow runtime",
    ];
    const bytes = utf8(text.map((line) => `${formatLogTime(container.createdAtMs)} stdout F ${line}\n`).join(""));
    const offset = cursor?.offset ?? 0;
    return { bytes: bytes.subarray(offset), cursor: { generation: 0, offset: bytes.length } };
  }

  async pullImage(image: string): Promise<ImageInfo> {
    const info = await this.imageStatus(image);
    if (info !== null) return info;
    if (parseImage(image) === null) throw new RuntimeError("invalidImage", `couldn't parse image name "${image}"`);
    if (this.model?.imageOf(image) === null) {
      throw new RuntimeError("imagePull", `failed to resolve reference "${image}": ${image}: not found`);
    }
    throw new RuntimeError(
      "imagePull",
      `${image}: not found: simulated registries have every image but those with the tag ${missingTag}`,
    );
  }

  async imageStatus(image: string): Promise<ImageInfo | null> {
    const name = parseImage(image);
    const known = this.model?.imageOf(image);
    if (name === null || name.tag === missingTag || known === null) return null;
    return { id: `${name.repository}@simulated`, sizeBytes: 0, ...known };
  }

  /** Returns no images: every image counts as present, so there is no list. */
  async listImages(): Promise<ImageInfo[]> {
    return [];
  }

  async removeImage(): Promise<void> {}

  async updateResources(): Promise<void> {}

  #delay(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.#deps.timers.schedule(ms, () => {
        this.#starting.delete(timer);
        resolve();
      });
      this.#starting.set(timer, resolve);
    });
  }

  #find(id: string): SimulatedContainer {
    const found = this.#containers.get(id);
    if (found === undefined) throw new RuntimeError("notFound", `no container ${id}`);
    return found;
  }

  #containersOf(podUid: string): SimulatedContainer[] {
    return [...this.#byPod.get(podUid) ?? []].flatMap((id) => this.#containers.get(id) ?? []);
  }

  #addSandbox(
    of: Pick<SandboxConfig, "podUid" | "namespace" | "name" | "attempt">,
    ip: string,
    createdAtMs: number,
    state: Sandbox["state"] = "ready",
  ): Sandbox {
    const { podUid, namespace, name, attempt } = of;
    const sandbox: Sandbox = {
      id: newId(this.#deps.random),
      podUid,
      namespace,
      name,
      attempt,
      state,
      createdAtMs,
      ip,
    };
    this.#sandboxes.set(sandbox.id, sandbox);
    this.#remember(podUid, sandbox.id);
    return sandbox;
  }

  #addContainer(container: Mutable<RuntimeContainer>, exit: SimulatedExit | undefined): void {
    this.#containers.set(container.id, { container, exit });
    this.#remember(container.podUid, container.id);
  }

  #remember(podUid: string, id: string): void {
    this.#byPod.getOrInsertComputed(podUid, () => new Set()).add(id);
  }

  #forget(podUid: string, id: string): void {
    const ids = this.#byPod.get(podUid);
    ids?.delete(id);
    if (ids?.size === 0) this.#byPod.delete(podUid);
  }

  #end(container: Mutable<RuntimeContainer>, exitCode: number, reason = ""): void {
    if (container.state !== "running") return;
    this.#containers.get(container.id)?.exitTimer?.cancel();
    container.state = "exited";
    container.exitCode = exitCode;
    container.reason = reason;
    container.finishedAtMs = this.#deps.clock.now();
    const modelled = this.model?.container(container.id);
    modelled?.end(exitCode);
    if (modelled !== undefined) container.message = modelled.terminationMessage();
    this.onChange(container.podUid);
  }
}

function streamOf(text: string | Promise<string>): ReadableStream<Uint8Array> {
  return new ReadableStream({
    async start(controller) {
      controller.enqueue(utf8(await text));
      controller.close();
    },
  });
}
