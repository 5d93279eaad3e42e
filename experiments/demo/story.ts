/** Follows a running cluster for the map: its timeline, its faults and any traffic, as a running account. */
import type { StoryView, TrafficView } from "../../addons/dashboard/mod.ts";
import type { Pod } from "../../api/gen/types.ts";
import { lostNodesOf, namesIn } from "../../cluster/host/faults/mod.ts";
import { isReady, timersOf } from "../../cluster/model/mod.ts";
import { poll } from "../../platform/async/mod.ts";
import { startApplicationTraffic } from "../engine/driver/application_traffic.ts";
import { ClusterView } from "../engine/driver/cluster_view.ts";
import { startRegisterTraffic } from "../engine/driver/register_traffic.ts";
import { ServiceModel } from "../engine/driver/service_model.ts";
import { Timeline } from "../engine/driver/timeline.ts";
import type { TrafficSource } from "../engine/driver/traffic_source.ts";
import type { Traffic } from "../engine/file/types.ts";
import type { RequestRow, TimelineEvent } from "../engine/recording/rows.ts";
import type { Subject } from "../engine/subjects/subject.ts";
import { Narrator } from "./narrator.ts";

/** Receives what the story has seen. Times count from its start. */
export interface StoryRecorder {
  requests(traffic: string, rows: readonly RequestRow[]): void;
  event(event: TimelineEvent): void;
}

const tickMs = 250;
/** The plot shows this many seconds, and a pod's rate is that of the last few. */
const [plotSeconds, rateSeconds] = [60, 2];
/** A traffic that has not succeeded once in this time is reported. */
const noAnswerMs = 30_000;
/** One tier may answer before the next is up, so a traffic waits this long for all pods to be ready. */
const startMs = 10_000;

interface Tally {
  readonly name: string;
  readonly source: TrafficSource;
  readonly startedAtMs: number;
  /** Requests count from the first success, because until then the application is still starting. */
  sinceMs?: number | undefined;
  isReported?: boolean;
  readonly total: { ok: number; failed: number };
  readonly bySecond: Map<number, { ok: number; failed: number }>;
}

function workloadOf(pod: Readonly<Pod> | undefined): string | undefined {
  const { name, ownerReferences, labels } = pod?.metadata ?? {};
  return ownerReferences?.[0]?.name.replace(`-${labels?.["pod-template-hash"]}`, "") ?? name;
}

export class Story implements AsyncDisposable {
  readonly view: ClusterView;
  readonly timeline: Timeline;
  readonly narrator: Narrator;
  /** While this is set, an incident gets no summary, because more is to come. */
  isHeld = false;
  readonly #subject: Subject;
  readonly #recorder: StoryRecorder | undefined;
  readonly #model: ServiceModel;
  readonly #originMs: number;
  readonly #tallies = new Set<Tally>();
  readonly #stop = new AbortController();
  #recent: { readonly atMs: number; readonly pod: string }[] = [];

  constructor(subject: Subject, recorder?: StoryRecorder) {
    const { platform, cluster: { spec } } = subject;
    [this.#subject, this.#recorder, this.#originMs] = [subject, recorder, platform.clock.monotonic()];
    this.view = new ClusterView(subject);
    this.narrator = new Narrator(this.#originMs);
    this.#model = new ServiceModel(this.view, platform);
    this.timeline = new Timeline(this.view, timersOf(spec.timers, spec.timerOverrides), platform.clock, {
      systemObjects: "none",
    });
  }

  /** Resolves when the cluster's objects are known. */
  async start(): Promise<void> {
    await this.view.start();
    this.timeline.onEvent = (event) => {
      // The account keeps its own lines, and the timeline would otherwise grow for as long as the cluster runs.
      this.timeline.events.length = 0;
      this.#recorder?.event({ ...event, atMs: event.atMs - this.#originMs });
      const [name = "", namespace = "default"] = event.object.split("/").slice(1).reverse();
      const pod = this.view.pods.get(`${namespace}/${name}`);
      this.narrator.event(event, workloadOf(pod) ?? name, pod?.spec?.nodeName);
    };
    const always = { timeoutMs: Infinity, intervalMs: tickMs, signal: this.#stop.signal };
    // A supervisor that does not answer leaves the last faults in place until it does.
    poll(this.#subject.platform, always, () => this.#readFaults().catch(() => undefined)).catch(() => {});
    poll(this.#subject.platform, always, () => this.#tick()).catch(() => {});
  }

  get #nowMs(): number {
    return this.#subject.platform.clock.monotonic();
  }

  sends(name: string): boolean {
    return [...this.#tallies].some((each) => each.name === name);
  }

  /** Starts traffic, which ends at disposal. */
  async send(traffic: Traffic): Promise<AsyncDisposable> {
    if (traffic.kind === "lease") return { [Symbol.asyncDispose]: async () => {} };
    const [subject, seed] = [this.#subject, this.#tallies.size + 1];
    const source = "protocol" in traffic
      ? startApplicationTraffic(traffic, { subject, view: this.view, model: this.#model, seed })
      : await startRegisterTraffic(traffic, subject, seed);
    const tally: Tally = {
      ...{ name: traffic.name, source, startedAtMs: this.#nowMs },
      ...{ total: { ok: 0, failed: 0 }, bySecond: new Map() },
    };
    this.#tallies.add(tally);
    return {
      [Symbol.asyncDispose]: async () => {
        await source.stop();
        this.#count(tally);
        this.#tallies.delete(tally);
        // Finishing removes the objects of traffic to the API, which is pointless if the cluster is about to go.
        if (!this.#stop.signal.aborted) await source.finish();
      },
    };
  }

  async #readFaults(): Promise<undefined> {
    const { cluster } = this.#subject;
    const [{ table }, states] = await Promise.all([
      this.#subject.changeFaults(null),
      cluster.states({ withLeases: false }),
    ]);
    if (table.version >= this.view.faults.version) this.view.faults = table;
    for (const [event, { owner, targets }] of this.narrator.faults(this.#nowMs, this.view.faults.faults)) {
      // A step of the tour adds its own faults to the timeline.
      if (!owner.startsWith("experiment-")) this.timeline.add(event, targets[0] ?? "", "");
    }
    const stopped = namesIn(this.view.faults, "component", "down", "off", "paused");
    const members = cluster.instances.filter(({ kind }) => kind === "store").map(({ name }) => name);
    const running = members.filter((name) => !stopped.has(name));
    const leaders = states.filter(({ name, role }) => running.includes(name) && role === "leader");
    const leader = leaders.length === 1 ? leaders[0]?.name ?? "" : "";
    this.narrator.store(this.#nowMs, { leader, running: running.length, members: members.length });
  }

  #tick(): undefined {
    const { view, narrator, timeline } = this;
    const { spec, instances } = this.#subject.cluster;
    for (const tally of this.#tallies) this.#count(tally);
    this.#recent = this.#recent.filter(({ atMs }) => this.#nowMs - atMs < 1_000 * rateSeconds);
    const silences = [...lostNodesOf(view.faults, instances).keys()].flatMap((name) => {
      const [node, beatAtMs] = [view.nodes.get(name), timeline.heartbeatOf(name)];
      return node && isReady(node) && beatAtMs !== undefined ? [[name, this.#nowMs - beatAtMs] as const] : [];
    });
    narrator.silences(this.#nowMs, new Map(silences), timersOf(spec.timers, spec.timerOverrides).node.monitorGraceMs);
    narrator.stuck(
      this.#nowMs,
      new Map(
        view.pods.list().flatMap((pod) => {
          const reason = pod.status?.containerStatuses?.map(({ state }) => state?.waiting?.reason).find((each) =>
            /Err|BackOff|Invalid/.test(each ?? "")
          );
          return reason === undefined || pod.metadata?.namespace === "kube-system"
            ? []
            : [[workloadOf(pod) ?? "", reason] as const];
        }),
      ),
    );
    // A lost node's pods are evicted a while after the last other event.
    const isMoving = view.pods.list().some(({ metadata, spec }) => {
      const node = view.nodes.get(spec?.nodeName ?? "");
      return node && !isReady(node) && metadata?.ownerReferences?.[0]?.kind === "ReplicaSet" &&
        !metadata.deletionTimestamp;
    });
    if (!this.isHeld && !isMoving) narrator.conclude(this.#nowMs);
  }

  #count(tally: Tally): void {
    const all = tally.source.takeRows();
    const isStarting = () =>
      this.#nowMs - tally.startedAtMs < startMs &&
      this.view.pods.list().some((pod) => pod.metadata?.namespace !== "kube-system" && !isReady(pod));
    if (tally.sinceMs === undefined && !isStarting()) tally.sinceMs = all.findLast(({ error }) => error === "")?.dueMs;
    const { sinceMs } = tally;
    const label = tally.name === "api" ? "Kubernetes API" : tally.name.replace(/^service\//, "");
    if (sinceMs === undefined) {
      if (tally.isReported || all[0] === undefined || this.#nowMs - tally.startedAtMs < noAnswerMs) return;
      tally.isReported = true;
      return void this.narrator.say(this.#nowMs, { sentence: "noAnswer", values: [label, all[0].error], tone: "warn" });
    }
    const rows = all.filter(({ dueMs }) => dueMs >= sinceMs).map((row) => ({
      ...row,
      dueMs: row.dueMs - this.#originMs,
    }));
    const counts = { ok: 0, failed: 0 };
    for (const { dueMs, error, pod } of rows) {
      const bucket = tally.bySecond.getOrInsert(Math.floor(dueMs / 1_000), { ok: 0, failed: 0 });
      for (const each of [bucket, tally.total, counts]) each[error === "" ? "ok" : "failed"]++;
      if (error === "" && pod !== "") this.#recent.push({ atMs: this.#nowMs, pod });
    }
    for (const second of tally.bySecond.keys()) if (second < this.#second - plotSeconds) tally.bySecond.delete(second);
    this.narrator.requests(this.#nowMs, label, counts);
    if (rows.length > 0) this.#recorder?.requests(tally.name, rows);
  }

  get #second(): number {
    return Math.floor((this.#nowMs - this.#originMs) / 1_000);
  }

  snapshot(): Omit<StoryView, "tour" | "isSimulated"> {
    const traffic = [...this.#tallies].filter(({ sinceMs }) => sinceMs !== undefined).map((
      { name, total, bySecond },
    ): TrafficView => ({
      name: name === "api" ? "Kubernetes API" : name.replace(/^service\//, ""),
      ...total,
      seconds: Array.from({ length: plotSeconds }, (_, i) => {
        const { ok = 0, failed = 0 } = bySecond.get(this.#second - plotSeconds + i) ?? {};
        return [ok, failed];
      }),
    }));
    const rates = [...Map.groupBy(this.#recent, ({ pod }) => pod)].map((
      [pod, { length }],
    ) => [pod, length / rateSeconds]);
    return { account: this.narrator.lines.slice(-30), traffic, podRates: Object.fromEntries(rates) };
  }

  /** Ends the account. Traffic that is disposed of later leaves its objects behind. */
  close(): void {
    this.#stop.abort();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
    this.view[Symbol.dispose]();
  }
}
