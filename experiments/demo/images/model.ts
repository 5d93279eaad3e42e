/** The modelled containers of one simulated cluster. Kubelets, the page's traffic and the console all meet this object. */
import type { Container, Pod, PodTemplateSpec } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { allContainers } from "../../../api/pods.ts";
import { must } from "../../../base/assert.ts";
import { type Prng, prng } from "../../../base/prng.ts";
import type { ContainerModel, ModelLaunch } from "../../../kubelet/portable.ts";
import type { CallHttps } from "../../../platform/mod.ts";
import type { ClusterView } from "../../engine/observers/cluster_view.ts";
import type { ProgramModel, Subject } from "../../engine/subjects/subject.ts";
import { podPartOf } from "../../objects/objects.ts";
import { withoutSystemDirectory } from "../shell/paths.ts";
import { type ContainerDeps, ContainerInstance } from "./container.ts";
import { commandsOf, containerNamed, emptiedSourcesOf, ignoredSettingsOf, obstacleOf } from "./coverage.ts";
import { findImage, terminalPrograms } from "./images.ts";
import { maxMarks, requestTimeoutMs } from "./limits.ts";
import {
  clientOf,
  type ModelledDestination,
  ModelledNetwork,
  terminalClient,
  type TerminalHandler,
} from "./network.ts";
import { sentenceOf } from "./not_modelled.ts";
import type { ShellModule } from "./processes.ts";
import { bindPrograms } from "./programs/system.ts";
import { markSharedVolumes } from "./shared_volumes.ts";
import { VolumeStorage } from "./storage.ts";
import type { HttpResult, Model, RequestOptions } from "./types.ts";

export class ModelledCluster implements Model, ContainerModel, ProgramModel {
  readonly storage: VolumeStorage = new VolumeStorage({ now: () => this.#deps.platform.clock.now() });
  readonly #seed: number;
  readonly #probeRandom: Prng;
  readonly #emptied: ReadonlySet<string>;
  readonly #containers = new Map<string, ContainerInstance>();
  /** The sentences on what running containers have met, by the pod's UID. */
  readonly #marks = new Map<string, Set<string>>();
  #manifestMarks = new WeakMap<object, readonly string[]>();
  #connected: ContainerDeps | undefined;
  #shell: ShellModule | undefined;

  private constructor(objects: readonly KubeObject[], seed: number) {
    this.#seed = seed;
    this.#probeRandom = prng(seed);
    this.#emptied = emptiedSourcesOf(objects);
  }

  /** @param objects all that the run may apply without the terminal. The shell is loaded if one of them needs it. */
  static async create(objects: readonly KubeObject[], seed: number): Promise<ModelledCluster> {
    const model = new ModelledCluster(objects, seed);
    const pods = objects.flatMap((object) => podPartOf(object)?.pod ?? []);
    if (pods.some((pod) => allContainers(pod.spec).some((each) => model.#needsShell(pod, each)))) {
      await model.loadShell();
    }
    return model;
  }

  /** The world must stand still meanwhile, because the time that this takes differs between runs. */
  async loadShell(): Promise<void> {
    this.#shell ??= await import("./shell.ts");
    this.#manifestMarks = new WeakMap();
  }

  /** Begins to follow the cluster. It must be called before the first pod is created. */
  connect(subject: Subject, view: ClusterView): void {
    this.#connected = {
      platform: subject.platform,
      network: new ModelledNetwork(subject, view, this.#seed),
      storage: this.storage,
      shell: () => this.#shell,
      checkVolumes: (container) => {
        // A real node would only wait for the volume of a pod that is ending.
        const staying = this.#containers.values().filter(({ isRunning, ip }) =>
          isRunning && !view.pods.byIndex("ip", ip)[0]?.metadata?.deletionTimestamp
        );
        void markSharedVolumes(container, staying, subject.client);
      },
      mark: ({ metadata }, sentence) => {
        const marks = this.#marks.getOrInsert(metadata?.uid ?? "", new Set());
        if (marks.size < maxMarks) marks.add(sentence);
      },
    };
    const deleted = ({ metadata }: Readonly<Pod>) => {
      this.#marks.delete(metadata?.uid ?? "");
      // No kubelet removes the containers of a node that has lost power.
      for (const [id, { launch, isRunning }] of this.#containers) {
        if (launch.pod.metadata?.uid === metadata?.uid && !isRunning) this.remove(id);
      }
    };
    view.pods.subscribe({ added: () => {}, updated: () => {}, deleted });
  }

  get #deps(): ContainerDeps {
    return must(this.#connected, "the model is connected before any pod starts");
  }

  #needsShell(pod: Readonly<PodTemplateSpec>, container: Container): boolean {
    const image = this.covers(pod, container.name) && findImage(container.image ?? "");
    if (!image) return false;
    return commandsOf(container, image).some(([name = ""]) =>
      !Object.hasOwn(image.programs, withoutSystemDirectory(name))
    );
  }

  covers(pod: Readonly<PodTemplateSpec>, name: string): boolean {
    const container = containerNamed(pod, name);
    return container !== undefined && obstacleOf(pod, container, this.#emptied) === undefined;
  }

  knowsTimesOf(pod: Readonly<PodTemplateSpec>): boolean {
    try {
      return allContainers(pod.spec).every(({ name, image = "" }) =>
        this.covers(pod, name) && !findImage(image)?.takesPlannedTimes
      );
    } catch {
      // The manifest has not been validated yet, and the apiserver will say what is wrong with it.
      return true;
    }
  }

  notModelled(pod: Readonly<Pod | PodTemplateSpec>): string[] {
    const read = () => allContainers(pod.spec).flatMap((each) => this.#unknownPartsOf(pod, each)).map(sentenceOf);
    const ofManifest = this.#manifestMarks.getOrInsertComputed(pod, read);
    return [...new Set([...ofManifest, ...this.#marks.get(pod.metadata?.uid ?? "") ?? []])];
  }

  #unknownPartsOf(pod: Readonly<PodTemplateSpec>, container: Container): string[] {
    const obstacle = obstacleOf(pod, container, this.#emptied);
    if (obstacle !== undefined) return [obstacle];
    const image = findImage(container.image ?? "");
    if (!image) return [];
    const inCommands = commandsOf(container, image).flatMap((each) => this.#shell?.unknownPartsOf(each, image) ?? []);
    return [...ignoredSettingsOf(pod, container, image), ...inCommands];
  }

  imageOf(reference: string): { readonly user?: string } | null {
    const image = findImage(reference);
    // A real kubelet does not check the user of a built-in image either.
    return image === undefined || reference.startsWith("sauropod.dev/") ? {} : image && { user: "" };
  }

  start(launch: ModelLaunch): void {
    const { pod, name, id } = launch;
    const image = this.covers(pod, name) ? findImage(containerNamed(pod, name)?.image ?? "") : undefined;
    const container = new ContainerInstance(launch, image ?? undefined, this.#deps);
    this.#containers.set(id, container);
    try {
      container.start();
    } catch (error) {
      container.end(128);
      throw error;
    }
  }

  container(id: string | undefined): ContainerInstance | undefined {
    return this.#containers.get(id?.replace(/^\w+:\/\//, "") ?? "");
  }

  remove(id: string): void {
    this.#containers.delete(id);
  }

  keepOnly(node: string, ids: ReadonlySet<string>): void {
    for (const [id, container] of this.#containers) if (container.node === node && !ids.has(id)) container.end(137);
  }

  /** A kubelet reaches its own pods whatever the faults and policies. A probe of an unknown program passes. */
  readonly callHttps: CallHttps = async ({ url, method, headers, signal }) => {
    const { network } = this.#deps;
    const { hostname, port, pathname, search } = new URL(url);
    const server = network.sockets.find(hostname, Number(port || 80));
    const host = `${hostname}:${port || 80}`;
    const request = { method, path: pathname + search, headers: { host, ...Object.fromEntries(headers) }, body: "" };
    const call = { from: hostname.replace(/\d+$/, "1"), isLogged: true, random: this.#probeRandom, depth: 1 };
    const answer = "failure" in server ? server : server.http(request, call);
    const result = await network.wait(answer, { timeoutMs: Infinity, signal });
    if (!("failure" in result)) {
      const { location } = result.headers;
      return new Response(null, { status: result.status, ...location && { headers: { location } } });
    }
    if (result.failure !== "notModelled") throw new Error(result.message);
    if (!("failure" in server)) this.#markAt(hostname, result.message);
    return new Response(null);
  };

  async dial(address: string): Promise<{ close(): void }> {
    const [, ip = "", port] = address.split(":");
    const server = this.#deps.network.sockets.find(ip, Number(port));
    if ("failure" in server && server.failure !== "notModelled") throw new Error(server.message);
    return { close() {} };
  }

  answer(
    { ip, port }: ModelledDestination,
    path: string | undefined,
    random: Prng,
  ): ReturnType<ProgramModel["answer"]> {
    const server = this.#deps.network.sockets.find(ip, port);
    if ("failure" in server) {
      return server.failure === "notModelled" ? undefined : { error: server.message, latencyMs: 0 };
    }
    if (path === undefined) return { error: "", latencyMs: 0 };
    const call = { from: terminalClient.ip, isLogged: false, random, depth: 1 };
    const result = server.http({ method: "GET", path, headers: {}, body: "" }, call);
    if ("failure" in result && result.failure === "notModelled") this.#markAt(ip, result.message);
    // The clients of a server that does not speak HTTP are taken to speak its protocol.
    const error = "failure" in result || result.status < 400 ? "" : `status ${result.status}`;
    return { error, latencyMs: result.latencyMs ?? 0 };
  }

  #markAt(ip: string, sentence: string): void {
    const container = this.#containers.values().find((each) => each.ip === ip && each.isRunning);
    if (container !== undefined) this.#deps.mark(container.launch.pod, sentence);
  }

  get programs(): Model["programs"] {
    const access = () => ({ network: this.#deps.network, client: terminalClient });
    return Object.fromEntries(bindPrograms(terminalPrograms, access));
  }

  isReachable(node: string): boolean {
    return this.#deps.network.isReachable(node);
  }

  async request(host: string, port: number, options: RequestOptions = {}): Promise<HttpResult> {
    const { method = "GET", path = "/", body = "", timeoutMs = requestTimeoutMs, signal } = options;
    const { network } = this.#deps;
    const client = clientOf(options.from);
    // A forwarded port also reaches a server that listens only on the pod's address, as on a live cluster.
    const isForwarded = client.pod && host === "127.0.0.1" && "failure" in network.sockets.find(client.ip, port, true);
    const ip = isForwarded ? client.ip : network.resolve(client, host);
    if (typeof ip !== "string") return await network.wait(ip, { timeoutMs, signal });
    const headers = { host: `${host}:${port}`, ...options.headers };
    return await network.send(client, { ip, port }, { method, path, headers, body }, { timeoutMs, signal });
  }

  listen(port: number, handler: TerminalHandler): Disposable | null {
    const { terminalPorts } = this.#deps.network;
    if (terminalPorts.has(port)) return null;
    terminalPorts.set(port, handler);
    return { [Symbol.dispose]: () => void terminalPorts.delete(port) };
  }
}
