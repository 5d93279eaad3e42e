import { fromUtf8 } from "../../../base/bytes.ts";
import { poll, raceTimeout } from "../../../platform/async/mod.ts";
import type { FrameConnection, Platform, ProcessId } from "../../../platform/mod.ts";
import { stopGraceMs } from "../../model/mod.ts";
import { isAlive, killProcessOnly, runsEntry, terminateProcesses } from "../../system/mod.ts";
import type { ProcessExit } from "./pool.ts";
import {
  type ComponentExit,
  type ComponentSignal,
  encodeSharedMessage,
  sharedProcessName,
  type SharedRequest,
  sharedSocketOf,
} from "./shared_protocol.ts";

/** The components of a shared process have one thread, so a large cluster gets several such processes. */
const componentsMax = 8;
const dialIntervalMs = 20;

export function isSharedProcess({ pid }: ProcessId): boolean {
  // The entry file counts too, because a pod's process may have this word as its last argument.
  return runsEntry(pid, sharedProcessName, sharedProcessName);
}

type Exit = Omit<ProcessExit, "pid">;
type Deps = Pick<Platform, "clock" | "timers" | "network" | "log">;

/** The supervisor's handle of a process that runs several components. The process is ended with the last of them. */
export class SharedProcess {
  readonly process: ProcessId;
  readonly #deps: Deps;
  readonly #connection: Promise<FrameConnection | null>;
  readonly #running = new Map<string, PromiseWithResolvers<Exit>>();
  readonly #frozen = new Set<string>();
  #isEnding = false;

  /** @param status is known only to the supervisor that has started the process */
  constructor(process: ProcessId, status: Promise<Exit> | null, deps: Deps) {
    this.process = process;
    this.#deps = deps;
    this.#connection = this.#connect(status);
  }

  get hasRoom(): boolean {
    return !this.#isEnding && this.#running.size < componentsMax;
  }

  isFrozen(name: string): boolean {
    return this.#frozen.has(name);
  }

  /** Starts a component, or takes over one that runs. Resolves when it has ended. */
  run(name: string): Promise<Exit> {
    this.#send({ op: "start", name });
    return this.#running.getOrInsertComputed(name, () => Promise.withResolvers()).promise;
  }

  /** Stops the components that {@linkcode run} has not taken over. */
  stopOthers(): void {
    this.#send({ op: "keep", names: [...this.#running.keys()] });
  }

  signal(name: string, signal: ComponentSignal): void {
    if (!this.#running.has(name)) return;
    if (signal === "SIGSTOP") this.#frozen.add(name);
    else this.#frozen.delete(name);
    this.#send({ op: "signal", name, signal });
  }

  /** Resolves when the component has ended. If it outlasts its grace period, the whole process has to be killed. */
  async end(name: string, signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    const exit = this.#running.get(name)?.promise;
    if (exit === undefined) return;
    this.signal(name, signal);
    if (await raceTimeout(this.#deps.timers, stopGraceMs, exit.then(() => true), () => false)) return;
    this.#deps.log.error("component does not stop, killing its shared process", { component: name });
    await killProcessOnly(this.process, stopGraceMs);
    await raceTimeout(this.#deps.timers, stopGraceMs, exit, () => null);
  }

  #send(request: SharedRequest): void {
    void this.#connection.then((connection) => connection?.send(encodeSharedMessage(request)));
  }

  async #connect(status: Promise<Exit> | null): Promise<FrameConnection | null> {
    const dial = async () => {
      const connection = await this.#deps.network.frames.dial(`unix:${sharedSocketOf(this.process.pid)}`, {});
      // Both ends are this program.
      connection.onFrame = (frame) => void this.#onExit(JSON.parse(fromUtf8(frame)) as ComponentExit);
      connection.onClose = () => void this.#onLost(status);
      return connection;
    };
    // The watchdog kills a process that never listens.
    const options = { timeoutMs: Infinity, intervalMs: dialIntervalMs };
    const outcome = await poll(this.#deps, options, () => dial().catch(() => !isAlive(this.process) && "ended"));
    if (typeof outcome === "object") return outcome;
    void this.#onLost(status);
    return null;
  }

  async #onExit({ name, ...exit }: ComponentExit): Promise<void> {
    const running = this.#running.get(name);
    if (running === undefined) return;
    this.#running.delete(name);
    this.#frozen.delete(name);
    if (this.#running.size === 0) {
      this.#isEnding = true;
      await terminateProcesses([this.process], stopGraceMs);
      await this.#removeSocket();
    }
    running.resolve(exit);
  }

  /** The connection closes only when the process ends, and the components may be restarted once it has. */
  async #onLost(status: Promise<Exit> | null): Promise<void> {
    this.#isEnding = true;
    await killProcessOnly(this.process, stopGraceMs);
    await this.#removeSocket();
    const { code, signal } = await status ?? {};
    for (const running of this.#running.values()) {
      running.resolve(code === undefined ? {} : { code, signal: signal ?? null });
    }
    this.#running.clear();
  }

  #removeSocket(): Promise<void> {
    return Deno.remove(sharedSocketOf(this.process.pid)).catch(() => {});
  }
}
