import type { Pod } from "../api/gen/types.ts";
import { equalJson } from "../api/json_value.ts";
import { must } from "../base/assert.ts";
import { type LeaderElection, runLeaderElection } from "../client/mod.ts";
import type { Timer } from "../platform/mod.ts";
import { Attempts } from "./attempts.ts";
import type { DecisionRecord } from "./core/decision.ts";
import { explain } from "./core/explanation.ts";
import { Profile } from "./core/profile.ts";
import { type QueuedPod, SchedulingQueue } from "./core/queue.ts";
import { ClusterView } from "./core/view.ts";
import { withVolumes } from "./core/volumes.ts";
import * as limits from "./limits.ts";
import { type SchedulerState, showState } from "./metrics.ts";
import { plugins } from "./plugins/mod.ts";
import { profileOf } from "./plugins/settings.ts";
import { createSources, type Sources } from "./sources.ts";
import type { Scheduler, SchedulerConfig, SchedulerDeps, Why } from "./types.ts";

/**
 * Starts a candidate: its informers run from the beginning, so that a standby that becomes leader can decide at once.
 * `ready` when it knows all nodes and pods, whether it leads or not.
 */
export function startScheduler(config: SchedulerConfig, deps: SchedulerDeps): Scheduler {
  return new Shell(config, deps);
}

class Shell implements Scheduler {
  readonly ready: Promise<void>;
  readonly #config: SchedulerConfig;
  readonly #deps: SchedulerDeps;
  readonly #profiles: readonly Profile[];
  readonly #sources: Sources;
  readonly #queue: SchedulingQueue;
  readonly #view: ClusterView;
  readonly #attempts: Attempts;
  readonly #election: LeaderElection;
  readonly #stop = new AbortController();
  #leading = false;
  /** Since it leads, it has seen all that was written before. */
  #current = false;
  #kicked = false;
  #wake: Timer | null = null;
  #markStopped: () => void = () => {};

  constructor(config: SchedulerConfig, deps: SchedulerDeps) {
    this.#config = config;
    this.#deps = deps;
    this.#profiles = config.profiles?.map(profileOf) ?? [new Profile(config.plugins ?? plugins, config.schedulerName)];
    this.#sources = createSources(deps);
    this.#queue = new SchedulingQueue(limits, {
      gate: (pod) => this.#profileOf(pod).gate(pod),
      helps: (rejectedBy, info, event) => this.#profileOf(info.pod).helps(rejectedBy, info, event),
    }, this.#now());
    this.#view = new ClusterView(this.#queue, (wanted) => this.#profiles.some(({ name }) => name === wanted), {
      unreadable: (kind, name, message) => deps.log.error(`Cannot read a ${kind}`, { name, message }),
    }, this.#sources.around);
    this.#attempts = new Attempts(config, this.#profiles, {
      ...deps,
      queue: this.#queue,
      view: this.#view,
      storage: this.#sources.storage,
      stop: this.#stop.signal,
      onSettled: () => this.#kick(),
    });
    showState(deps.metrics, () => this.#state());
    this.#subscribe();
    for (const informer of this.#sources.all) informer.start();
    this.#election = this.#runElection();
    const stopped = new Promise<void>((resolve) => this.#markStopped = resolve);
    const synced = Promise.all(this.#sources.all.map((informer) => informer.synced));
    this.ready = Promise.race([stopped, synced.then(() => this.#kick())]);
  }

  /** The first one, for a pod that another scheduler has placed. */
  #profileOf({ spec }: Readonly<Pod>): Profile {
    return this.#profiles.find(({ name }) => name === spec?.schedulerName) ??
      must(this.#profiles[0], "there is a profile");
  }

  get isLeader(): boolean {
    return this.#leading;
  }

  decisions(pod?: string): readonly DecisionRecord[] {
    return this.#attempts.decisions.list(pod);
  }

  why(pod: string): Why | null {
    const { snapshot } = this.#view;
    const uid = this.#sources.pods.get(pod)?.metadata?.uid ?? "";
    const queued = this.#queue.get(uid);
    const info = snapshot.pod(uid) ?? queued?.info;
    if (info === undefined) return null;
    const explanation = explain(this.#profileOf(info.pod), snapshot, withVolumes(info, this.#sources.storage));
    return { ...explanation, gate: queued?.gate ?? null, decision: this.decisions(uid)[0] ?? null };
  }

  queue(): readonly QueuedPod[] {
    return this.#queue.list(limits.maxListedPods);
  }

  async stop(): Promise<void> {
    if (this.#stop.signal.aborted) return;
    this.#leading = false;
    this.#current = false;
    this.#stop.abort();
    this.#markStopped();
    this.#wake?.cancel();
    await this.#attempts.finish();
    await this.#election.stop();
    for (const informer of this.#sources.all) informer.stop();
  }

  #now(): number {
    return this.#deps.clock.monotonic();
  }

  #subscribe(): void {
    const then = (change: () => void) => {
      change();
      this.#kick();
    };
    this.#sources.nodes.subscribe({
      added: (node) => then(() => this.#view.setNode(undefined, node, this.#now())),
      updated: (old, node) => then(() => this.#view.setNode(old, node, this.#now())),
      deleted: (node) => then(() => this.#view.removeNode(node.metadata?.name ?? "", this.#now())),
    });
    this.#sources.pods.subscribe({
      added: (pod) => then(() => this.#view.setPod(undefined, pod, this.#now())),
      updated: (old, pod) => then(() => this.#view.setPod(old, pod, this.#now())),
      deleted: (pod) => then(() => this.#view.removePod(pod, this.#now())),
    });
    const relabelled = () => then(() => this.#view.namespaceChanged(this.#now()));
    this.#sources.namespaces.subscribe({
      added: relabelled,
      updated: (old, { metadata }) => equalJson(old.metadata?.labels, metadata?.labels) || relabelled(),
    });
    const changed = () => then(() => void this.#queue.wakeFor({ kind: "StorageChange" }, this.#now()));
    for (const informer of Object.values(this.#sources.storage)) {
      informer.subscribe({ added: changed, updated: changed, deleted: changed });
    }
  }

  #runElection(): LeaderElection {
    const { identity, schedulerName, timers } = this.#config;
    const { electionClient = this.#deps.client } = this.#deps;
    return runLeaderElection({
      namespace: "kube-system",
      // A second scheduler beside the default one leads on its own.
      name: schedulerName === "default-scheduler" ? "kube-scheduler" : schedulerName,
      identity,
      ...timers,
      onStartedLeading: (leadership) => {
        this.#leading = !this.#stop.signal.aborted;
        void this.#catchUp(leadership);
      },
      onStoppedLeading: () => {
        // Binds under way run to their end: each is conditional on the pod's uid and on its having no node.
        this.#leading = false;
        this.#current = false;
        for (const informer of this.#sources.busy) informer.pace(limits.standbyGatherMs);
      },
    }, { ...this.#deps, client: electionClient });
  }

  /** What the last leader bound may still be under way to a standby, and that room must not be given away twice. */
  async #catchUp(leadership: AbortSignal): Promise<void> {
    const { nodes, pods, busy } = this.#sources;
    for (const informer of busy) informer.pace(0);
    try {
      await Promise.all([nodes.caughtUp(), pods.caughtUp()]);
    } catch (error) {
      // The API server holds a bind to nothing but the pod: as good as a scheduler that is alone and late.
      this.#deps.log.warn("Cannot learn whether all pods are known", { error: String(error) });
    }
    if (leadership.aborted || !this.#leading) return;
    this.#current = true;
    this.#kick();
  }

  /** Runs once the current turn is over, so that the changes of one turn are looked at together. */
  #kick(): void {
    if (this.#kicked) return;
    this.#kicked = true;
    Promise.resolve().then(() => this.#run());
  }

  #run(): void {
    this.#kicked = false;
    if (this.#stop.signal.aborted) return;
    if (this.#current && this.#sources.all.every((informer) => informer.hasSynced)) {
      const sliceEnd = this.#now() + limits.sliceMs;
      while (this.#attempts.hasRoom) {
        const queued = this.#queue.pop(this.#now());
        if (queued === undefined) break;
        this.#attempts.make(queued);
        if (this.#now() >= sliceEnd) return this.#later(0);
      }
    }
    const next = this.#queue.nextFlushAt();
    if (next !== null && this.#current) this.#later(Math.max(0, next - this.#now()));
  }

  /** Kicks after `delayMs`, instead of whatever was planned. */
  #later(delayMs: number): void {
    this.#wake?.cancel();
    this.#wake = this.#deps.timers.schedule(delayMs, () => this.#kick());
  }

  #state(): SchedulerState {
    const { snapshot } = this.#view;
    return {
      pending: this.#queue.counts(),
      incoming: this.#queue.incoming(),
      cache: { nodes: snapshot.nodes.length, pods: snapshot.podCount, assumed: snapshot.assumedCount },
    };
  }
}
