import type { Platform } from "../../platform/mod.ts";
import { layout, writeTextAtomic } from "../home.ts";
import { kernelPosition, sampleMainThread } from "../host/process_state.ts";
import { endProcesses, identify, isAlive, type ProcessId, signalProcess, spawnDetached } from "../host/processes.ts";
import {
  dueToStart,
  initialState,
  type InstanceState,
  needsRestart,
  type Pace,
  reconcile,
  recordExit,
  recordInherited,
  recordReport,
  recordStart,
  type Report,
  stopBatches,
} from "../model/supervision.ts";
import type { Instance } from "../model/topology.ts";
import type { ComponentStatus } from "./control.ts";
import type { Inherited } from "./handover.ts";
import { Watchdog } from "./watchdog.ts";

const stopGraceMs = 5_000;
/** Inherited processes are not this process's children, so their exit can only be polled for. */
const inheritedPollMs = 100;
/** A larger log is truncated. O_APPEND makes that safe while the component writes. */
const logBytesMax = 16 * 1024 * 1024;

export interface ProcessPoolConfig {
  readonly dataDirectory: string;
  /** How to start an instance's process. */
  readonly command: (instance: Instance) => {
    readonly program: string;
    readonly args: readonly string[];
    readonly env: Record<string, string>;
  };
  /** Called when a store member exits because it was removed from the store. It is not restarted. */
  readonly onMemberRemoved?: (instance: Instance) => void;
  /** Called when a process exits unexpectedly. */
  readonly onEnded?: (instance: Instance) => void;
}

interface Supervised extends InstanceState {
  readonly watchdog: Watchdog;
  /** When the kernel started the process: together with the pid, that identifies it. */
  startTime: string;
}

function processOf({ pid, startTime }: Supervised): ProcessId | null {
  return pid === null ? null : { pid, startTime };
}

/** The components' processes. It carries out the decisions of `model/supervision.ts` and records the pids on disk. */
export class ProcessPool {
  readonly #config: ProcessPoolConfig;
  readonly #deps: Pick<Platform, "clock" | "timers" | "log">;
  #byName = new Map<string, Supervised>();
  #stateWrite: Promise<void> = Promise.resolve();

  constructor(config: ProcessPoolConfig, deps: Pick<Platform, "clock" | "timers" | "log">) {
    this.#config = config;
    this.#deps = deps;
  }

  /** Takes over the processes that run already, and starts the first wave of the others. */
  start(wanted: readonly Instance[], inherited: readonly Inherited[]): void {
    for (const instance of wanted) {
      const state = this.#add(instance);
      const running = inherited.find(({ status }) => status.name === instance.name);
      if (running !== undefined) this.#inherit(state, running);
    }
    this.startWave();
    this.#saveState();
  }

  /** @param wave the index of the last wave to start; by default the one that is due */
  startWave(wave?: number): void {
    for (const state of dueToStart(this.#all(), wave)) this.#launch(state);
  }

  /** Starts and stops processes so that exactly the wanted instances run. */
  async reconcile(wanted: readonly Instance[]): Promise<void> {
    const { start, stop } = reconcile(this.#all(), wanted);
    for (const instance of start) this.#launch(this.#add(instance));
    await this.#stop(stop, "rolling");
    const ordered = wanted.flatMap(({ name }) => this.#byName.get(name) ?? []);
    this.#byName = new Map(ordered.map((state) => [state.instance.name, state]));
    this.#saveState();
  }

  /** Stops an instance's process gracefully and starts a new one, unless `isCancelled` by then. */
  async replace(name: string, isCancelled: () => boolean): Promise<void> {
    const state = this.#byName.get(name);
    if (state === undefined || state.isStopping) return;
    await this.#stop([state], "together");
    if (isCancelled()) return;
    this.#deps.log.info("component is replaced", { component: name });
    this.#launch(state);
  }

  async stopAll(): Promise<void> {
    await this.#stop(this.#all(), "together");
    this.#saveState();
    await this.#stateWrite;
  }

  runningNames(): string[] {
    return this.#all().filter(({ pid }) => pid !== null).map(({ instance }) => instance.name);
  }

  /** Whether an instance is not ready yet, but is meant to be. */
  isStarting(name: string): boolean {
    const state = this.#byName.get(name);
    return state !== undefined && !state.report.ready && !state.isStopping;
  }

  statuses(): ComponentStatus[] {
    return this.#all().map(statusOf);
  }

  report(report: Report & { readonly name: string; readonly pid: number }): void {
    const state = this.#byName.get(report.name);
    const result = state === undefined ? "stale" : recordReport(state, report, this.#deps.clock.monotonic());
    if (result === "became ready") this.#deps.log.info("component is ready", { component: report.name });
    if (result !== "stale") this.startWave();
  }

  heartbeat(name: string, pid: number): void {
    const state = this.#byName.get(name);
    if (state?.pid === pid) state.watchdog.heartbeat();
  }

  /** Kills processes that hang or spin. They are then restarted like any other that exits. */
  checkHealth(): void {
    const { log } = this.#deps;
    for (const { instance: { name }, pid, watchdog, isStopping } of this.#all()) {
      if (pid === null || isStopping) continue;
      const before = watchdog.health.kind;
      const health = watchdog.check(() => sampleMainThread({ directory: this.#config.dataDirectory, name, pid }));
      if (!("reason" in health) || health.kind === before) continue;
      const fields = { component: name, reason: health.reason, ...kernelPosition(pid) };
      if (health.kind === "unresponsive") log.warn("component is unresponsive", fields);
      else {
        log.error("component is stuck, killing it", fields);
        signalProcess(pid, "SIGKILL");
      }
    }
  }

  truncateLargeLogs(): void {
    for (const path of this.#all().map((state) => this.#logPath(state))) {
      try {
        if (Deno.statSync(path).size > logBytesMax) Deno.truncateSync(path);
      } catch {
        // The log does not exist yet.
      }
    }
  }

  #all(): Supervised[] {
    return [...this.#byName.values()];
  }

  #add(instance: Instance): Supervised {
    const state = { ...initialState(instance), watchdog: new Watchdog(), startTime: "" };
    this.#byName.set(instance.name, state);
    return state;
  }

  #logPath({ instance }: Supervised): string {
    return `${this.#config.dataDirectory}/${layout.logs}/${instance.name}.log`;
  }

  #launch(state: Supervised): void {
    const { env, ...command } = this.#config.command(state.instance);
    const child = spawnDetached(command, this.#logPath(state), { cwd: this.#config.dataDirectory, env });
    state.startTime = identify(child.pid)?.startTime ?? "";
    recordStart(state, child.pid, this.#deps.clock.monotonic());
    state.watchdog.processStarted(false);
    this.#saveState();
    child.status.then((status) => this.#onExit(state, child.pid, status));
  }

  #inherit(state: Supervised, { process, status }: Inherited): void {
    state.startTime = process.startTime;
    recordInherited(state, process.pid, status, this.#deps.clock.monotonic());
    state.watchdog.processStarted(true);
    const poll = () => {
      if (isAlive(process)) this.#deps.timers.schedule(inheritedPollMs, poll);
      else this.#onExit(state, process.pid, {});
    };
    poll();
  }

  #onExit(state: Supervised, pid: number, { code, signal }: Partial<Deno.CommandStatus>): void {
    const { clock, timers, log } = this.#deps;
    const { instance } = state;
    const decision = recordExit(state, { pid, code }, this.#all(), clock.monotonic());
    if (decision.action === "stale") return;
    this.#saveState();
    if (decision.action === "removed") {
      log.info("a member was removed from the store", { component: instance.name });
      this.#config.onMemberRemoved?.(instance);
    }
    if (decision.action !== "restart") return;
    this.#config.onEnded?.(instance);
    log.warn("component ended, restarting", {
      component: instance.name,
      code: code ?? null,
      signal: signal ?? null,
      ranMs: Math.round(decision.ranMs),
      delayMs: decision.delayMs,
    });
    timers.schedule(decision.delayMs, () => {
      if (needsRestart(state)) this.#launch(state);
    });
  }

  async #stop(states: readonly Supervised[], pace: Pace): Promise<void> {
    for (const state of states) state.isStopping = true;
    for (const batch of stopBatches(states, pace)) {
      await endProcesses(batch.flatMap((state) => processOf(state) ?? []).reverse(), stopGraceMs);
    }
  }

  #saveState(): void {
    const components = this.#all().flatMap((state) =>
      state.pid === null ? [] : [{ name: state.instance.name, ...processOf(state) }]
    );
    const text = JSON.stringify({ supervisor: identify(Deno.pid), components }) + "\n";
    // Writes are chained, so that an older state never overwrites a newer one.
    this.#stateWrite = this.#stateWrite
      .then(() => writeTextAtomic(`${this.#config.dataDirectory}/${layout.state}`, text))
      .catch((error) => this.#deps.log.error("cannot save the state", { error: String(error) }));
  }
}

function statusOf(state: Supervised): ComponentStatus {
  const { instance, pid, report: { ready, role, detail }, isStopping, watchdog: { health } } = state;
  const status: ComponentStatus = {
    name: instance.name,
    kind: instance.kind,
    node: instance.worker?.node ?? null,
    pid,
    address: instance.address,
    role,
    detail,
    ready,
    state: isStopping ? "stopped" : pid === null ? "waiting" : ready ? "ready" : "starting",
    restarts: state.restarts,
    readyAfterMs: state.readyAfterMs,
    ...(state.isInherited ? { inherited: true } : {}),
  };
  if (pid === null || isStopping || health.kind === "responsive") return status;
  if ("reason" in health) return { ...status, ready: false, state: "unresponsive", detail: health.reason };
  return { ...status, state: "paused" };
}
