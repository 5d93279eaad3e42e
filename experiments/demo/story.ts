/** Follows a running cluster for the map: its timeline, its faults and any traffic, as a running account. */
import type { DemoTimers, Statement } from "../../addons/dashboard/core/account.ts";
import { mapPodsOf } from "../../addons/dashboard/core/map_pods.ts";
import type { StageView } from "../../addons/dashboard/demo_types.ts";
import type { StoryView } from "../../addons/dashboard/types.ts";
import type { Pod, V2HorizontalPodAutoscaler } from "../../api/gen/types.ts";
import { horizontalPodAutoscalers } from "../../api/resources.ts";
import { createInformer, type Informer } from "../../client/mod.ts";
import { type FaultTable, lostNodesOf } from "../../cluster/host/faults/mod.ts";
import { type ClusterTimers, timersOf } from "../../cluster/model/mod.ts";
import { poll } from "../../platform/async/mod.ts";
import type { ObjectName } from "../engine/experiment_file/types.ts";
import { ClusterView } from "../engine/observers/cluster_view.ts";
import { Timeline } from "../engine/observers/timeline.ts";
import type { TimelineEvent } from "../engine/recording/rows.ts";
import type { Subject } from "../engine/subjects/subject.ts";
import { Narrator } from "./narrator.ts";
import { nodesAndPodsOf, workloadViews } from "./stage_view.ts";
import { StoryCountdowns } from "./story_countdowns.ts";
import { StoryEvents } from "./story_events.ts";
import { narrateFaults } from "./story_faults.ts";
import { StoryStore } from "./story_store.ts";
import { stuckWorkloads } from "./story_symptoms.ts";
import { type StoryRecorder, StoryTraffic } from "./story_traffic.ts";

const tickMs = 250;
/** A summary waits this long for a taint or an eviction that is due, and this long for a new pod. */
const controllerMs = 12_000;
const podStartMs = 120_000;

type LostNodes = ReturnType<typeof lostNodesOf>;

export class Story implements AsyncDisposable {
  readonly view: ClusterView;
  readonly timeline: Timeline;
  readonly narrator = new Narrator();
  readonly traffic: StoryTraffic;
  /** While this is set, an incident gets no summary, because more is to come. */
  isHeld = false;
  readonly #subject: Subject;
  readonly #recorder: StoryRecorder | undefined;
  readonly #timers: DemoTimers;
  /** Kubernetes's own timers, if those of the cluster differ. */
  readonly #upstream: DemoTimers | undefined;
  readonly #autoscalers: Informer<V2HorizontalPodAutoscaler>;
  readonly #countdowns: StoryCountdowns;
  readonly #events: StoryEvents;
  readonly #store: StoryStore;
  readonly #colours = new Map<string, number>();
  readonly #stop = new AbortController();
  #isTelling = false;
  #toldFaults: FaultTable | undefined;
  #lostNodes: LostNodes = new Map();

  constructor(subject: Subject, recorder?: StoryRecorder) {
    const { platform, client, cluster } = subject;
    const timers = timersOf(cluster.spec.timers, cluster.spec.timerOverrides);
    const upstream = demoTimersOf(timersOf("upstream"));
    this.#subject = subject;
    this.#recorder = recorder;
    this.#timers = demoTimersOf(timers);
    this.#upstream = this.#timers.graceMs < upstream.graceMs ? upstream : undefined;
    this.view = new ClusterView(subject);
    this.#autoscalers = createInformer(client, horizontalPodAutoscalers, {}, platform);
    this.#events = new StoryEvents(this.view, this.narrator);
    this.#store = new StoryStore(cluster, this.narrator);
    this.traffic = new StoryTraffic({
      subject,
      view: this.view,
      narrator: this.narrator,
      recorder,
      closed: this.#stop.signal,
    });
    // This subscription comes before the timeline's, so that a pod is created before it is placed.
    this.view.pods.subscribe({ added: (pod) => this.#onPodAdded(pod) });
    this.timeline = new Timeline(this.view, timers, platform.clock, { systemObjects: "none" });
    this.#countdowns = new StoryCountdowns(this.view, this.timeline, timers, platform.clock);
  }

  get #nowMs(): number {
    return this.#subject.platform.clock.monotonic();
  }

  /** Begins the account, once the cluster's objects are known. Its times count from the call. */
  async start(): Promise<void> {
    const { platform } = this.#subject;
    this.narrator.originMs = this.#nowMs;
    this.#autoscalers.subscribe({ updated: (old, now) => this.#events.autoscaler(this.#nowMs, old, now) });
    this.#autoscalers.start();
    await this.view.start();
    this.#assignColours(this.view.pods.list());
    this.#isTelling = true;
    this.#countdowns.start();
    this.timeline.onEvent = (event) => this.#onEvent(event);
    const always = { timeoutMs: Infinity, intervalMs: tickMs, signal: this.#stop.signal };
    // A supervisor that does not answer leaves the last faults in place until it does.
    poll(platform, always, () => this.#readControlPlane().catch(() => undefined)).catch(() => {});
    poll(platform, always, () => this.#tick()).catch(() => {});
  }

  isAutoscaled({ resource, namespace, name }: ObjectName): boolean {
    return this.#autoscalers.list().some(({ metadata, spec }) =>
      metadata?.namespace === namespace && spec?.scaleTargetRef.name === name &&
      `${spec.scaleTargetRef.kind.toLowerCase()}s` === resource
    );
  }

  #onPodAdded(pod: Readonly<Pod>): void {
    if (!this.#isTelling) return;
    this.#assignColours([pod]);
    this.#events.podCreated(this.#nowMs, pod);
  }

  /** A workload gets its colour with its first pod, and not when a page first looks, so that a replay has the same. */
  #assignColours(pods: readonly Readonly<Pod>[]): void {
    const drawn = mapPodsOf(pods, [], { showsSystem: false, showsEnded: true, colourOf: () => 0 });
    for (const { namespace, owner } of drawn) this.#colourOf(`${namespace}/${owner}`);
  }

  #colourOf(owner: string): number {
    return this.#colours.getOrInsert(owner, this.#colours.size);
  }

  #onEvent(event: TimelineEvent): void {
    // The account keeps its own lines, and the timeline would otherwise grow for as long as the cluster runs.
    this.timeline.events.length = 0;
    this.#recorder?.event({ ...event, atMs: event.atMs - this.narrator.originMs });
    const [kind, ...path] = event.object.split("/");
    const [name = "", namespace = "default"] = path.reverse();
    const pod = kind === "pod" ? this.view.pods.get(`${namespace}/${name}`) : undefined;
    if (pod !== undefined) this.#events.pod(event, pod);
    if (kind === "node") this.#events.node(event, name, this.#countdowns.heartbeatOf(name));
  }

  async #readControlPlane(): Promise<undefined> {
    const subject = this.#subject;
    // The faults are read last, so that a member is never found down before its fault is known.
    const states = await subject.cluster.states({ withLeases: false });
    const { table } = await subject.changeFaults(null);
    if (table.version >= this.view.faults.version) this.view.faults = table;
    this.#followFaults();
    this.#store.update(this.#nowMs, states, this.view.faults, this.traffic.probe.last);
    // A controller manager can take over only after the store has a leader, so that is told first.
    for (const name of this.#countdowns.followControllers(states)) this.#events.controllersTakenOver(this.#nowMs, name);
    this.#events.services(this.#nowMs, this.traffic.services(), this.lostNodes());
  }

  #followFaults(): void {
    if (this.view.faults === this.#toldFaults) return;
    this.#toldFaults = this.view.faults;
    narrateFaults(this.#subject, this);
    const before = this.#lostNodes;
    this.#lostNodes = lostNodesOf(this.view.faults, this.#subject.cluster.instances);
    for (const node of this.#lostNodes.keys()) if (!before.has(node)) this.traffic.forgetRatesOn(node);
  }

  #tick(): undefined {
    const nowMs = this.#nowMs;
    // A step of the tour sets the view's faults itself, and they must be told before their effects.
    this.#followFaults();
    this.traffic.count();
    const silences = this.#countdowns.silences(this.#lostNodes.keys());
    this.narrator.silences(nowMs, silences, this.#timers.graceMs, this.#upstream?.graceMs);
    this.narrator.stuck(nowMs, stuckWorkloads(this.view));
    if (!this.isHeld && this.narrator.incident !== null && this.isQuiet() && !this.#isMoreToCome()) this.conclude();
  }

  /** Whether the quiet incident still awaits an eviction or the start of a pod. */
  #isMoreToCome(): boolean {
    const { incident } = this.narrator;
    if (incident === null) return false;
    const quietMs = this.#nowMs - incident.lastAtMs;
    const isStarting = ({ metadata }: Readonly<Pod>) =>
      incident.newPods.get(metadata?.uid ?? "") === false && !metadata?.deletionTimestamp;
    return incident.silentNode !== null && incident.silentNode.evictionMs === undefined && quietMs < controllerMs ||
      this.#countdowns.evictions(controllerMs).some(({ leftMs }) => leftMs > 0) ||
      quietMs < podStartMs && this.view.pods.list().some(isStarting);
  }

  lostNodes(): LostNodes {
    return this.#lostNodes;
  }

  isQuiet(): boolean {
    return this.narrator.isQuiet(this.#nowMs);
  }

  /** Ends the open incident with its summary. @returns the summary */
  conclude(): Statement[] {
    const isCurrent = this.traffic.probe.last?.isOk ?? this.#store.hasLeader;
    return this.narrator.conclude(this.#nowMs, {
      plotted: this.traffic.plotted,
      uncounted: this.traffic.uncounted,
      workloads: isCurrent ? workloadViews(this.view, this.#autoscalers.list()) : [],
      succeededWithin: (traffic, interval) => this.traffic.succeededWithin(traffic, interval),
      upstream: this.#upstream,
    });
  }

  snapshot(): Omit<StoryView, "tour" | "isSimulated" | "stage"> {
    return { account: this.narrator.lines.slice(-60), ...this.traffic.snapshot() };
  }

  stage(): StageView {
    const isApiWorking = this.traffic.probe.last?.isOk ?? null;
    return {
      ...nodesAndPodsOf(this.view, (owner) => this.#colourOf(owner)),
      workloads: workloadViews(this.view, this.#autoscalers.list()),
      services: this.traffic.services(),
      store: this.#store.members,
      isApiWorking,
      // No timer runs while no controller can act.
      countdowns: isApiWorking ? this.#countdowns.running(this.#lostNodes.keys()) : [],
      shortened: this.#upstream && { own: this.#timers, upstream: this.#upstream },
    };
  }

  /** Ends the account. Traffic that is disposed of later leaves its objects behind. */
  close(): void {
    this.#stop.abort();
    this.traffic[Symbol.dispose]();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
    this.#autoscalers.stop();
    this.view[Symbol.dispose]();
  }
}

function demoTimersOf({ node, store }: ClusterTimers): DemoTimers {
  return {
    graceMs: node.monitorGraceMs,
    evictionMs: node.podEvictionMs,
    electionMs: store.tickMs * store.electionTicks,
  };
}
