/** One replica of the user's controller. It is restarted when it exits, as a kubelet restarts a container. */
import { restartBackoffMaxMs, restartBackoffMs } from "../../../kubelet/limits.ts";
import type { Clock, Timer, Timers } from "../../../platform/mod.ts";
import type { HostProcess } from "../steps/host_process.ts";
import type { ReplicaLink } from "./replica_link.ts";

/** The times are those of the monotonic clock. */
export interface ReplicaChange {
  readonly atMs: number;
  /** It is absent for a start. */
  readonly exit?: { readonly code: number; readonly isByFault: boolean };
}

export interface ReplicaConfig {
  readonly name: string;
  readonly link: Pick<ReplicaLink, "cut" | "heal" | "disconnect">;
  readonly time: { readonly clock: Clock; readonly timers: Timers };
  /** Starts the process. */
  spawn(): HostProcess;
}

export class Replica implements AsyncDisposable {
  readonly name: string;
  readonly link: ReplicaConfig["link"];
  readonly changes: ReplicaChange[] = [];
  /** When it sent each write that the API acknowledged, other than of Leases and Events. */
  readonly writtenAtMs: number[] = [];
  /** Whether the API has answered its present process. */
  hasConnected = false;
  readonly #config: ReplicaConfig;
  #process: HostProcess | null = null;
  #ended: Promise<void> = Promise.resolve();
  #restart: Timer | undefined;
  #backOffMs = 0;
  #isHeld = true;
  #isSignalled = false;

  constructor(config: ReplicaConfig) {
    this.#config = config;
    this.name = config.name;
    this.link = config.link;
  }

  get isRunning(): boolean {
    return this.#process !== null;
  }

  /** Starts it at once if it was stopped. @throws CliError if the program cannot be started */
  start(): void {
    if (!this.#isHeld) return;
    this.#isHeld = false;
    if (this.#process === null) this.#spawn();
  }

  signal(signal: "SIGSTOP" | "SIGCONT" | "SIGKILL"): void {
    this.#isSignalled ||= signal === "SIGKILL";
    this.#process?.signal(signal);
  }

  /** Ends it until the next `start`. @param graceMs the time between SIGTERM and SIGKILL, or 0 for SIGKILL alone */
  async stop(graceMs = 0, signal?: AbortSignal): Promise<void> {
    this.#isHeld = true;
    this.#isSignalled = true;
    this.#restart?.cancel();
    if (graceMs > 0) {
      this.#process?.signal("SIGTERM");
      const exited = new AbortController();
      void this.#ended.then(() => exited.abort());
      const cutShort = AbortSignal.any([exited.signal, ...signal ? [signal] : []]);
      await this.#config.time.timers.sleep(graceMs, cutShort).catch(() => {});
    }
    this.#process?.signal("SIGKILL");
    await this.#ended;
  }

  #spawn(): void {
    const { spawn, time: { clock, timers } } = this.#config;
    const process = this.#process = spawn();
    const startedAtMs = clock.monotonic();
    this.#isSignalled = false;
    this.changes.push({ atMs: startedAtMs });
    this.#ended = process.ended.then((code) => {
      const atMs = clock.monotonic();
      this.#process = null;
      this.hasConnected = false;
      this.link.disconnect();
      this.changes.push({ atMs, exit: { code, isByFault: this.#isSignalled } });
      if (this.#isHeld) return;
      // The first restart is immediate, and so is one after a long life.
      if (atMs - startedAtMs > 2 * restartBackoffMaxMs) this.#backOffMs = 0;
      this.#restart = timers.schedule(this.#backOffMs, () => this.#respawn());
      this.#backOffMs = Math.min(restartBackoffMaxMs, Math.max(restartBackoffMs, 2 * this.#backOffMs));
    });
  }

  /** The program may be missing for a while, because the user is building it again. */
  #respawn(): void {
    try {
      this.#spawn();
    } catch {
      this.#restart = this.#config.time.timers.schedule(restartBackoffMs, () => this.#respawn());
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}
