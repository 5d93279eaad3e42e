import type { Features } from "../api/versions/mod.ts";
import { errorMessage } from "../base/errors.ts";
import { must } from "../base/assert.ts";
import { isConflict, isNotFound, isUnexpected, stackOf } from "../client/mod.ts";
import { Binder, type BindRequest } from "./binding/binder.ts";
import { unreserveClaim } from "./binding/devices.ts";
import type { Decision } from "./core/cycle.ts";
import { DecisionLog } from "./core/decision.ts";
import { missingGangPodCount, placeGang } from "./core/gang.ts";
import type { PodInfo } from "./core/node_info.ts";
import { type Placement, placePod } from "./core/placement.ts";
import type { PostFilterResult } from "./core/plugin.ts";
import type { QueuedPod, SchedulingQueue } from "./core/queue.ts";
import type { ClusterView } from "./core/view.ts";
import { callExtenders } from "./extension/call_extenders.ts";
import type { Extenders } from "./extension/extenders.ts";
import type { EvaluationTimes, Framework } from "./framework.ts";
import * as limits from "./limits.ts";
import { evictVictims } from "./preempt.ts";
import { createReporter, type Reporter, type ReporterDeps } from "./report.ts";
import type { Sources } from "./sources.ts";
import type { SchedulerConfig, SchedulerDeps } from "./types.ts";

export interface AttemptRunnerDeps extends SchedulerDeps {
  readonly features: Features;
  readonly queue: SchedulingQueue;
  readonly view: ClusterView;
  readonly groups: Sources["groups"];
  readonly frameworkOf: (pod: PodInfo["pod"]) => Framework;
  readonly stop: AbortSignal;
  readonly term: ReporterDeps["term"];
  /** Called when a bind or preemption finishes, so that the scheduling loop can continue. */
  readonly onSettled: () => void;
}

interface AttemptContext {
  readonly framework: Framework;
  readonly leadership: AbortSignal;
  readonly startedAt: number;
  /** The time that each pod spent on extenders, by uid. */
  readonly extenderMs?: ReadonlyMap<string, number>;
}

interface DecidedAttempt extends AttemptContext {
  readonly decidedAt: number;
  /** The times of each pod's evaluation, by uid. */
  readonly times: ReadonlyMap<string, EvaluationTimes>;
}

/** Schedules pods popped from the queue, and runs the resulting binds, preemptions and reports in the background. */
export class AttemptRunner {
  readonly decisions: DecisionLog = new DecisionLog(limits.maxDecisions);
  readonly #config: SchedulerConfig;
  readonly #deps: AttemptRunnerDeps;
  readonly #reporter: Reporter;
  readonly #binder: Binder;
  readonly #backgroundTasks = new Set<Promise<void>>();
  /** Extenders expect to be called for one pod at a time. */
  #isCallingExtenders = false;
  #cycles = 0;

  constructor(config: SchedulerConfig, deps: AttemptRunnerDeps) {
    this.#config = config;
    this.#deps = deps;
    this.#reporter = createReporter({ ...deps, recorderOf: ({ pod }) => deps.frameworkOf(pod).recorder });
    this.#binder = new Binder({ ...deps, settle: this.#reporter.withdraw, onSlotFree: deps.onSettled });
  }

  /** Whether another attempt can start. False while extenders are being called or too many binds are running. */
  get hasFreeSlot(): boolean {
    return !this.#isCallingExtenders && this.#binder.size + this.#backgroundTasks.size < limits.maxConcurrentBinds;
  }

  /** Waits for the background work to finish. Call it after the stop signal. */
  async finish(): Promise<void> {
    await Promise.all([this.#binder.idle(), ...this.#backgroundTasks]);
    await this.#reporter.idle();
  }

  make({ info }: QueuedPod, leadership: AbortSignal): void {
    const { view: { snapshot }, queue, frameworkOf } = this.#deps;
    const context = { framework: frameworkOf(info.pod), leadership, startedAt: this.#now() };
    const gangMembers = missingGangPodCount(snapshot, info) === 0 ? [] : [...snapshot.groups.members(info.group ?? "")];
    const pods = [info, ...gangMembers.flatMap((uid) => queue.take(uid)?.info ?? [])];
    const { extenders } = context.framework;
    try {
      if (extenders === null || !pods.some((pod) => extenders.haveAdviceOn(pod))) return this.#place(pods, context);
    } catch (error) {
      return this.#failed(pods, error, context);
    }
    this.#isCallingExtenders = true;
    this.#runInBackground(
      pods,
      this.#callExtenders(pods, extenders, context).finally(() => this.#isCallingExtenders = false),
      context,
    );
  }

  async #callExtenders(pods: readonly PodInfo[], extenders: Extenders, turn: AttemptContext): Promise<void> {
    const { view: { snapshot }, queue, stop } = this.#deps;
    for (const { uid } of pods) queue.hold(uid, []);
    const advised: PodInfo[] = [];
    const extenderMs = new Map<string, number>();
    for (const pod of pods) {
      const calledAt = this.#now();
      advised.push(await callExtenders(pod, snapshot, turn.framework.evaluator, extenders));
      extenderMs.set(pod.uid, this.#now() - calledAt);
    }
    if (turn.leadership.aborted || stop.aborted) return pods.forEach(({ uid }) => queue.putBack(uid));
    this.#place(advised.filter(({ uid }) => queue.get(uid)?.place === "inFlight"), { ...turn, extenderMs });
  }

  #place(pods: readonly PodInfo[], turn: AttemptContext): void {
    const { view: { snapshot }, groups } = this.#deps;
    const [first] = pods;
    if (first === undefined) return;
    const times = new Map<string, EvaluationTimes>();
    // Discard the times of evaluations that chose the nodes to send to extenders.
    turn.framework.takeTimes();
    const placeOne = (pod: PodInfo) => {
      const placement = placePod(snapshot, pod, turn.framework.evaluator, this.#config.seed);
      times.set(pod.uid, turn.framework.takeTimes());
      return placement;
    };
    const needed = missingGangPodCount(snapshot, first);
    const placements = needed === 0 ? pods.map(placeOne) : placeGang(snapshot, pods, needed, placeOne);
    const decidedAt = this.#now();
    turn.framework.metrics.algorithm((decidedAt - turn.startedAt) / 1000);
    for (const placement of placements) this.#applyPlacement(placement, { ...turn, decidedAt, times });
    const group = groups?.get(first.group ?? "");
    if (group === undefined) return;
    this.#reporter.group(
      group,
      snapshot.groups.placed(first.group ?? "") > 0 && missingGangPodCount(snapshot, first) === 0,
    );
  }

  #applyPlacement(placement: Placement, turn: DecidedAttempt): void {
    const { view, queue, client, log } = this.#deps;
    const { pod, decision } = placement;
    const { framework: { metrics }, decidedAt } = turn;
    const queued = must(queue.get(pod.uid), "who is tried is in the queue");
    this.#record(queued, decision, view.snapshot.version);
    if (decision.ok) {
      view.release(pod.uid, decidedAt, decision.node);
      return this.#bind(queued, placement, decision.node, turn);
    }
    const { remedy, plugins, message } = decision;
    if (remedy?.kind === "again") return void queue.putBack(pod.uid);
    if (remedy !== undefined && remedy.kind !== "deallocate") {
      metrics.preemption(remedy.kind === "preempt" ? remedy.victims.length : 0);
    }
    if (remedy?.kind === "none") view.release(pod.uid, decidedAt);
    if (remedy?.kind === "preempt") this.#runInBackground([pod], this.#preempt(pod, remedy, plugins, turn.framework));
    else if (remedy?.kind === "deallocate") {
      this.#runInBackground(
        [pod],
        unreserveClaim(remedy.claim, pod.uid, client).then(() => queue.failed(pod.uid, this.#now())),
      );
    } else queue.unschedulable(pod.uid, plugins, decidedAt, remedy?.obstacles);
    metrics.attempt("unschedulable", (this.#now() - turn.startedAt) / 1000);
    log.debug("Unable to schedule a pod", { pod: pod.key, message });
    this.#reporter.failed(pod, "Unschedulable", message, view.snapshot.nominations.of(pod.uid)?.node);
  }

  /** Evicts the victims. The pod stays in flight meanwhile, so that it is not tried again before all are told (KEP-4832). */
  async #preempt(
    pod: PodInfo,
    remedy: PostFilterResult & { kind: "preempt" },
    plugins: readonly string[],
    { recorder }: Framework,
  ): Promise<void> {
    const { view, queue } = this.#deps;
    const victims = remedy.victims.map(({ uid }) => uid);
    view.nominate({ pod, node: remedy.node, victims }, this.#now());
    queue.hold(pod.uid, plugins);
    await evictVictims(pod, remedy, { ...this.#deps, recorder });
    queue.unschedulable(pod.uid, plugins, this.#now());
    if (victims.length > 0 && victims.every((uid) => view.snapshot.pod(uid) === undefined)) queue.activate(pod.uid);
  }

  /** Runs `work` in the background. @param pods the pods to retry if it fails @param attempt what would then fail */
  #runInBackground(pods: readonly PodInfo[], work: Promise<void>, attempt?: AttemptContext): void {
    const run = work.catch((error) => this.#failed(pods, error, attempt)).finally(() => {
      this.#backgroundTasks.delete(run);
      this.#deps.onSettled();
    });
    this.#backgroundTasks.add(run);
  }

  /** Confines an exception to the pods that were being tried: they back off, and get a condition and an Event. */
  #failed(pods: readonly PodInfo[], error: unknown, attempt?: AttemptContext): void {
    const { view, queue, log } = this.#deps;
    for (const pod of pods.filter(({ uid }) => queue.get(uid) !== undefined)) {
      if (isUnexpected(error)) log.error("Cannot schedule a pod", { pod: pod.key, error: stackOf(error) });
      else log.warn("Cannot schedule a pod", { pod: pod.key, error: errorMessage(error) });
      attempt?.framework.metrics.attempt("error", (this.#now() - attempt.startedAt) / 1000);
      view.release(pod.uid, this.#now());
      queue.failed(pod.uid, this.#now());
      this.#reporter.failed(pod, "SchedulerError", errorMessage(error));
    }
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

  /** Binds the pod in the background. It remains assumed on the node until then. */
  #bind(
    queued: QueuedPod,
    { pod, release }: Placement,
    node: string,
    turn: DecidedAttempt,
  ): void {
    const { view, queue, stop, log } = this.#deps;
    const { framework: { metrics, binders, profile: { timer } }, leadership, startedAt, decidedAt } = turn;
    // Copy these fields, since the queue entry may change or be removed during the bind.
    const { attempts, addedAt, activatedAt } = queued;
    const isStillValid = () => !leadership.aborted && queue.get(pod.uid) !== undefined;
    let isRefused = false;
    const onPermitWait: BindRequest["onPermitWait"] = (status, waitedMs) => {
      isRefused = status === "Unschedulable";
      metrics.permitted(status, waitedMs / 1000);
    };
    this.#binder.start({ pod, node, plugins: binders, timer, onPermitWait, stands: isStillValid }, (error) => {
      const now = this.#now();
      release(error === null);
      metrics.attempt(error === null ? "scheduled" : isRefused ? "unschedulable" : "error", (now - startedAt) / 1000);
      if (error === null) {
        queue.delete(pod.uid);
        metrics.scheduled(attempts, (now - activatedAt) / 1000);
        this.#reporter.scheduled(pod, node);
        return this.#config.onScheduled?.({
          pod: pod.key,
          attempts,
          queuedMs: startedAt - addedAt,
          decisionMs: decidedAt - startedAt,
          ...must(turn.times.get(pod.uid), "every placed pod was timed"),
          ...turn.extenderMs && { extenderMs: turn.extenderMs.get(pod.uid) },
          bindMs: now - decidedAt,
        });
      }
      view.forget(pod, now);
      // Requeue the pod, unless the informer has removed it meanwhile.
      queue.failed(pod.uid, now);
      if (stop.aborted) return;
      log.warn("Cannot bind a pod", { pod: pod.key, node, error: error.message });
      // Do not report an error if the pod was deleted or bound by another scheduler.
      if (!isStillValid() || isNotFound(error.cause) || isConflict(error.cause)) return;
      this.#reporter.failed(pod, "SchedulerError", error.message);
    });
  }

  #now(): number {
    return this.#deps.clock.monotonic();
  }
}
