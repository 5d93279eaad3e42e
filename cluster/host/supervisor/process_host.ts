import type { Platform, ProcessId } from "../../../platform/mod.ts";
import { clusterPaths, ownVersion } from "../../directory/mod.ts";
import {
  type Command,
  identifyProcess,
  isAlive,
  signalProcess,
  spawnDetached,
  terminateProcesses,
  waitForExit,
  writeTransientFile,
} from "../../system/mod.ts";
import { hasPauseMarker, isWaitingForEvents, readKernelWaitState, sampleMainThread } from "./process_state.ts";
import { type Instance, stopGraceMs } from "../../model/mod.ts";
import type { ComponentStatus } from "./control.ts";
import type { InheritedProcess } from "./handover.ts";
import { MemoryMonitor, type MemoryMonitorConfig } from "./memory_watch.ts";
import { type InstanceHost, InstancePool } from "./pool.ts";
import { isSharedProcess, SharedProcess } from "./shared_process.ts";
import { type ComponentSignal, sharedProcessName } from "./shared_protocol.ts";
import { Watchdog } from "./watchdog.ts";

/** Inherited processes are not this process's children, so their exit can only be polled for. */
const inheritedPollMs = 100;
/** A larger log is truncated. O_APPEND makes that safe while the component writes. */
const logBytesMax = 16 * 1024 * 1024;

type ProcessCommand = Command & { readonly env: Record<string, string> };

export interface ProcessHostConfig
  extends Required<Pick<InstanceHost, "onMemberRemoved" | "onEnded">>, MemoryMonitorConfig {
  readonly command: (instance: Instance) => ProcessCommand;
  readonly sharesProcess: (instance: Instance) => boolean;
  readonly sharedCommand: () => ProcessCommand;
}

/** An instance's current process, and its watchdog, which persists across restarts. */
interface SupervisedProcess {
  readonly process: ProcessId;
  readonly watchdog: Watchdog;
  /** Null if the process is the instance's own. */
  readonly shared: SharedProcess | null;
}

/** Runs each instance of a pool in its own or a shared process, watches its health, and records the pids on disk. */
export class ProcessHost {
  readonly pool: InstancePool;
  readonly #config: ProcessHostConfig;
  readonly #deps: Pick<Platform, "clock" | "timers" | "network" | "log">;
  readonly #byName = new Map<string, SupervisedProcess>();
  readonly #memory: MemoryMonitor;
  /** The shared process in which instances start. It is never an inherited one, which may be of another version. */
  #shared: SharedProcess | null = null;
  #stateWrite: Promise<void> = Promise.resolve();

  constructor(config: ProcessHostConfig, deps: Pick<Platform, "clock" | "timers" | "network" | "log">) {
    this.#memory = new MemoryMonitor(config, deps);
    this.#config = config;
    this.#deps = deps;
    this.pool = new InstancePool({
      spawn: (instance) => this.#spawn(instance),
      end: (instances, graceMs) => this.#end(instances, graceMs),
      kill: (instances) => this.#kill(instances),
      onChange: () => this.#saveState(),
      onMemberRemoved: config.onMemberRemoved,
      onEnded: config.onEnded,
    }, deps);
  }

  start(wanted: readonly Instance[], inherited: readonly InheritedProcess[], defersStandbys: boolean): void {
    const sharedByPid = new Map<number, SharedProcess>();
    const adopted = inherited.filter(({ status }) => wanted.some(({ name }) => name === status.name));
    for (const { status: { name }, process } of adopted) {
      if (!isSharedProcess(process)) this.#watch(name, process, true);
      else {
        const shared = sharedByPid.getOrInsertComputed(process.pid, () => new SharedProcess(process, null, this.#deps));
        this.#runIn(shared, name, true);
      }
    }
    for (const shared of sharedByPid.values()) shared.stopOthers();
    this.pool.start(wanted, adopted.map(({ status }) => status), defersStandbys);
    for (const { status, process } of adopted) if (!sharedByPid.has(process.pid)) this.#pollExit(status.name, process);
  }

  async stopAll(): Promise<void> {
    await this.pool.stopAll();
    await this.#stateWrite;
  }

  /** Returns the pool's statuses, merged with the watchdogs' and the memory watch's findings. */
  statuses(): ComponentStatus[] {
    return this.pool.statuses().map((pooled) => {
      const memoryGrowth = this.#memory.growthOf(pooled.pid);
      const status = memoryGrowth === undefined ? pooled : { ...pooled, memoryGrowth };
      if (this.#isFrozen(status)) return { ...status, state: "paused", isFrozen: true };
      const health = this.#watchdogOf(status)?.health;
      if (health === undefined || health.kind === "responsive") return status;
      if ("reason" in health) return { ...status, ready: false, state: "unresponsive", detail: health.reason };
      return { ...status, state: "paused" };
    });
  }

  /** Returns the function that stands in for signals to an instance, or null if it has a process of its own. */
  sharedSignaller(name: string): ((signal: ComponentSignal) => void) | null {
    const shared = this.#byName.get(name)?.shared ?? null;
    return shared && ((signal) => signal === "SIGKILL" ? void shared.end(name, signal) : shared.signal(name, signal));
  }

  heartbeat(name: string, pid: number): void {
    const supervised = this.#byName.get(name);
    if (supervised?.process.pid === pid) supervised.watchdog.heartbeat();
  }

  answersPings(name: string, pid: number, ping: () => void): void {
    const supervised = this.#byName.get(name);
    if (supervised?.process.pid === pid) supervised.watchdog.usePings({ ping, isIdle: () => isWaitingForEvents(pid) });
  }

  /** Kills processes that hang or spin. They are then restarted like any other that exits. */
  checkHealth(): void {
    const { log } = this.#deps;
    for (const status of this.pool.statuses()) {
      const { name, pid } = status;
      const watchdog = this.#watchdogOf(status);
      if (pid === null || watchdog === undefined) continue;
      const before = watchdog.health.kind;
      const health = watchdog.check(() => sampleMainThread({ directory: this.#config.dataDirectory, name, pid }));
      if (!("reason" in health) || health.kind === before) continue;
      const fields = { component: name, reason: health.reason, ...readKernelWaitState(pid) };
      if (health.kind === "unresponsive") log.warn("component is unresponsive", fields);
      else {
        log.error("component is stuck, killing it", fields);
        signalProcess(pid, "SIGKILL");
      }
    }
  }

  checkMemory(): void {
    this.#memory.check(this.pool.statuses())
      .catch((error) => this.#deps.log.error("cannot save the memory report", { error: String(error) }));
  }

  truncateLargeLogs(): void {
    for (const path of this.pool.statuses().map(({ name }) => this.#logPath(name))) {
      try {
        if (Deno.statSync(path).size > logBytesMax) Deno.truncateSync(path);
      } catch {
        // The log does not exist yet.
      }
    }
  }

  /** Returns the instance's watchdog, or undefined if the instance is not running or is being stopped. */
  #watchdogOf({ name, pid, state }: ComponentStatus): Watchdog | undefined {
    return pid === null || state === "stopped" ? undefined : this.#byName.get(name)?.watchdog;
  }

  /** A starved component is frozen too, but only for moments, and has no marker. */
  #isFrozen({ name, pid }: ComponentStatus): boolean {
    if (pid === null || this.#byName.get(name)?.shared?.isFrozen(name) !== true) return false;
    return hasPauseMarker({ directory: this.#config.dataDirectory, name, pid });
  }

  #logPath(name: string): string {
    return `${this.#config.dataDirectory}/${clusterPaths.logs}/${name}.log`;
  }

  #spawn(instance: Instance): number {
    const { name } = instance;
    // An instance that has died runs alone from then on, so that it cannot take the others with it again.
    const hasDied = () => this.pool.statuses().some((each) => each.name === name && each.restarts > 0);
    if (this.#config.sharesProcess(instance) && !hasDied()) {
      if (this.#shared?.hasRoom !== true) {
        const { process, status } = this.#spawnProcess(sharedProcessName, this.#config.sharedCommand());
        this.#shared = new SharedProcess(process, status, this.#deps);
      }
      this.#runIn(this.#shared, name, false);
      return this.#shared.process.pid;
    }
    const { process, status } = this.#spawnProcess(name, this.#config.command(instance));
    const { pid } = process;
    this.#watch(name, process, false);
    status.then(({ code, signal }) => this.pool.exited(name, { pid, code, signal }));
    return pid;
  }

  #spawnProcess(name: string, { env, ...command }: ProcessCommand) {
    const { pid, status } = spawnDetached(command, this.#logPath(name), { cwd: this.#config.dataDirectory, env });
    return { process: identifyProcess(pid) ?? { pid, startTime: "" }, status };
  }

  #runIn(shared: SharedProcess, name: string, isInherited: boolean): void {
    this.#watch(name, shared.process, isInherited, shared);
    void shared.run(name).then((exit) => this.pool.exited(name, { ...exit, pid: shared.process.pid }));
  }

  async #end(instances: readonly Instance[], graceMs = stopGraceMs): Promise<void> {
    await Promise.all([
      terminateProcesses(this.#ownProcessesOf(instances).map(({ process }) => process), graceMs),
      this.#endShared(instances, "SIGTERM"),
    ]);
  }

  async #kill(instances: readonly Instance[]): Promise<void> {
    const victims = this.#ownProcessesOf(instances);
    for (const { process } of victims) if (isAlive(process)) signalProcess(process.pid, "SIGKILL");
    await Promise.all([
      waitForExit(victims.map(({ process }) => process), stopGraceMs),
      this.#endShared(instances, "SIGKILL"),
    ]);
    for (const { name, process } of victims) this.pool.exited(name, { pid: process.pid, signal: "SIGKILL" });
  }

  #ownProcessesOf(instances: readonly Instance[]): { name: string; process: ProcessId }[] {
    return instances.flatMap(({ name }) => {
      const supervised = this.#byName.get(name);
      return supervised?.shared === null ? [{ name, process: supervised.process }] : [];
    });
  }

  async #endShared(instances: readonly Instance[], signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    await Promise.all(instances.map(({ name }) => this.#byName.get(name)?.shared?.end(name, signal)));
  }

  #watch(name: string, process: ProcessId, isInherited: boolean, shared: SharedProcess | null = null): void {
    const watchdog = this.#byName.get(name)?.watchdog ?? new Watchdog();
    watchdog.processStarted(isInherited);
    this.#byName.set(name, { process, watchdog, shared });
  }

  #pollExit(name: string, process: ProcessId): void {
    if (isAlive(process)) this.#deps.timers.schedule(inheritedPollMs, () => this.#pollExit(name, process));
    else this.pool.exited(name, { pid: process.pid });
  }

  #saveState(): void {
    const components = this.pool.statuses().filter(({ pid }) => pid !== null)
      .map(({ name }) => ({ name, ...this.#byName.get(name)?.process }));
    const text = JSON.stringify({ supervisor: identifyProcess(Deno.pid), version: ownVersion(), components }) + "\n";
    // Writes are chained, so that an older state never overwrites a newer one.
    this.#stateWrite = this.#stateWrite
      .then(() => writeTransientFile(`${this.#config.dataDirectory}/${clusterPaths.state}`, text))
      .catch((error) => this.#deps.log.error("cannot save the state", { error: String(error) }));
  }
}
