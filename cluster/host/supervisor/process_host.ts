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
import { isWaitingForEvents, readKernelWaitState, sampleMainThread } from "./process_state.ts";
import { type Instance, stopGraceMs } from "../../model/mod.ts";
import type { ComponentStatus } from "./control.ts";
import type { InheritedProcess } from "./handover.ts";
import { MemoryMonitor, type MemoryMonitorConfig } from "./memory_watch.ts";
import { type InstanceHost, InstancePool } from "./pool.ts";
import { Watchdog } from "./watchdog.ts";

/** Inherited processes are not this process's children, so their exit can only be polled for. */
const inheritedPollMs = 100;
/** A larger log is truncated. O_APPEND makes that safe while the component writes. */
const logBytesMax = 16 * 1024 * 1024;

export interface ProcessHostConfig
  extends Required<Pick<InstanceHost, "onMemberRemoved" | "onEnded">>, MemoryMonitorConfig {
  readonly command: (instance: Instance) => Command & { readonly env: Record<string, string> };
}

/** An instance's current process, and its watchdog, which persists across restarts. */
interface SupervisedProcess {
  readonly process: ProcessId;
  readonly watchdog: Watchdog;
}

/** Runs each instance of a pool as a process, watches its health, and records the pids on disk. */
export class ProcessHost {
  readonly pool: InstancePool;
  readonly #config: ProcessHostConfig;
  readonly #deps: Pick<Platform, "clock" | "timers" | "log">;
  readonly #byName = new Map<string, SupervisedProcess>();
  readonly #memory: MemoryMonitor;
  #stateWrite: Promise<void> = Promise.resolve();

  constructor(config: ProcessHostConfig, deps: Pick<Platform, "clock" | "timers" | "network" | "log">) {
    this.#memory = new MemoryMonitor(config, deps);
    this.#config = config;
    this.#deps = deps;
    this.pool = new InstancePool({
      spawn: (instance) => this.#spawn(instance),
      end: (instances) =>
        terminateProcesses(instances.flatMap(({ name }) => this.#byName.get(name)?.process ?? []), stopGraceMs),
      kill: (instances) => this.#kill(instances),
      onChange: () => this.#saveState(),
      onMemberRemoved: config.onMemberRemoved,
      onEnded: config.onEnded,
    }, deps);
  }

  start(wanted: readonly Instance[], inherited: readonly InheritedProcess[], defersStandbys: boolean): void {
    for (const { status, process } of inherited) this.#watch(status.name, process, true);
    this.pool.start(wanted, inherited.map(({ status }) => status), defersStandbys);
    for (const { status, process } of inherited) this.#pollExit(status.name, process);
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
      const health = this.#watchdogOf(status)?.health;
      if (health === undefined || health.kind === "responsive") return status;
      if ("reason" in health) return { ...status, ready: false, state: "unresponsive", detail: health.reason };
      return { ...status, state: "paused" };
    });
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

  #logPath(name: string): string {
    return `${this.#config.dataDirectory}/${clusterPaths.logs}/${name}.log`;
  }

  #spawn(instance: Instance): number {
    const { name } = instance;
    const { env, ...command } = this.#config.command(instance);
    const { pid, status } = spawnDetached(command, this.#logPath(name), { cwd: this.#config.dataDirectory, env });
    this.#watch(name, identifyProcess(pid) ?? { pid, startTime: "" }, false);
    status.then(({ code, signal }) => this.pool.exited(name, { pid, code, signal }));
    return pid;
  }

  async #kill(instances: readonly Instance[]): Promise<void> {
    const victims = instances.flatMap(({ name }) => {
      const process = this.#byName.get(name)?.process;
      return process === undefined ? [] : [{ name, process }];
    });
    for (const { process } of victims) if (isAlive(process)) signalProcess(process.pid, "SIGKILL");
    await waitForExit(victims.map(({ process }) => process), stopGraceMs);
    for (const { name, process } of victims) this.pool.exited(name, { pid: process.pid, signal: "SIGKILL" });
  }

  #watch(name: string, process: ProcessId, isInherited: boolean): void {
    const watchdog = this.#byName.get(name)?.watchdog ?? new Watchdog();
    watchdog.processStarted(isInherited);
    this.#byName.set(name, { process, watchdog });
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
