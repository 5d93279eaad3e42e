import type { Container, Pod, Probe } from "../api/gen/types.ts";
import { isSidecar } from "../api/pods.ts";
import { quietStartupAnnotation } from "../api/quiet_startup.ts";
import type { Semaphore } from "../platform/async/mod.ts";
import type { Platform, Timer } from "../platform/mod.ts";
import {
  createProbe,
  earlyRetryDelayMs,
  type ProbeKind,
  type ProbeState,
  recordProbeResult,
  reportedResults,
  scheduleFirstRun,
  scheduleRunAfter,
  shouldEmitFailureEvent,
} from "./core/probes.ts";
import { ProbeCounts } from "./core/probe_metrics.ts";
import {
  simulatedProbeKill,
  simulatedProbeTarget,
  simulatedReadyAfterMs,
  simulatedSidecarStartupMs,
  simulatedUnreadyAfterMs,
  unlessInvalid,
} from "./core/simulation.ts";
import type { ObservedContainer, ProbeFailure, ProbeResults } from "./core/types.ts";
import { type HandlerDeps, type HandlerResult, handlersFor, type HandlerTarget, runProbe } from "./handlers.ts";
import * as limits from "./limits.ts";
import type { ClockSteps } from "../platform/clock_steps.ts";

export interface ProberDeps extends Pick<Platform, "clock" | "timers" | "log"> {
  readonly steps: Pick<ClockSteps, "rebase">;
  /** Null if pods are unreachable, in which case no probes run and all count as successful. */
  readonly handlers: HandlerDeps | null;
  /** Limits the kubelet's concurrent probes to `limits.maxProbesAtOnce`. */
  readonly semaphore: Semaphore;
}

interface ProbedContainer {
  readonly container: ObservedContainer;
  readonly spec: Readonly<Container>;
  readonly probes: ProbeState[];
  readonly timers: Set<Timer>;
  /** Whether the results in the pod's status have been taken over. */
  isRecovered?: boolean;
}

type OnFailure = (container: string, kind: ProbeKind, result: HandlerResult) => void;

/** Schedules and runs one pod's probes. `core/probes.ts` interprets their results. */
export class Prober {
  readonly counts = new ProbeCounts();
  readonly #deps: ProberDeps;
  readonly #onChange: () => void;
  readonly #onFailure: OnFailure;
  readonly #probed = new Map<string, ProbedContainer>();
  /** The latest state of each probe, by container name and kind. As upstream, a run of equal outcomes outlasts an instance. */
  readonly #latest = new Map<string, ProbeState>();
  /** The kinds of probes that no longer run. Their results stay as they are. */
  #halted: readonly ProbeKind[] = [];
  /** IDs of simulated containers that are not ready yet, or no longer. */
  #unready: readonly string[] = [];
  /** IDs of simulated sidecars whose startup probes have not passed yet. */
  #unstarted: readonly string[] = [];
  /** The simulated containers that a probe has failed before they served, by ID. */
  #killed: readonly (readonly [string, ProbeFailure])[] = [];
  #readyTimer: Timer | undefined;
  #podIP = "";
  #isQuiet = false;
  #hasSynced = false;
  #stopped = false;

  /** @param onFailure called after each run that failed or could not be done, to emit the Unhealthy event */
  constructor(deps: ProberDeps, onChange: () => void, onFailure: OnFailure) {
    this.#deps = deps;
    this.#onChange = onChange;
    this.#onFailure = onFailure;
  }

  /** Starts probing these containers, and stops probing all others. */
  sync(pod: Readonly<Pod>, containers: readonly ObservedContainer[], podIP: string): void {
    this.#podIP = podIP;
    this.#isQuiet = pod.metadata?.annotations?.[quietStartupAnnotation] === "true";
    const { handlers } = this.#deps;
    if (handlers === null) return this.#simulate(pod, containers);
    const scripted = containers.filter(({ name }) => handlersFor(handlers, pod, name) === null);
    this.#simulate(pod, scripted);
    const wanted = new Map(containers.filter((each) => !scripted.includes(each)).map((each) => [each.id, each]));
    for (const [id, probed] of this.#probed) {
      if (wanted.has(id)) continue;
      for (const timer of probed.timers) timer.cancel();
      this.#probed.delete(id);
    }
    const specs = [...(pod.spec?.initContainers ?? []).filter(isSidecar), ...pod.spec?.containers ?? []];
    for (const [id, container] of wanted) {
      if (this.#probed.has(id)) continue;
      const spec = specs.find((each) => each.name === container.name);
      if (spec === undefined) continue;
      const probes: ProbeState[] = [];
      const add = (kind: ProbeKind, probe: Probe | undefined) => {
        if (probe === undefined) return;
        const { run = 0, lastOutcome = null } = this.#latest.get(`${spec.name} ${kind}`) ?? {};
        const state = { ...createProbe(kind, probe, this.#startedAt(container)), run, lastOutcome };
        this.#latest.set(`${spec.name} ${kind}`, state);
        probes.push(state);
      };
      add("startup", spec.startupProbe);
      add("liveness", spec.livenessProbe);
      add("readiness", spec.readinessProbe);
      const probed: ProbedContainer = { container, spec, probes, timers: new Set() };
      this.#probed.set(id, probed);
      for (const probe of probes) {
        if (probe.kind === "startup" || spec.startupProbe === undefined) this.#beginProbing(probed, probe);
      }
    }
    for (const probed of this.#probed.values()) if (!probed.isRecovered) this.#recover(pod, probed);
    this.#hasSynced = true;
  }

  /** Stops these kinds of probes for good. */
  halt(kinds: readonly ProbeKind[]): void {
    if (kinds.length > this.#halted.length) this.#halted = kinds;
  }

  /** Takes over what an earlier kubelet reported (KEP-4781). A static pod's status arrives late, with its mirror pod. */
  #recover(pod: Readonly<Pod>, probed: ProbedContainer): void {
    const reported = reportedResults(pod, probed.container.id);
    if (reported === null) return;
    probed.isRecovered = true;
    for (const probe of probed.probes) {
      if (probe.kind === "readiness" && reported.ready && probe.lastOutcome !== false) probe.result = true;
      if (probe.kind !== "startup" || !reported.started || probe.done) continue;
      probe.result = probe.done = true;
      this.#onStarted(probed);
    }
  }

  #simulate(pod: Readonly<Pod>, containers: readonly ObservedContainer[]): void {
    if (this.#halted.includes("readiness")) return;
    const { clock, timers } = this.#deps;
    function afterMs({ name }: ObservedContainer): number {
      return unlessInvalid(() => simulatedReadyAfterMs(pod, name), Infinity);
    }
    const remainingMs = (each: ObservedContainer) => this.#startedAt(each) + afterMs(each) - clock.monotonic();
    const unready = containers.filter((each) => afterMs(each) > 0 && remainingMs(each) > 0);
    const exited = containers.filter(({ state }) => state === "exited");
    const ended = containers.flatMap((each) => {
      const target = exited.find(({ name }) => name === simulatedProbeTarget(pod, each.name));
      return target === undefined ? [] : [{ id: each.id, inMs: this.#readyForMs(pod, each, target) }];
    });
    this.#unready = [...unready, ...ended.filter(({ inMs }) => inMs <= 0)].map(({ id }) => id);
    this.#readyTimer?.cancel();
    const kills = containers.filter(({ state }) => state === "running").flatMap((each) => {
      const kill = unlessInvalid(() => simulatedProbeKill(pod, each.name), undefined);
      if (kill === undefined) return [];
      const probe = pod.spec?.containers.find(({ name }) => name === each.name)?.[`${kill.kind}Probe`];
      const failure = failureOf(kill.kind, probe);
      return [{ id: each.id, failure, inMs: this.#startedAt(each) + kill.afterMs - clock.monotonic() }];
    });
    this.#killed = kills.filter(({ inMs }) => inMs <= 0).map(({ id, failure }) => [id, failure]);
    const starting = unready.flatMap((each) => {
      const startupMs = unlessInvalid(() => simulatedSidecarStartupMs(pod, each.name), 0);
      const inMs = this.#startedAt(each) + startupMs - clock.monotonic();
      return startupMs > 0 && inMs > 0 ? [{ id: each.id, inMs }] : [];
    });
    this.#unstarted = starting.map(({ id }) => id);
    const changesMs = [...kills, ...ended, ...starting].map(({ inMs }) => inMs).filter((ms) => ms > 0);
    const nextMs = Math.min(...unready.map(remainingMs), ...changesMs);
    if (nextMs !== Infinity && !this.#stopped) this.#readyTimer = timers.schedule(nextMs, this.#onChange);
  }

  /** Returns how much longer a simulated container stays ready, once the target of its probe has ended. */
  #readyForMs(pod: Readonly<Pod>, container: ObservedContainer, { finishedAtMs }: ObservedContainer): number {
    const { id, name, startedAtMs } = container;
    if (this.#unready.includes(id)) return 0;
    const afterMs = unlessInvalid(() => simulatedUnreadyAfterMs(pod, name, finishedAtMs - startedAtMs), 0);
    return this.#startedAt(container) + afterMs - this.#deps.clock.monotonic();
  }

  /** Returns the container's start time on the monotonic clock, which all probe times use. */
  #startedAt({ id, startedAtMs }: ObservedContainer): number {
    const { clock, steps } = this.#deps;
    return steps.rebase(id, startedAtMs) - clock.now() + clock.monotonic();
  }

  results(): ProbeResults {
    const ready = new Map(this.#unready.map((id): [string, boolean] => [id, false]));
    const started = new Map(this.#unstarted.map((id): [string, boolean] => [id, false]));
    const unhealthy = new Map(this.#killed);
    for (const [id, { probes }] of this.#probed) {
      for (const probe of probes) {
        if (probe.kind === "readiness") ready.set(id, probe.result);
        if (probe.kind === "startup") started.set(id, probe.result);
        if (!probe.done || probe.result || probe.kind === "readiness") continue;
        unhealthy.set(id, failureOf(probe.kind, probe.spec));
      }
    }
    return { ready, started, unhealthy };
  }

  stop(): void {
    this.#stopped = true;
    this.#readyTimer?.cancel();
    for (const { timers } of this.#probed.values()) for (const timer of timers) timer.cancel();
    this.#probed.clear();
  }

  /** Liveness and readiness probes begin once the startup probe has passed. */
  #onStarted(probed: ProbedContainer): void {
    for (const probe of probed.probes) if (probe.kind !== "startup") this.#beginProbing(probed, probe);
  }

  #beginProbing(probed: ProbedContainer, probe: ProbeState): void {
    const nowMs = this.#deps.clock.monotonic();
    // A new probe worker begins with a run, which finds a container only if an earlier kubelet started it.
    const isAtOnce = !this.#hasSynced || (this.#isQuiet && probe.kind === "startup");
    if (isAtOnce && probe.notBeforeMs <= nowMs) probe.nextAtMs = nowMs;
    else scheduleFirstRun(probe, nowMs);
    this.#scheduleProbe(probed, probe);
  }

  #isActive(probed: ProbedContainer, { kind, done }: ProbeState): boolean {
    return !this.#stopped && !done && !this.#halted.includes(kind) && this.#probed.get(probed.container.id) === probed;
  }

  #scheduleProbe(probed: ProbedContainer, probe: ProbeState): void {
    if (!this.#isActive(probed, probe)) return;
    const { clock, timers } = this.#deps;
    const timer = timers.schedule(Math.max(0, probe.nextAtMs - clock.monotonic()), () => {
      probed.timers.delete(timer);
      void this.#runProbe(probed, probe);
    });
    probed.timers.add(timer);
  }

  async #runProbe(probed: ProbedContainer, probe: ProbeState): Promise<void> {
    const { clock, semaphore } = this.#deps;
    scheduleRunAfter(probe, clock.monotonic());
    const outcome = await semaphore.run(() => this.#execute(probed, probe));
    if (outcome === null || !this.#isActive(probed, probe)) return;
    const retryMs = outcome.ok
      ? null
      : earlyRetryDelayMs(probe, this.#isQuiet, clock.monotonic() - this.#startedAt(probed.container));
    if (retryMs !== null) {
      probe.nextAtMs = clock.monotonic() + retryMs;
      return this.#scheduleProbe(probed, probe);
    }
    if (outcome.isError || (!outcome.ok && shouldEmitFailureEvent(probe, this.#isQuiet))) {
      this.#onFailure(probed.spec.name, probe.kind, outcome);
    }
    // A probe that could not be run says nothing about its container.
    const changed = !outcome.isError && recordProbeResult(probe, outcome.ok);
    this.#scheduleProbe(probed, probe);
    if (changed && probe.kind === "startup" && probe.result) this.#onStarted(probed);
    if (changed) this.#onChange();
  }

  /** Runs a probe, and tries again at once if it cannot be run. Returns null if the probe is no longer needed. */
  async #execute(probed: ProbedContainer, probe: ProbeState): Promise<HandlerResult | null> {
    const { handlers, clock } = this.#deps;
    const target: HandlerTarget = { containerId: probed.container.id, spec: probed.spec, podIP: this.#podIP };
    const startedAt = clock.monotonic();
    for (let tries = 1; handlers !== null && this.#isActive(probed, probe); tries++) {
      const result = await runProbe(probe.spec, target, probe.timeoutMs, handlers);
      const seconds = (clock.monotonic() - startedAt) / 1000;
      if (!result.isError) this.counts.record(probed.spec.name, probe.kind, result.ok, seconds);
      if (!result.isError || tries === limits.maxProbeTries) return result;
    }
    return null;
  }
}

function failureOf(kind: ProbeFailure["kind"], probe: Readonly<Probe> | undefined): ProbeFailure {
  const graceSeconds = probe?.terminationGracePeriodSeconds;
  return graceSeconds === undefined ? { kind } : { kind, graceSeconds };
}
