import { must } from "../base/assert.ts";
import { type Prng, prng } from "../base/prng.ts";
import { createEventRecorder, type EventRecorder, isConflict, isNotFound } from "../client/mod.ts";
import { Binder } from "./bind.ts";
import { decide, type Decision } from "./core/cycle.ts";
import { DecisionLog } from "./core/decision.ts";
import type { Evaluator } from "./core/evaluation.ts";
import type { PodInfo } from "./core/node_info.ts";
import type { Remedy } from "./core/plugin.ts";
import type { Profile } from "./core/profile.ts";
import type { QueuedPod, SchedulingQueue } from "./core/queue.ts";
import type { ClusterView } from "./core/view.ts";
import { withVolumes } from "./core/volumes.ts";
import { hotEvaluator } from "./hot/evaluator.ts";
import * as limits from "./limits.ts";
import { type SchedulerMetrics, schedulerMetrics } from "./metrics.ts";
import { endVictims } from "./preempt.ts";
import { createReporter, type Reporter } from "./report.ts";
import type { Sources } from "./sources.ts";
import type { SchedulerConfig, SchedulerDeps } from "./types.ts";

export interface AttemptsDeps extends SchedulerDeps {
  readonly queue: SchedulingQueue;
  readonly view: ClusterView;
  readonly storage: Sources["storage"];
  readonly stop: AbortSignal;
  /** A bind or a preemption has ended: there may be more to do. */
  readonly onSettled: () => void;
}

/** What each profile has of its own. */
interface Lane {
  readonly evaluator: Evaluator;
  readonly metrics: SchedulerMetrics;
  readonly recorder: EventRecorder;
}

/** Decides about pods that were taken from the queue, and carries that out beside the loop: binds, preemptions, reports. */
export class Attempts {
  readonly decisions: DecisionLog = new DecisionLog(limits.maxDecisions);
  readonly #config: SchedulerConfig;
  readonly #deps: AttemptsDeps;
  readonly #lanes: ReadonlyMap<string, Lane>;
  readonly #reporter: Reporter;
  readonly #binder: Binder;
  readonly #preemptions = new Set<Promise<void>>();
  readonly #random: Prng;
  #cycles = 0;

  constructor(config: SchedulerConfig, profiles: readonly Profile[], deps: AttemptsDeps) {
    this.#config = config;
    this.#deps = deps;
    this.#random = prng(config.seed);
    this.#lanes = new Map(profiles.map((profile) => [profile.name, laneOf(profile, deps)]));
    this.#reporter = createReporter({ ...deps, recorderOf: (info) => this.#laneOf(info).recorder });
    this.#binder = new Binder({ ...deps, claims: deps.storage.claims, reporter: this.#reporter });
  }

  /** False: too much is under way. */
  get hasRoom(): boolean {
    return this.#binder.size + this.#preemptions.size < limits.maxConcurrentBinds;
  }

  /** After the signal to stop. */
  async finish(): Promise<void> {
    await Promise.all([this.#binder.idle(), ...this.#preemptions]);
    await this.#reporter.idle();
    for (const { recorder } of this.#lanes.values()) recorder.stop();
  }

  make(queued: QueuedPod): void {
    const { view, queue, storage, log } = this.#deps;
    const { snapshot } = view;
    const info = withVolumes(queued.info, storage);
    const { evaluator, metrics } = this.#laneOf(info);
    const startedAt = this.#now();
    const decision = decide(snapshot, info, { evaluator, random: this.#random }, { explain: limits.maxDecisionNodes });
    const decidedAt = this.#now();
    metrics.algorithm((decidedAt - startedAt) / 1000);
    this.#record(queued, decision, snapshot.version);
    if (decision.ok) {
      view.release(info.uid, decidedAt, decision.node);
      snapshot.assume(info, decision.node);
      return this.#bind(queued, info, decision.node, { startedAt, decidedAt });
    }
    const { remedy, plugins, message } = decision;
    if (remedy !== undefined) metrics.preemption(remedy.kind === "preempt" ? remedy.victims.length : 0);
    if (remedy?.kind === "none") view.release(info.uid, decidedAt);
    if (remedy?.kind === "preempt") this.#preempt(info, remedy, plugins);
    else queue.unschedulable(info.uid, plugins, decidedAt);
    metrics.attempt("unschedulable", (this.#now() - startedAt) / 1000);
    log.debug("Unable to schedule a pod", { pod: info.key, message });
    this.#reporter.failed(info, "Unschedulable", message, snapshot.nominations.of(info.uid)?.node);
  }

  /** The pod stays out of the queue meanwhile, so that the end of other pods' victims does not wake it (KEP-4832). */
  #preempt(info: PodInfo, remedy: Remedy & { kind: "preempt" }, plugins: readonly string[]): void {
    const { view, queue, log, onSettled } = this.#deps;
    const victims = remedy.victims.map(({ uid }) => uid);
    view.nominate({ pod: info, node: remedy.node, victims }, this.#now());
    const run = endVictims(info, remedy, { ...this.#deps, recorder: this.#laneOf(info).recorder }).then(() => {
      queue.unschedulable(info.uid, plugins, this.#now());
      if (victims.every((uid) => view.snapshot.pod(uid) === undefined)) queue.activate(info.uid);
    }, (error) => {
      log.warn("Cannot preempt", { pod: info.key, node: remedy.node, error: String(error) });
      view.release(info.uid, this.#now());
      queue.failed(info.uid, this.#now());
    }).finally(() => {
      this.#preemptions.delete(run);
      onSettled();
    });
    this.#preemptions.add(run);
  }

  #record({ info, attempts }: QueuedPod, decision: Decision, snapshotVersion: number): void {
    this.decisions.add({
      cycle: ++this.#cycles,
      pod: info.key,
      uid: info.uid,
      at: this.#deps.clock.now(),
      attempt: attempts,
      snapshotVersion,
      seed: this.#config.seed,
      tie: decision.ok ? decision.tie : null,
      ties: decision.ok ? decision.ties : 0,
      evaluated: decision.evaluated,
      feasible: decision.feasible,
      node: decision.ok ? decision.node : null,
      message: decision.ok ? `score ${decision.score} on ${decision.node}` : decision.message,
      nodes: decision.nodes,
    });
  }

  /** Binds beside the loop; the assumption stands meanwhile. */
  #bind(
    queued: QueuedPod,
    info: PodInfo,
    nodeName: string,
    { startedAt, decidedAt }: { startedAt: number; decidedAt: number },
  ): void {
    // The entry may change or go while the bind runs.
    const { attempts, firstTriedAt } = queued;
    const timing = { queuedMs: startedAt - queued.timestamp, decisionMs: decidedAt - startedAt };
    this.#binder.start(info, nodeName, (error) => {
      const now = this.#now();
      const seconds = (now - startedAt) / 1000;
      this.#laneOf(info).metrics.bound(error === null, (now - decidedAt) / 1000);
      if (error === null) {
        this.#deps.queue.delete(info.uid);
        this.#laneOf(info).metrics.attempt("scheduled", seconds);
        this.#laneOf(info).metrics.scheduled(attempts, (now - (firstTriedAt ?? startedAt)) / 1000);
        this.#reporter.scheduled(info, nodeName);
        this.#config.onScheduled?.({ ...timing, bindMs: now - decidedAt });
      } else {
        this.#bindFailed(info, nodeName, error, seconds);
      }
      this.#deps.onSettled();
    });
  }

  #bindFailed(info: PodInfo, nodeName: string, error: Error, seconds: number): void {
    this.#deps.view.forget(info, this.#now());
    // Gives the pod back unless the informer has taken it out meanwhile.
    this.#deps.queue.failed(info.uid, this.#now());
    if (this.#deps.stop.aborted) return;
    this.#laneOf(info).metrics.attempt("error", seconds);
    this.#deps.log.warn("Cannot bind a pod", { pod: info.key, node: nodeName, error: error.message });
    // Gone, or bound by someone else: nothing that its owner should hear of.
    if (isNotFound(error) || isConflict(error)) return;
    const message = `binding rejected: running Bind plugin "DefaultBinder": ${error.message}`;
    this.#reporter.failed(info, "SchedulerError", message);
  }

  #laneOf({ pod }: PodInfo): Lane {
    return must(this.#lanes.get(pod.spec?.schedulerName ?? ""), "only pods of our profiles are queued");
  }

  #now(): number {
    return this.#deps.clock.monotonic();
  }
}

function laneOf(profile: Profile, deps: SchedulerDeps): Lane {
  const metrics = schedulerMetrics(deps.metrics, profile.name);
  const evaluator = hotEvaluator(profile, "wasm", {
    now: () => deps.clock.monotonic(),
    filtered: (tookMs) => metrics.filtered(tookMs / 1000),
    scored: (tookMs) => metrics.scored(tookMs / 1000),
  });
  const recorder = createEventRecorder({ component: profile.name }, {
    ...deps,
    client: deps.eventClient ?? deps.client,
  });
  return { evaluator, metrics, recorder };
}
