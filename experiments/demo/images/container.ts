/** One instance of a container: its life, its log and its ports. Its processes are in `processes.ts`. */
import type { Container, Pod } from "../../../api/gen/types.ts";
import { must } from "../../../base/assert.ts";
import { errorMessage } from "../../../base/errors.ts";
import {
  type ModelLaunch,
  type ModelledContainer,
  runsToCompletion,
  simulatedShutdownMs,
  simulatedStartMs,
} from "../../../kubelet/portable.ts";
import { containerNamed } from "./coverage.ts";
import type { Image } from "./images.ts";
import { ContainerLog } from "./log.ts";
import { sentenceOf, UnmodelledRequest } from "./not_modelled.ts";
import { type ProcessDeps, Processes } from "./processes.ts";
import type { Server, SocketOwner } from "./sockets.ts";
import { tarOf } from "./tar.ts";
import type { ContainerHandle, ContainerLogLine, ContainerShell, ProgramStreams, Tar } from "./types.ts";

export interface ContainerDeps extends ProcessDeps {
  /** Marks the container's pod if real storage might not let it start. */
  checkVolumes(container: ContainerInstance): void;
  /** Records on a pod that something in it is not modelled. */
  mark(pod: Readonly<Pod>, sentence: string): void;
}

const terminationLogLines = 80;
const sigtermExitCode = 143;

export class ContainerInstance implements ModelledContainer, ContainerHandle, SocketOwner {
  readonly launch: ModelLaunch;
  readonly spec: Readonly<Container>;
  readonly deps: ContainerDeps;
  readonly ip: string;
  readonly node: string;
  readonly servers = new Map<number, Server>();
  isStarting = false;
  isUnknown: boolean;
  /** The first process's handler of SIGTERM. Without one, the kernel drops the signal. */
  onTerminate: (() => void) | undefined;
  readonly #log: ContainerLog;
  readonly #processes: Processes | undefined;
  readonly #exit = Promise.withResolvers<number>();
  readonly #life = new AbortController();
  readonly exited: Promise<number> = this.#exit.promise;
  /** This signal aborts when the container ends. */
  readonly ended: AbortSignal = this.#life.signal;
  readonly #abandon = new AbortController();
  readonly abandoned: AbortSignal = this.#abandon.signal;
  #exitCode = 0;
  /** The name of the first process, if it is a shell that waits for input. */
  #waitingShell: string | undefined;

  /** @param image is undefined for a container that is not modelled @throws Error if a mount fails */
  constructor(launch: ModelLaunch, image: Image | undefined, deps: ContainerDeps) {
    this.launch = launch;
    this.spec = must(containerNamed(launch.pod, launch.name), "the kubelet starts the pod's own containers");
    this.deps = deps;
    this.ip = launch.podIP;
    this.node = launch.pod.spec?.nodeName ?? "";
    this.isUnknown = image === undefined;
    this.#log = new ContainerLog(deps.platform.clock);
    this.#processes = image && new Processes(this, image);
  }

  get hasProgram(): boolean {
    return this.#processes !== undefined;
  }

  get isRunning(): boolean {
    return !this.ended.aborted;
  }

  /** @throws Error if the command cannot be started */
  start(): void {
    const { network: { sockets }, platform: { timers } } = this.deps;
    this.deps.checkVolumes(this);
    const processes = this.#processes;
    if (processes === undefined) {
      this.write(`${sentenceOf("the program of this container")} Nothing runs in it.\n`);
      this.#abandon.abort();
      return sockets.add(this);
    }
    const { command, args, pod } = this.launch;
    const argv = command.length > 0 ? [...command, ...args] : processes.image.commandOf(args);
    try {
      processes.requireExecutable(argv[0] ?? "");
    } catch (error) {
      const { entrypoint } = processes.image;
      if (entrypoint === undefined || command.length > 0) throw error;
      const isDenied = errorMessage(error).endsWith("permission denied");
      this.write(`${entrypoint}: exec: ${argv[0]}: ${isDenied ? "Permission denied" : "not found"}\n`);
      return this.end(isDenied ? 126 : 127);
    }
    sockets.add(this);
    const startMs = simulatedStartMs(pod) ?? 0;
    this.isStarting = startMs > 0;
    // A probe that is due at the very end of the start time passes.
    timers.schedule(Math.max(0, startMs - 1), () => {
      sockets.willChange();
      this.isStarting = false;
    });
    const waitsForInput = (this.spec.stdin || this.spec.tty) && /^(\/[\w/]+\/)?((ba|a)?sh|cat)$/.test(argv.join(" "));
    if (!waitsForInput) void this.#runMain(processes, argv);
    else if (argv[0]?.endsWith("sh")) this.#waitingShell = argv[0];
  }

  async #runMain(processes: Processes, argv: readonly string[]): Promise<void> {
    const write = (text: string) => this.write(text);
    let isExact = true;
    const notModelled: ProgramStreams["notModelled"] = (what, options) => {
      if (isExact && !options?.keepsOutcome) write(`${sentenceOf(what)}\n`);
      isExact &&= options?.keepsOutcome === true;
      this.mark(what);
    };
    const streams = { stdin: "", signal: this.ended, stdout: write, stderr: write, notModelled };
    const code = await processes.run(argv, streams, { isInit: true });
    if (isExact || code === 0) return this.end(code);
    // The failure may be the model's own, so the container goes on as one of an unknown image does.
    if (runsToCompletion(this.launch.pod, this.launch.name)) return this.end(0);
    this.isUnknown = true;
    this.#abandon.abort();
    this.onTerminate = () => this.end(sigtermExitCode);
  }

  mark(what: string): void {
    this.deps.mark(this.launch.pod, sentenceOf(what));
  }

  write(text: string): void {
    if (this.isRunning) this.#log.write(text);
  }

  terminate(): void {
    this.deps.platform.timers.schedule(simulatedShutdownMs(this.launch.pod) ?? 0, () => this.onTerminate?.());
  }

  end(exitCode: number): void {
    if (!this.isRunning) return;
    this.deps.network.sockets.delete(this);
    this.#log.flush();
    this.#exitCode = exitCode;
    this.#life.abort();
    this.#exit.resolve(exitCode);
  }

  terminationMessage(): string {
    const message = this.#processes?.terminationMessage() ?? "";
    const usesLog = this.#exitCode !== 0 && this.spec.terminationMessagePolicy === "FallbackToLogsOnError";
    return message || !usesLog ? message : this.log().slice(-terminationLogLines).map(({ text }) => text).join("");
  }

  log(): readonly ContainerLogLine[] {
    return [...this.#log.lines];
  }

  async follow(onLine: (line: ContainerLogLine) => void, signal: AbortSignal): Promise<void> {
    this.#log.followers.add(onLine);
    await Promise.race([this.exited, untilAborted(signal)]);
    this.#log.followers.delete(onLine);
  }

  async runHandler(command: readonly string[], signal: AbortSignal): Promise<{ exitCode: number; output: string }> {
    if (this.isUnknown) return { exitCode: 0, output: "" };
    let output = "";
    let isExact = true;
    const write = (text: string) => void (output += text);
    const notModelled: ProgramStreams["notModelled"] = (what, options) => {
      isExact &&= options?.keepsOutcome === true;
      this.mark(what);
    };
    const exitCode = await this.exec(command, { stdin: "", signal, stdout: write, stderr: write, notModelled });
    return { exitCode: isExact ? exitCode : 0, output };
  }

  async exec(command: readonly string[], streams: ProgramStreams, { hasTty = false } = {}): Promise<number> {
    const processes = this.#runningProcesses();
    processes.requireExecutable(command[0] ?? "");
    const code = await processes.run(command, streams, { hasTty });
    return this.isRunning ? code : 137;
  }

  openShell(name: string): ContainerShell {
    const processes = this.#runningProcesses();
    processes.requireExecutable(name);
    return processes.openShell(name, () => {});
  }

  tar(): Tar {
    const { image, files, cwd } = this.#runningProcesses();
    return tarOf(image, files, cwd);
  }

  attach(): ContainerShell | undefined {
    if (this.#waitingShell === undefined || !this.isRunning) return undefined;
    this.write(`${sentenceOf("the log of an interactive session")}\n`);
    return this.#processes?.openShell(this.#waitingShell, (code) => this.end(code));
  }

  #runningProcesses(): Processes {
    if (!this.isRunning) throw new Error("container is not running");
    if (this.#processes === undefined) throw new UnmodelledRequest(`the container ${this.launch.name}`);
    return this.#processes;
  }
}

function untilAborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => signal.aborted ? resolve() : signal.addEventListener("abort", () => resolve()));
}
