/** Follows a running cluster for the map: its timeline, its faults and any traffic, as a running account. */
import type { StoryView } from "../../addons/dashboard/mod.ts";
import { timersOf } from "../../cluster/model/mod.ts";
import { poll } from "../../platform/async/mod.ts";
import { ClusterView } from "../engine/driver/cluster_view.ts";
import { Timeline } from "../engine/driver/timeline.ts";
import type { Traffic } from "../engine/file/types.ts";
import type { Subject } from "../engine/subjects/subject.ts";
import { Narrator } from "./narrator.ts";
import { narrateFaults } from "./story_faults.ts";
import { awaitsEviction, silentNodes, stuckWorkloads, workloadOf } from "./story_symptoms.ts";
import { type StoryRecorder, StoryTraffic } from "./story_traffic.ts";

const tickMs = 250;

export class Story implements AsyncDisposable {
  readonly view: ClusterView;
  readonly timeline: Timeline;
  readonly narrator: Narrator;
  /** While this is set, an incident gets no summary, because more is to come. */
  isHeld = false;
  readonly #subject: Subject;
  readonly #recorder: StoryRecorder | undefined;
  readonly #originMs: number;
  readonly #traffic: StoryTraffic;
  readonly #stop = new AbortController();

  constructor(subject: Subject, recorder?: StoryRecorder) {
    const { platform, cluster: { spec } } = subject;
    this.#subject = subject;
    this.#recorder = recorder;
    this.#originMs = platform.clock.monotonic();
    this.view = new ClusterView(subject);
    this.narrator = new Narrator(this.#originMs);
    this.#traffic = new StoryTraffic({
      subject,
      view: this.view,
      narrator: this.narrator,
      recorder,
      originMs: this.#originMs,
      closed: this.#stop.signal,
    });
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
    poll(this.#subject.platform, always, () => narrateFaults(this.#subject, this).catch(() => undefined)).catch(
      () => {},
    );
    poll(this.#subject.platform, always, () => this.#tick()).catch(() => {});
  }

  sends(name: string): boolean {
    return this.#traffic.sends(name);
  }

  /** Starts traffic, which ends at disposal. */
  send(traffic: Traffic): Promise<AsyncDisposable> {
    return this.#traffic.send(traffic);
  }

  #tick(): undefined {
    const nowMs = this.#subject.platform.clock.monotonic();
    const { spec, instances } = this.#subject.cluster;
    const graceMs = timersOf(spec.timers, spec.timerOverrides).node.monitorGraceMs;
    this.#traffic.count();
    this.narrator.silences(nowMs, silentNodes(this.view, instances, this.timeline, nowMs), graceMs);
    this.narrator.stuck(nowMs, stuckWorkloads(this.view));
    if (!this.isHeld && !awaitsEviction(this.view)) this.narrator.conclude(nowMs);
  }

  snapshot(): Omit<StoryView, "tour" | "isSimulated"> {
    return { account: this.narrator.lines.slice(-30), ...this.#traffic.snapshot() };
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
