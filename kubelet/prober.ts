import type { Container, Pod, Probe } from "../api/gen/types.ts";
import { isSidecar } from "../api/pods.ts";
import { quietStartupAnnotation } from "../api/quiet_startup.ts";
import type { Semaphore } from "../platform/async/mod.ts";
import type { Platform, Timer } from "../platform/mod.ts";
import {
  createProbe,
  earlyRetryDelayMs,
  mayRun,
  type ProbeKind,
  type ProbeState,
  recordProbeResult,
  reportedResults,
  shouldEmitFailureEvent,
} from "./core/probes.ts";
import { ProbeCounts } from "./core/probe_metrics.ts";
import { type ProbeKill, simulatedProbeKill, simulatedReadyAfterMs, unlessInvalid } from "./core/simulation.ts";
import type { ObservedContainer, ProbeResults } from "./core/types.ts";
import { type HandlerDeps, type HandlerResult, type HandlerTarget, runProbe } from "./handlers.ts";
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
  /** The readiness probe, if it is due and waits for the startup probe to pass. */
  held?: ProbeState;
  /** Whether the results in the pod's status have been taken over. */
  isRecovered?: boolean;
}

/** Schedules and runs one pod's probes. `core/probes.ts` interprets their results. */
export class Prober {
  readonly counts = new ProbeCounts();
  readonly #deps: ProberDeps;
  readonly #onChange: () => void;
  readonly #onFailure: (container: string, kind: ProbeKind, output: string) => void;
  readonly #probed = new Map<string, ProbedContainer>();
  /** IDs of simulated containers that their annotations keep unready. */
  #unready: readonly string[] = [];
  /** The simulated containers that a probe has failed before they served, by ID. */
  #killed: readonly (readonly [string, Pick<ProbeKill, "kind">])[] = [];
  #readyTimer: Timer | undefined;
  #podIP = "";
  #isQuiet = false;
  #stopped = false;

  /** @param onFailure called after each failed run, to emit the Unhealthy event */
  constructor(
    deps: ProberDeps,
    onChange: () => void,
    onFailure: (container: string, kind: ProbeKind, output: string) => void,
  ) {
    this.#deps = deps;
    this.#onChange = onChange;
    this.#onFailure = onFailure;
  }

  /** Starts probing newly running containers, and stops probing all others. */
  sync(pod: Readonly<Pod>, containers: readonly ObservedContainer[], podIP: string): void {
    this.#podIP = podIP;
    this.#isQuiet = pod.metadata?.annotations?.[quietStartupAnnotation] === "true";
    if (this.#deps.handlers === null) return this.#simulate(pod, containers);
    const running = new Map(containers.filter((each) => each.state === "running").map((each) => [each.id, each]));
    for (const [id, probed] of this.#probed) {
      if (running.has(id)) continue;
      for (const timer of probed.timers) timer.cancel();
      this.#probed.delete(id);
    }
    const specs = [...(pod.spec?.initContainers ?? []).filter(isSidecar), ...pod.spec?.containers ?? []];
    for (const [id, container] of running) {
      if (this.#probed.has(id)) continue;
      const spec = specs.find((each) => each.name === container.name);
      if (spec === undefined) continue;
      const probes: ProbeState[] = [];
      const add = (kind: ProbeKind, probe: Probe | undefined) => {
        if (probe !== undefined) probes.push(createProbe(kind, probe, this.#startedAt(container)));
      };
      add("startup", spec.startupProbe);
      add("liveness", spec.livenessProbe);
      add("readiness", spec.readinessProbe);
      const probed: ProbedContainer = { container, spec, probes, timers: new Set() };
      this.#probed.set(id, probed);
      for (const probe of probes) this.#scheduleProbe(probed, probe);
    }
    for (const probed of this.#probed.values()) if (!probed.isRecovered) this.#recover(pod, probed);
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
      if (probed.held !== undefined) this.#scheduleProbe(probed, probed.held);
    }
  }

  #simulate(pod: Readonly<Pod>, containers: readonly ObservedContainer[]): void {
    const { clock, timers } = this.#deps;
    function afterMs({ name }: ObservedContainer): number {
      return unlessInvalid(() => simulatedReadyAfterMs(pod, name), Infinity);
    }
    const remainingMs = (each: ObservedContainer) => this.#startedAt(each) + afterMs(each) - clock.monotonic();
    const unready = containers.filter((each) => each.state === "running" && afterMs(each) > 0 && remainingMs(each) > 0);
    this.#unready = unready.map(({ id }) => id);
    this.#readyTimer?.cancel();
    const kills = unready.flatMap((each) => {
      const kill = unlessInvalid(() => simulatedProbeKill(pod, each.name), undefined);
      if (kill === undefined) return [];
      return [{ id: each.id, kind: kill.kind, inMs: this.#startedAt(each) + kill.afterMs - clock.monotonic() }];
    });
    this.#killed = kills.filter(({ inMs }) => inMs <= 0).map(({ id, kind }) => [id, { kind }]);
    const nextMs = Math.min(...unready.map(remainingMs), ...kills.map(({ inMs }) => inMs).filter((ms) => ms > 0));
    if (nextMs !== Infinity && !this.#stopped) this.#readyTimer = timers.schedule(nextMs, this.#onChange);
  }

  /** Returns the container's start time on the monotonic clock, which all probe times use. */
  #startedAt({ id, startedAtMs }: ObservedContainer): number {
    const { clock, steps } = this.#deps;
    return steps.rebase(id, startedAtMs) - clock.now() + clock.monotonic();
  }

  results(): ProbeResults {
    const ready = new Map(this.#unready.map((id): [string, boolean] => [id, false]));
    const started = new Map<string, boolean>();
    const unhealthy = new Map<string, { kind: "liveness" | "startup"; graceSeconds?: number }>(this.#killed);
    for (const [id, { probes }] of this.#probed) {
      for (const probe of probes) {
        if (probe.kind === "readiness") ready.set(id, probe.result);
        if (probe.kind === "startup") started.set(id, probe.result);
        if (!probe.done || probe.result || probe.kind === "readiness") continue;
        const grace = probe.spec.terminationGracePeriodSeconds;
        unhealthy.set(id, { kind: probe.kind, ...(grace === undefined ? {} : { graceSeconds: grace }) });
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

  #scheduleProbe(probed: ProbedContainer, probe: ProbeState): void {
    if (this.#stopped || probe.done || this.#probed.get(probed.container.id) !== probed) return;
    const { clock, timers } = this.#deps;
    const timer = timers.schedule(Math.max(0, probe.nextAtMs - clock.monotonic()), () => {
      probed.timers.delete(timer);
      void this.#runProbe(probed, probe);
    });
    probed.timers.add(timer);
  }

  async #runProbe(probed: ProbedContainer, probe: ProbeState): Promise<void> {
    const { clock, semaphore } = this.#deps;
    const startup = probed.probes.find((each) => each.kind === "startup");
    if (!mayRun(probe, startup?.result ?? true)) {
      if (probe.kind === "readiness") return void (probed.held = probe);
      // The startup probe has not passed yet, so check again later.
      probe.nextAtMs = clock.monotonic() + Math.min(probe.periodMs, startup?.periodMs ?? probe.periodMs);
      return this.#scheduleProbe(probed, probe);
    }
    const outcome = await semaphore.run(() => this.#execute(probed, probe));
    if (this.#stopped || probe.done || this.#probed.get(probed.container.id) !== probed) return;
    const retryMs = outcome.ok
      ? null
      : earlyRetryDelayMs(probe, this.#isQuiet, clock.monotonic() - this.#startedAt(probed.container));
    if (retryMs !== null) {
      probe.nextAtMs = clock.monotonic() + retryMs;
      return this.#scheduleProbe(probed, probe);
    }
    if (!outcome.ok && shouldEmitFailureEvent(probe, this.#isQuiet)) {
      this.#onFailure(probed.spec.name, probe.kind, outcome.output);
    }
    const changed = recordProbeResult(probe, outcome.ok, clock.monotonic());
    this.#scheduleProbe(probed, probe);
    if (probe === startup && probe.result && probed.held !== undefined) this.#scheduleProbe(probed, probed.held);
    if (changed) this.#onChange();
  }

  async #execute(probed: ProbedContainer, probe: ProbeState): Promise<HandlerResult> {
    const { handlers, clock } = this.#deps;
    if (handlers === null) return { ok: true, output: "" };
    const target: HandlerTarget = { containerId: probed.container.id, spec: probed.spec, podIP: this.#podIP };
    const startedAt = clock.monotonic();
    const result = await runProbe(probe.spec, target, probe.timeoutMs, handlers);
    this.counts.record(probed.spec.name, probe.kind, result.ok, (clock.monotonic() - startedAt) / 1000);
    return result;
  }
}
