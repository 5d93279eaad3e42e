/** A runtime in virtual time whose containers and commands behave as the scripts of `commands.ts` do. */
import { HollowRuntime } from "../../../kubelet/runtime/hollow.ts";
import {
  type ContainerConfig,
  type ExecOptions,
  type ExecSession,
  type RuntimeContainer,
  RuntimeError,
  type Sandbox,
  type SandboxConfig,
} from "../../../kubelet/runtime/types.ts";
import type { Platform } from "../../../platform/mod.ts";
import { missingProgram, parseCommand } from "./commands.ts";
import type { PodStory } from "./story.ts";

const sigkillExitCode = 137;

interface Process {
  readonly run: ReturnType<typeof parseCommand>;
  readonly ended: PromiseWithResolvers<void>;
  isSignalled: boolean;
  exitCode?: number;
}

export class ScriptedRuntime extends HollowRuntime {
  readonly #timers: Platform["timers"];
  readonly #story: PodStory;
  readonly #processes = new Map<string, Process>();
  readonly #lostSandboxes = new Set<string>();

  constructor(story: PodStory, platform: Platform) {
    super({ podCidr: "10.0.0.0/24", nodeAddress: "10.1.0.1", startDelayMs: 0 }, platform);
    this.#timers = platform.timers;
    this.#story = story;
  }

  /** Marks the sandboxes as not ready, as the death of their pause process does. Their containers run on. */
  async loseSandbox(): Promise<void> {
    for (const { id, podUid } of await super.listPodSandboxes()) {
      this.#lostSandboxes.add(id);
      this.onChange(podUid);
    }
  }

  override async runPodSandbox(config: SandboxConfig): Promise<Sandbox> {
    await this.#take(this.#story.sandboxMs);
    return await super.runPodSandbox(config);
  }

  override async listPodSandboxes(podUid?: string): Promise<Sandbox[]> {
    const all = await super.listPodSandboxes(podUid);
    return all.map((each) => this.#lostSandboxes.has(each.id) ? { ...each, state: "notReady" } : each);
  }

  override async createContainer(sandboxId: string, config: ContainerConfig): Promise<string> {
    const id = await super.createContainer(sandboxId, config);
    this.#processes.set(id, { run: parseCommand(config.command), ended: Promise.withResolvers(), isSignalled: false });
    return id;
  }

  override async startContainer(id: string): Promise<void> {
    await super.startContainer(id);
    const { lastsMs, exitCode } = this.#process(id).run;
    this.#endAfter(id, lastsMs, exitCode);
  }

  override stopContainer(id: string, graceMs: number): Promise<void> {
    const process = this.#process(id);
    const { afterSigtermMs, sigtermExitCode } = process.run;
    if (!process.isSignalled && afterSigtermMs !== null) this.#endAfter(id, afterSigtermMs, sigtermExitCode);
    process.isSignalled = true;
    this.#endAfter(id, graceMs, sigkillExitCode);
    return process.ended.promise;
  }

  /** The list is as old as the time that it takes, as one that comes over a socket is. */
  override async listContainers(podUid?: string): Promise<RuntimeContainer[]> {
    const all = await super.listContainers(podUid);
    await this.#take(this.#story.listMs);
    return all.map((each) => ({ ...each, exitCode: this.#process(each.id).exitCode ?? each.exitCode }));
  }

  override async exec(id: string, options?: ExecOptions): Promise<ExecSession> {
    const process = this.#process(id);
    const command = options?.command ?? [];
    if (process.exitCode !== undefined) throw new RuntimeError("notFound", `container ${id} is not running`);
    if (command[0] === missingProgram) throw new RuntimeError("start", `exec: "${missingProgram}": no such file`);
    const { lastsMs, exitCode } = parseCommand(command);
    const { promise, resolve } = Promise.withResolvers<number>();
    this.#timers.schedule(lastsMs, () => resolve(exitCode));
    const kill = () => resolve(sigkillExitCode);
    void process.ended.promise.then(kill);
    return { stdin: null, stdout: noOutput, stderr: noOutput, exitCode: promise, kill };
  }

  #endAfter(id: string, ms: number, exitCode: number): void {
    const process = this.#process(id);
    this.#timers.schedule(ms, () => {
      process.exitCode ??= exitCode;
      void super.stopContainer(id, 0);
      process.ended.resolve();
    });
  }

  async #take(ms: number): Promise<void> {
    if (ms > 0) await this.#timers.sleep(ms);
  }

  #process(id: string): Process {
    const process = this.#processes.get(id);
    if (process === undefined) throw new RuntimeError("notFound", `no container ${id}`);
    return process;
  }
}

/** The kubelet only iterates over a command's output, and a real stream would cost more than the rest of a probe. */
const noOutput = [] as unknown as ReadableStream<Uint8Array>;
