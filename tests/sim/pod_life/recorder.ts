/** Stands between the kubelet and a runtime for one pod. It gives each command its behaviour from the story, and records what happens. */
import type { ContainerRuntime, ExecOptions, ExecSession, RuntimeContainer } from "../../../kubelet/runtime/types.ts";
import type { Platform } from "../../../platform/mod.ts";
import { commandOfExec, commandOfRun, missingProgram } from "./commands.ts";
import type { ContainerStory, Entry, Outcome, PodEvent, PodStory, ProbeKind } from "./story.ts";

const lostRaceMs = 500;

export class Recorder {
  readonly record: Entry[] = [];
  /** The runtime for the kubelet. */
  readonly runtime: ContainerRuntime;
  onSandbox: () => void = () => {};
  readonly #inner: ContainerRuntime;
  readonly #platform: Pick<Platform, "clock" | "timers">;
  readonly #zeroMs: number;
  readonly #created = new Map<string, ContainerStory>();
  readonly #specImages = new Map<string, string>();
  /** The IDs of the instances that run, as far as the record goes. */
  readonly #running = new Set<string>();
  /** The ID of each container's latest instance, by name. */
  readonly #latest = new Map<string, string>();
  readonly #tries = new Map<string, number>();

  /** @param image the image that every container runs, whatever its spec says */
  constructor(story: PodStory, inner: ContainerRuntime, image: string, platform: Pick<Platform, "clock" | "timers">) {
    this.#inner = inner;
    this.#platform = platform;
    this.#zeroMs = platform.clock.monotonic();
    const overrides: Partial<ContainerRuntime> = {
      reachable: true,
      onChange() {},
      imageStatus: () => inner.imageStatus(image),
      runPodSandbox: async (config) => {
        this.add({ type: "sandbox" });
        this.onSandbox();
        const sandbox = await inner.runPodSandbox(config);
        this.add({ type: "sandboxReady" });
        return sandbox;
      },
      createContainer: async (sandboxId, config) => {
        const container = story.containers.find(({ name }) => name === config.name);
        const run = container?.runs[config.attempt] ?? container?.runs.at(-1);
        if (container === undefined || run === undefined) {
          throw new RangeError(`The story has no run of ${config.name}`);
        }
        const id = await inner.createContainer(sandboxId, { ...config, image, command: commandOfRun(run) });
        this.#created.set(id, container);
        this.#specImages.set(id, config.image);
        return id;
      },
      startContainer: async (id) => {
        await inner.startContainer(id);
        this.#running.add(id);
        this.#latest.set(this.#created.get(id)?.name ?? "", id);
        this.#addIfRunning(id, (name) => ({ type: "start", name }));
      },
      stopContainer: (id, graceMs) => {
        this.#addIfRunning(id, (name) => ({ type: "stop", name, graceMs }));
        return inner.stopContainer(id, graceMs);
      },
      listContainers: async (podUid) => {
        const containers = this.#noteExits(await inner.listContainers(podUid));
        // The runtime was given another image, whose name must not look like a change.
        return containers.map((each) => ({ ...each, specImage: this.#specImages.get(each.id) ?? "" }));
      },
      exec: (id, options) => this.#exec(id, options),
    };
    this.runtime = new Proxy(overrides as ContainerRuntime, {
      get(target, key) {
        const value: unknown = Reflect.get(key in target ? target : inner, key);
        return key in target || typeof value !== "function" ? value : value.bind(inner);
      },
    });
  }

  add(event: PodEvent): void {
    this.record.push({ ...event, atMs: Math.round(this.#platform.clock.monotonic() - this.#zeroMs) });
  }

  /** Passes on the runtime's notice of a change. An exit is recorded even if the kubelet does not look. */
  changed(podUid: string): void {
    void this.runtime.listContainers(podUid);
    this.runtime.onChange(podUid);
  }

  /** Answers a container's TCP readiness probe. */
  connect(container: ContainerStory | undefined): boolean {
    if (container === undefined) return false;
    const { name } = container;
    const isListening = this.#running.has(this.#latest.get(name) ?? "");
    const isAccepted = isListening && this.#nextOutcome(container, "readiness") !== "failure";
    this.add({ type: "probe", name, kind: "readiness" });
    this.add({ type: "probeEnd", name, kind: "readiness", outcome: isAccepted ? "success" : "failure" });
    return isAccepted;
  }

  #nextOutcome({ name, probes }: ContainerStory, kind: ProbeKind): Outcome {
    const tries = this.#tries.get(`${name} ${kind}`) ?? 0;
    this.#tries.set(`${name} ${kind}`, tries + 1);
    const outcomes = probes[kind]?.outcomes ?? [];
    return outcomes[tries % outcomes.length] ?? "success";
  }

  #noteExits(containers: RuntimeContainer[]): RuntimeContainer[] {
    for (const { id, name, state, exitCode } of containers) {
      if (state === "exited" && this.#running.delete(id)) this.add({ type: "exit", name, code: exitCode });
    }
    return containers;
  }

  #addIfRunning(id: string, event: (name: string) => PodEvent): void {
    if (this.#running.has(id)) this.add(event(this.#created.get(id)?.name ?? ""));
  }

  /** The command in the pod's spec is the name of a hook, or the kind of a probe. */
  async #exec(id: string, options: ExecOptions): Promise<ExecSession> {
    const container = this.#created.get(id);
    const kind = options.command[0] as ProbeKind;
    const probe = container?.probes[kind];
    if (container === undefined || probe === undefined) {
      this.#addIfRunning(id, (name) => ({ type: "preStop", name }));
      const session = await this.#inner.exec(id, { ...options, command: commandOfExec(container?.preStopMs ?? 0, 0) });
      void session.exitCode.then(() => this.#addIfRunning(id, (name) => ({ type: "preStopEnd", name })));
      return session;
    }
    const { name } = container;
    const planned = this.#nextOutcome(container, kind);
    const command = planned === "error"
      ? [missingProgram]
      : commandOfExec(planned === "hang" ? null : probe.takesMs, planned === "failure" ? 1 : 0);
    const addIfLatest = (event: PodEvent) => {
      if (this.#latest.get(name) === id) this.add(event);
    };
    addIfLatest({ type: "probe", name, kind });
    const end = (outcome: Outcome) => addIfLatest({ type: "probeEnd", name, kind, outcome });
    function fail(error: unknown): never {
      end("error");
      throw error;
    }
    const session = await this.#inner.exec(id, { ...options, command }).catch(fail);
    let isKilled = false;
    const exitCode = session.exitCode.then(async (code) => {
      // Whether a command that dies with its container counts as a failure is a race, which the exit wins here.
      if (code > 1 && !isKilled) await this.#platform.timers.sleep(lostRaceMs);
      if (!isKilled) end(code === 0 ? "success" : "failure");
      return code;
    }, fail);
    function kill(): void {
      isKilled = true;
      end("hang");
      session.kill();
    }
    return { ...session, exitCode, kill };
  }
}
