import type { Pod } from "../api/gen/types.ts";
import { defaultFeatures } from "../api/versions/mod.ts";
import { must } from "../base/assert.ts";
import { type LeaderElection, runLeaderElection } from "../client/mod.ts";
import { withinTerm } from "../client/leader_client.ts";
import { RateLimiter, withRateLimiter } from "../client/rate_limiter.ts";
import { raceTimeout } from "../platform/async/mod.ts";
import type { Timer } from "../platform/mod.ts";
import { AttemptRunner } from "./attempts.ts";
import { watchChanges } from "./changes.ts";
import type { DecisionRecord } from "./core/decision.ts";
import { explain } from "./core/explanation.ts";
import { type QueuedPod, SchedulingQueue } from "./core/queue.ts";
import { adjustCount } from "./core/topology_counts.ts";
import { ClusterView } from "./core/view.ts";
import { defaultLease, DefaultLeaseWatch } from "./default_lease.ts";
import type { LoadedPluginState } from "./extension/loaded_plugin.ts";
import { Framework } from "./framework.ts";
import * as limits from "./limits.ts";
import { registerStateMetrics, type SchedulerState } from "./metrics.ts";
import { needsWholeObjects } from "./plugins/settings.ts";
import { createSources, type Sources } from "./sources.ts";
import type { Scheduler, SchedulerConfig, SchedulerDeps, SchedulingExplanation } from "./types.ts";

/** Informers run on standby too, for a quick takeover. `ready` resolves when they have synced, leader or not. */
export function startScheduler(config: SchedulerConfig, deps: SchedulerDeps): Scheduler {
  return new SchedulerProcess(config, deps);
}

class SchedulerProcess implements Scheduler {
  readonly ready: Promise<void>;
  readonly #config: SchedulerConfig;
  readonly #deps: SchedulerDeps;
  readonly #frameworks: readonly Framework[];
  readonly #sources: Sources;
  readonly #queue: SchedulingQueue;
  readonly #view: ClusterView;
  readonly #attempts: AttemptRunner;
  readonly #election: LeaderElection;
  readonly #limiter: RateLimiter | undefined;
  readonly #stop = new AbortController();
  /** Null if this scheduler elects by the default Lease itself. */
  readonly #defaultLease: DefaultLeaseWatch | null;
  #leading = false;
  #term: AbortSignal | null = null;
  /** The current leadership term's signal, set once the caches have caught up with all earlier writes. */
  #current: AbortSignal | null = null;
  #isSynced = false;
  #isRunScheduled = false;
  #wake: Timer | null = null;
  #markStopped: () => void = () => {};

  constructor(config: SchedulerConfig, deps: SchedulerDeps) {
    this.#config = config;
    this.#deps = deps;
    const profiles = config.profiles ?? [{ schedulerName: config.schedulerName }];
    const { features = defaultFeatures } = config;
    const sources = this.#sources = createSources(deps, {
      whole: profiles.some(needsWholeObjects),
      features,
    });
    const isTermOverdue = (): boolean => this.#election.isOverdue;
    this.#limiter = config.clientRateLimit && new RateLimiter(config.clientRateLimit, { ...deps, isTermOverdue });
    const leaderClient = withinTerm(deps.client, isTermOverdue);
    const client = this.#limiter === undefined ? leaderClient : withRateLimiter(leaderClient, this.#limiter);
    this.#frameworks = profiles.map((settings) =>
      new Framework(settings, config.plugins, {
        ...deps,
        client,
        eventClient: deps.client,
        identity: config.identity,
        features,
        sources,
        onPluginChange: () => this.#pluginChanged(),
      })
    );
    const queue = this.#queue = new SchedulingQueue(limits, {
      gate: (pod) => this.#frameworkOf(pod).profile.gate(pod, this.#view.snapshot),
      rank: (info) => this.#frameworkOf(info.pod).profile.rank(info),
      helps: (rejectedBy, info, event) => this.#frameworkOf(info.pod).profile.helps(rejectedBy, info, event),
    }, this.#now());
    const hasProfile = (wanted: string) => profiles.some(({ schedulerName }) => schedulerName === wanted);
    const view = this.#view = new ClusterView(queue, hasProfile, {
      unreadable: (kind, name, message) => deps.log.error(`Cannot read a ${kind}`, { name, message }),
    }, sources.listers);
    this.#attempts = new AttemptRunner(config, {
      ...deps,
      client,
      features,
      queue,
      view,
      groups: sources.groups,
      frameworkOf: (pod) => this.#frameworkOf(pod),
      stop: this.#stop.signal,
      term: () => this.#term,
      onSettled: () => this.#scheduleRun(),
    });
    registerStateMetrics(deps.metrics, () => this.#state());
    const { identity, schedulerName, isInstance } = config;
    this.#defaultLease = schedulerName === "default-scheduler" || isInstance === undefined
      ? null
      : new DefaultLeaseWatch((holder) => holder !== identity && isInstance(holder), () => {
        this.#current = null;
        if (this.#term !== null) void this.#catchUp(this.#term);
      }, deps);
    this.#election = this.#runElection();
    this.ready = Promise.race([new Promise<void>((resolve) => this.#markStopped = resolve), this.#syncCaches()]);
  }

  async #syncCaches(): Promise<void> {
    for (const informer of this.#sources.all) informer.start();
    // User plugins gate and sort pods, so load them before subscribing. Informers replay objects to late subscribers.
    await Promise.all(this.#frameworks.map(({ loaded }) => loaded));
    watchChanges(this.#sources, { view: this.#view, queue: this.#queue }, (change) => {
      change(this.#now());
      this.#scheduleRun();
    });
    await Promise.all([...this.#sources.all.map(({ synced }) => synced), this.#defaultLease?.synced]);
    this.#isSynced = true;
    this.#scheduleRun();
  }

  /** Returns a pod's framework, falling back to the first for pods of other schedulers. */
  #frameworkOf({ spec }: Readonly<Pod>): Framework {
    return this.#frameworks.find(({ profile }) => profile.name === spec?.schedulerName) ??
      must(this.#frameworks[0], "there is a profile");
  }

  #pluginChanged(): void {
    this.#queue.reconsiderAll(this.#now());
    this.#queue.wakeFor({ kind: "PluginChange" }, this.#now());
    this.#scheduleRun();
  }

  get isLeader(): boolean {
    return this.#leading;
  }

  get userPlugins(): readonly LoadedPluginState[] {
    return this.#frameworks.flatMap(({ loadedPlugins }) => loadedPlugins.map(({ state }) => state));
  }

  decisions(pod?: string): readonly DecisionRecord[] {
    return this.#attempts.decisions.list(pod);
  }

  why(pod: string): SchedulingExplanation | null {
    const { snapshot } = this.#view;
    const uid = this.#sources.pods.get(pod)?.metadata?.uid ?? "";
    const queued = this.#queue.get(uid);
    const info = snapshot.pod(uid) ?? queued?.info;
    if (info === undefined) return null;
    const { profile, loadedPlugins } = this.#frameworkOf(info.pod);
    return {
      ...explain(profile, snapshot, info),
      gate: queued?.gate ?? null,
      decision: this.decisions(uid)[0] ?? null,
      userPlugins: loadedPlugins.map(({ state }) => state),
    };
  }

  queue(): readonly QueuedPod[] {
    return this.#queue.list(limits.maxListedPods);
  }

  async stop(): Promise<void> {
    if (this.#stop.signal.aborted) return;
    this.#leading = false;
    this.#current = null;
    this.#stop.abort();
    this.#markStopped();
    this.#wake?.cancel();
    this.#defaultLease?.stop();
    this.#limiter?.rejectWaiting();
    await this.#attempts.finish();
    const flushed = Promise.all(this.#frameworks.map(({ recorder }) => recorder.flush()));
    await raceTimeout(this.#deps.timers, limits.eventFlushMs, flushed, () => []);
    for (const framework of this.#frameworks) framework.stop();
    await this.#election.stop();
    for (const informer of this.#sources.all) informer.stop();
  }

  #now(): number {
    return this.#deps.clock.monotonic();
  }

  #runElection(): LeaderElection {
    const { identity, schedulerName, timers } = this.#config;
    const { electionClient = this.#deps.client } = this.#deps;
    return runLeaderElection({
      namespace: defaultLease.namespace,
      // A non-default scheduler uses its own Lease, so that it is elected independently.
      name: schedulerName === "default-scheduler" ? defaultLease.name : schedulerName,
      identity,
      ...timers,
      onStartedLeading: (leadership) => {
        this.#leading = !this.#stop.signal.aborted;
        this.#term = leadership;
        void this.#catchUp(leadership);
      },
      onStoppedLeading: () => {
        // Running binds can safely finish: each is conditional on the pod's UID and on its being unbound.
        this.#leading = false;
        this.#current = this.#term = null;
        this.#limiter?.rejectWaiting();
        for (const informer of this.#sources.busy) informer.pace(limits.standbyBatchMs);
      },
    }, { ...this.#deps, client: electionClient });
  }

  /**
   * Syncs the caches before scheduling, so that resources used by the last leader's binds are not assigned twice. Binds
   * and preemptions cannot be undone, so nothing is scheduled until that has succeeded.
   */
  async #catchUp(leadership: AbortSignal): Promise<void> {
    const { log, timers } = this.#deps;
    while (!leadership.aborted && this.#leading) {
      try {
        await this.#sources.allCaughtUp();
        break;
      } catch (error) {
        log.warn("Cannot confirm that the caches are current", { error: String(error) });
        await timers.sleep(this.#config.timers.retryPeriodMs, leadership).catch(() => {});
      }
    }
    if (leadership.aborted || !this.#leading || this.#defaultLease?.isHeldByPeer) return;
    this.#view.forgetEarlierTerms(this.#sources.pods.list(), this.#now());
    this.#current = leadership;
    this.#scheduleRun();
  }

  /** Schedules the loop as a microtask, so that a burst of changes is handled in one run. */
  #scheduleRun(): void {
    if (this.#isRunScheduled) return;
    this.#isRunScheduled = true;
    Promise.resolve().then(() => this.#run());
  }

  #run(): void {
    this.#isRunScheduled = false;
    if (this.#stop.signal.aborted) return;
    if (this.#current && this.#isSynced) {
      const sliceEnd = this.#now() + limits.sliceMs;
      while (this.#attempts.hasFreeSlot) {
        const queued = this.#queue.pop(this.#now());
        if (queued === undefined) break;
        this.#attempts.make(queued, this.#current);
        if (this.#now() >= sliceEnd) return this.#scheduleWake(0);
      }
    }
    const next = this.#queue.nextFlushAt();
    // Only a run that may pop a pod flushes the queue. Without a free slot, the end of a bind starts the next run.
    if (next !== null && this.#current && this.#isSynced && this.#attempts.hasFreeSlot) {
      this.#scheduleWake(Math.max(0, next - this.#now()));
    }
  }

  /** Runs the loop after `delayMs`, replacing any pending timer. */
  #scheduleWake(delayMs: number): void {
    this.#wake?.cancel();
    this.#wake = this.#deps.timers.schedule(delayMs, () => this.#scheduleRun());
  }

  #state(): SchedulerState {
    const { snapshot } = this.#view;
    const rejected = new Map<string, Map<string, number>>();
    for (const { info, plugins, place } of this.#queue.all()) {
      if (place === "inFlight") continue;
      const counts = rejected.getOrInsertComputed(this.#frameworkOf(info.pod).profile.name, () => new Map());
      for (const plugin of plugins) adjustCount(counts, plugin, 1);
    }
    return {
      rejected,
      pending: this.#queue.counts(),
      incoming: this.#queue.incoming(),
      cache: { nodes: snapshot.nodes.length, pods: snapshot.podCount, assumed: snapshot.assumedCount },
    };
  }
}
