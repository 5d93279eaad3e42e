import type { Platform } from "../../../platform/mod.ts";
import {
  areStandbysDue,
  awaitsFirstStart,
  diffInstances,
  initialState,
  type Instance,
  instancesDueToStart,
  type InstanceState,
  isStandby,
  needsRestart,
  type ReadinessReport,
  recordExit,
  recordInheritedProcess,
  recordReadinessReport,
  recordStart,
  type RestartMode,
  shutdownBatches,
  standbyDelayMs,
  standbyTimeoutMs,
  startupPhases,
} from "../../model/mod.ts";
import type { Holds } from "../faults/mod.ts";
import type { ComponentStatus } from "./control.ts";

/** The maximum delay between waves. The next wave starts after it even if the previous one is not ready. */
const waveMs = 5_000;

/** Where instances run: as processes, inside the all-in-one process, or in the simulator. */
export interface InstanceHost {
  /** Starts an instance and returns its pid. The host passes its reports and its exit on to the pool. */
  spawn(instance: Instance): number;
  /** Stops instances gracefully and resolves when they have exited. @param graceMs replaces the usual time until SIGKILL */
  end(instances: readonly Instance[], graceMs?: number): Promise<void>;
  /** Ends instances at once, and resolves when the pool knows that they have exited. */
  kill(instances: readonly Instance[], withoutPower: ReadonlySet<string>): Promise<void>;
  /** The least time between an exit and the restart. */
  readonly leastRestartDelayMs?: number;
  /** Called when the set of running processes has changed. */
  onChange?(): void;
  /** Called when a store member exits because it was removed from the store. It is not restarted. */
  onMemberRemoved?(instance: Instance): void;
  /** Called when an instance exits unexpectedly. */
  onEnded?(instance: Instance): void;
}

export interface ProcessExit {
  readonly pid: number;
  /** Unknown for an inherited process. */
  readonly code?: number;
  readonly signal?: string | null;
}

/** Manages one machine's instances by applying the decisions of `model/supervision.ts` to a host. */
export class InstancePool {
  readonly #host: InstanceHost;
  readonly #deps: Pick<Platform, "clock" | "timers" | "log">;
  #byName = new Map<string, InstanceState>();
  readonly #lastExits = new WeakMap<InstanceState, Pick<ComponentStatus, "lastExit">>();
  /** The held instances whose exit nobody may react to, because their machine has lost power. */
  #withoutPower: ReadonlySet<string> = new Set();
  #held: ReadonlySet<string> = new Set();
  /** The instances that a hold has asked to exit, and that have not done so yet. */
  readonly #ending = new Set<string>();
  #startedAt = 0;
  #areStandbysScheduled = false;
  /** The deadline for waiting on deferred standbys. Null until the cluster first becomes ready without them. */
  #standbysExpectedBy: number | null = null;

  constructor(host: InstanceHost, deps: Pick<Platform, "clock" | "timers" | "log">) {
    this.#host = host;
    this.#deps = deps;
  }

  /**
   * Adopts the previous supervisor's processes, and starts the remaining instances in waves.
   * @param defersStandbys delays the standbys until the cluster is ready without them
   */
  start(wanted: readonly Instance[], inherited: readonly ComponentStatus[] = [], defersStandbys = false): void {
    this.#startedAt = this.#deps.clock.monotonic();
    for (const instance of wanted) {
      const state = this.#add(instance, defersStandbys && isStandby(instance));
      const status = inherited.find(({ name }) => name === instance.name);
      if (typeof status?.pid === "number") {
        recordInheritedProcess(state, status.pid, status, this.#deps.clock.monotonic());
      }
    }
    this.#startWave();
    for (let wave = 1; wave < startupPhases.length; wave++) {
      this.#deps.timers.schedule(wave * waveMs, () => this.#startWave(wave));
    }
    this.#host.onChange?.();
  }

  async reconcile(wanted: readonly Instance[]): Promise<void> {
    const { start, stop } = diffInstances(this.#all(), wanted);
    for (const instance of start) this.#launch(this.#add(instance));
    await this.#stop(stop, "rolling");
    const ordered = wanted.flatMap(({ name }) => this.#byName.get(name) ?? []);
    this.#byName = new Map(ordered.map((state) => [state.instance.name, state]));
    this.#host.onChange?.();
  }

  /** Stops an instance's process gracefully and starts a new one, unless `isCancelled` by then. */
  async replace(name: string, isCancelled = () => false): Promise<void> {
    const state = this.#byName.get(name);
    if (state === undefined || state.isStopping) return;
    await this.#stop([state], "together");
    if (isCancelled()) return;
    this.#deps.log.info("component is replaced", { component: name });
    this.#launch(state);
  }

  /** Ends these instances and keeps them down, and starts those that were held until now. It waits only for the kills. */
  async hold({ down, withoutPower = new Set(), stopping = new Map() }: Holds): Promise<void> {
    const held = down.union(stopping);
    const released = this.#held.difference(held);
    this.#held = held;
    this.#withoutPower = withoutPower;
    for (const state of this.#all()) if (released.has(state.instance.name) && needsRestart(state)) this.#launch(state);
    const running = this.#all().flatMap(({ instance, pid }) => pid === null ? [] : [instance]);
    for (const instance of running.filter(({ name }) => stopping.has(name) && !this.#ending.has(name))) {
      // A second SIGTERM would make many programs exit at once.
      this.#ending.add(instance.name);
      this.#host.end([instance], stopping.get(instance.name)).catch((error) =>
        this.#deps.log.error("cannot stop a component", { component: instance.name, error: String(error) })
      );
    }
    const killed = running.filter(({ name }) => down.has(name));
    if (killed.length > 0) await this.#host.kill(killed, withoutPower);
  }

  /** Returns the instances that have no process. */
  exitedNames(): string[] {
    return this.#all().filter(({ pid }) => pid === null).map(({ instance }) => instance.name);
  }

  async stopAll(): Promise<void> {
    await this.#stop(this.#all(), "together");
    this.#host.onChange?.();
  }

  /** Stops restarting instances, but leaves their processes running for another pool to adopt. */
  abandon(): void {
    for (const state of this.#all()) state.isStopping = true;
  }

  statuses(): ComponentStatus[] {
    const areStandbysExpected = this.#deps.clock.monotonic() < (this.#standbysExpectedBy ?? -Infinity);
    return this.#all().map((state) => ({
      ...statusOf(state, areStandbysExpected),
      ...this.#lastExits.get(state),
      ...this.#held.has(state.instance.name) && !state.isStopping && { state: "off" as const },
    }));
  }

  report(report: ReadinessReport & { readonly name: string; readonly pid: number }): void {
    const state = this.#byName.get(report.name);
    const result = state === undefined ? "stale" : recordReadinessReport(state, report, this.#deps.clock.monotonic());
    if (result === "became ready") this.#deps.log.info("component is ready", { component: report.name });
    if (result !== "stale") this.#startWave();
  }

  exited(name: string, { pid, code, signal }: ProcessExit): void {
    const { clock, timers, log } = this.#deps;
    const state = this.#byName.get(name);
    if (state === undefined) return;
    const decision = recordExit(state, { pid, code }, this.#all(), clock.monotonic());
    if (decision.action === "stale") return;
    this.#ending.delete(name);
    this.#host.onChange?.();
    if (decision.action === "removed") {
      log.info("a member was removed from the store", { component: name });
      this.#host.onMemberRemoved?.(state.instance);
    }
    if (decision.action !== "restart") return;
    this.#lastExits.set(state, { lastExit: { atMs: clock.now(), code, signal: signal ?? null } });
    if (!this.#withoutPower.has(name)) this.#host.onEnded?.(state.instance);
    if (this.#held.has(name)) return;
    log.warn("component ended, restarting", {
      component: name,
      code: code ?? null,
      signal: signal ?? null,
      ranMs: Math.round(decision.ranMs),
      delayMs: decision.delayMs,
    });
    timers.schedule(Math.max(decision.delayMs, this.#host.leastRestartDelayMs ?? 0), () => {
      if (needsRestart(state)) this.#launch(state);
    });
  }

  #all(): InstanceState[] {
    return [...this.#byName.values()];
  }

  #add(instance: Instance, isDeferred = false): InstanceState {
    const state = initialState(instance, isDeferred);
    this.#byName.set(instance.name, state);
    return state;
  }

  /** @param wave the index of the last wave to start, by default the first one that is not ready */
  #startWave(wave?: number): void {
    for (const state of instancesDueToStart(this.#all(), wave)) this.#launch(state);
    this.#scheduleStandbys(wave);
  }

  #scheduleStandbys(wave: number | undefined): void {
    const { clock, timers } = this.#deps;
    const deferred = this.#all().filter(({ isDeferred }) => isDeferred);
    if (deferred.length === 0) return;
    const now = clock.monotonic();
    const othersTookMs = now - this.#startedAt;
    if (areStandbysDue(this.#all())) {
      this.#standbysExpectedBy ??= now + standbyDelayMs(othersTookMs) + standbyTimeoutMs(othersTookMs);
    }
    if (this.#areStandbysScheduled || !areStandbysDue(this.#all(), wave)) return;
    this.#areStandbysScheduled = true;
    timers.schedule(standbyDelayMs(othersTookMs), () => {
      for (const state of deferred.filter(awaitsFirstStart)) this.#launch(state);
    });
  }

  #launch(state: InstanceState): void {
    // The end of the hold starts it, even if it is being replaced.
    if (this.#held.has(state.instance.name)) return void (state.isStopping = false);
    recordStart(state, this.#host.spawn(state.instance), this.#deps.clock.monotonic());
    this.#host.onChange?.();
  }

  async #stop(states: readonly InstanceState[], pace: RestartMode): Promise<void> {
    for (const state of states) state.isStopping = true;
    for (const batch of shutdownBatches(states, pace)) {
      await this.#host.end(batch.filter(({ pid }) => pid !== null).map(({ instance }) => instance).reverse());
    }
  }
}

function statusOf(state: InstanceState, areStandbysExpected: boolean): ComponentStatus {
  const { instance, pid, report: { ready, role, detail }, isStopping } = state;
  const isFirstStart = state.isDeferred && state.readyAfterMs === null && state.restarts === 0 && !isStopping;
  return {
    name: instance.name,
    kind: instance.kind,
    node: instance.worker?.node ?? null,
    pid,
    address: instance.address,
    role,
    detail: state.isDeferred && awaitsFirstStart(state) ? "a standby: starts once the cluster is ready" : detail,
    ready,
    state: isStopping ? "stopped" : pid === null ? "waiting" : ready ? "ready" : "starting",
    restarts: state.restarts,
    readyAfterMs: state.readyAfterMs,
    ...(state.isInherited ? { inherited: true } : {}),
    ...(isFirstStart && areStandbysExpected ? { imminent: true } : {}),
  };
}
