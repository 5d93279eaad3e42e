/** Sends the traffic of a story, and counts its requests for the map, the narrator and the recorder. */
import type { ServiceView } from "../../addons/dashboard/demo_types.ts";
import type { StoryView } from "../../addons/dashboard/types.ts";
import { isPodTerminal } from "../../api/pods.ts";
import { isReady } from "../../cluster/model/mod.ts";
import { probesOf } from "../engine/experiment_file/traffic.ts";
import type { Traffic } from "../engine/experiment_file/types.ts";
import type { ClusterView } from "../engine/observers/cluster_view.ts";
import type { RequestRow, TimelineEvent } from "../engine/recording/rows.ts";
import type { Subject } from "../engine/subjects/subject.ts";
import { startRegisterTraffic } from "../engine/traffic/register_traffic.ts";
import { ServiceModel } from "../engine/traffic/service_model.ts";
import { servicesBehind, startApplicationTraffic } from "../engine/traffic/service_requests.ts";
import { ApiProbe, idlePace } from "./api_probe.ts";
import type { Interval } from "./incident.ts";
import type { Narrator } from "./narrator.ts";
import { RequestTally } from "./request_tally.ts";
import { serviceViewOf } from "./stage_view.ts";

/** Receives what the story has seen. Times count from its start. */
export interface StoryRecorder {
  requests(traffic: string, rows: readonly RequestRow[]): void;
  event(event: TimelineEvent): void;
}

/** A traffic that has not succeeded once in this time is reported. */
const noAnswerMs = 30_000;
/** Traffic to the API up to this rate is only a faster probe, which keeps no history. */
const maxProbeRate = 50;
/** One tier may answer before the next is up, so a traffic waits this long for all pods to be ready. */
const startMs = 10_000;

interface Stream {
  readonly name: string;
  readonly startedAtMs: number;
  readonly tally: RequestTally;
  readonly traffic?: Traffic;
  takeRows(): RequestRow[];
  /** The modelled requests whose outcome is decided, but whose response or timeout is still to come. */
  inFlight: RequestRow[];
  /** Requests count from the first success, because until then the application is still starting. */
  sinceMs?: number | undefined;
  isReported?: boolean;
  /** An ended traffic keeps its plot until the next step. */
  isEnded?: boolean;
}

interface StoryTrafficDeps {
  readonly subject: Subject;
  readonly view: ClusterView;
  readonly narrator: Narrator;
  readonly recorder: StoryRecorder | undefined;
  /** This signal aborts when the story ends. */
  readonly closed: AbortSignal;
}

export const apiLabel = "Kubernetes API";

function labelOf(trafficName: string): string {
  return trafficName === "api" ? apiLabel : trafficName.replace(/^service\//, "");
}

function targetOf(traffic: Traffic): string {
  return traffic.kind === "service" ? `service/${traffic.namespace}/${traffic.target}` : traffic.name;
}

export class StoryTraffic implements Disposable {
  /** It writes only after `startProbe`. */
  readonly probe: ApiProbe;
  readonly #deps: StoryTrafficDeps;
  readonly #model: ServiceModel;
  readonly #streams = new Set<Stream>();
  /** The probe has a plot only if the step asks for it, or one of its requests has failed. */
  #isProbePlotted = false;
  #plotsSinceMs = 0;

  constructor(deps: StoryTrafficDeps) {
    this.#deps = deps;
    this.#model = new ServiceModel(deps.view, deps.subject.platform);
    this.probe = new ApiProbe(deps.subject);
  }

  get #nowMs(): number {
    return this.#deps.subject.platform.clock.monotonic();
  }

  startProbe(): void {
    this.probe.start();
    this.#add("api", () => this.probe.log.rows.splice(0));
  }

  #add(name: string, takeRows: Stream["takeRows"], traffic?: Traffic): Stream {
    const stream = { name, takeRows, startedAtMs: this.#nowMs, tally: new RequestTally(), inFlight: [] };
    const whole = traffic === undefined ? { ...stream, sinceMs: -Infinity } : { ...stream, traffic };
    this.#streams.add(whole);
    return whole;
  }

  /**
   * Starts traffic, which ends at disposal. A target that already gets traffic gets no second one.
   * @param isReadersOwn counts the requests before the first success too, and removes the plot at disposal
   */
  async send(traffic: Traffic, { isReadersOwn = false } = {}): Promise<AsyncDisposable> {
    if (traffic.kind === "api" && probesOf(traffic).length === 0 && traffic.rate <= maxProbeRate) {
      this.probe.pace = traffic;
      this.#isProbePlotted = true;
      return { [Symbol.asyncDispose]: async () => void (this.probe.pace = idlePace) };
    }
    const isSent = this.#streams.values().some((each) =>
      each.traffic !== undefined && !each.isEnded && targetOf(each.traffic) === targetOf(traffic)
    );
    if (isSent || traffic.kind === "lease" || traffic.kind === "workload" || traffic.kind === "pod") {
      return { [Symbol.asyncDispose]: async () => {} };
    }
    const { subject, view, closed } = this.#deps;
    const seed = subject.platform.random.int(2 ** 31);
    const source = "protocol" in traffic
      ? startApplicationTraffic(traffic, { subject, view, model: this.#model, seed })
      : await startRegisterTraffic(traffic, subject, seed);
    const stream = this.#add(traffic.name, () => source.takeRows(), traffic);
    if (isReadersOwn) stream.sinceMs = -Infinity;
    return {
      [Symbol.asyncDispose]: async () => {
        await source.stop();
        this.#count(stream);
        stream.isEnded = true;
        if (isReadersOwn) this.#streams.delete(stream);
        // Finishing removes the keys of traffic to the store, which is pointless if the cluster is about to go.
        if (!closed.aborted) await source.finish();
      },
    };
  }

  /** Starts the plots anew, and drops those of traffic that has ended. */
  beginStep(): void {
    for (const stream of this.#streams) if (stream.isEnded) this.#streams.delete(stream);
    this.#isProbePlotted = false;
    this.#plotsSinceMs = this.#nowMs - this.#deps.narrator.originMs;
  }

  /** Counts the requests that have ended since the last call. */
  count(): void {
    for (const stream of this.#streams) this.#count(stream);
  }

  /** Starts the rates of a node's pods anew, so that the map does not show them serving after the node was lost. */
  forgetRatesOn(node: string): void {
    this.count();
    const own = this.#deps.view.pods.list().filter(({ spec }) => spec?.nodeName === node);
    for (const { tally } of this.#streams) tally.forget(new Set(own.map(({ metadata }) => metadata?.name ?? "")));
  }

  #count(stream: Stream): void {
    const { narrator, recorder } = this.#deps;
    const nowMs = this.#nowMs;
    const { ended = [], inFlight = [] } = Object.groupBy(
      [...stream.inFlight, ...stream.takeRows()],
      ({ dueMs, latencyMs }) => dueMs + latencyMs > nowMs ? "inFlight" : "ended",
    );
    stream.inFlight = inFlight;
    const sinceMs = stream.sinceMs ??= this.#firstSuccessOf(stream, ended);
    if (sinceMs === undefined) return;
    const rows = ended.filter(({ dueMs }) => dueMs >= sinceMs)
      .map((row) => ({ ...row, dueMs: row.dueMs - narrator.originMs }));
    const counts = stream.tally.add(nowMs - narrator.originMs, rows);
    if (stream.traffic === undefined && counts.failed > 0) this.#isProbePlotted = true;
    narrator.requests(nowMs, labelOf(stream.name), counts);
    if (rows.length > 0) recorder?.requests(stream.name, rows);
  }

  /** Returns the time from which a new traffic counts, if that has come. It tells of one that never succeeds. */
  #firstSuccessOf(stream: Stream, rows: readonly RequestRow[]): number | undefined {
    const { view, narrator, subject } = this.#deps;
    const ageMs = this.#nowMs - stream.startedAtMs;
    // A simulated cluster has waited for its application before the story began, and its step acts at once.
    const isStarting = subject.system !== "virtual" && ageMs < startMs &&
      view.pods.list().some((pod) => pod.metadata?.namespace !== "kube-system" && !isReady(pod) && !isPodTerminal(pod));
    if (isStarting) return undefined;
    const success = rows.findLast(({ error }) => error === "");
    if (success === undefined && rows[0] !== undefined && !stream.isReported && ageMs >= noAnswerMs) {
      stream.isReported = true;
      narrator.say(this.#nowMs, { sentence: "noAnswer", values: [labelOf(stream.name), rows[0].error], tone: "warn" });
    }
    return success?.dueMs;
  }

  get #plottedStreams(): Stream[] {
    const counted = [...this.#streams].filter(({ sinceMs }) => sinceMs !== undefined);
    const isProbePlotted = this.#isProbePlotted && !counted.some(({ traffic }) => traffic?.name === "api");
    const probes = counted.filter(({ traffic }) => traffic === undefined && isProbePlotted);
    return [...counted.filter(({ traffic }) => traffic !== undefined), ...probes];
  }

  /** Whether each traffic has succeeded once, or was given up on. Until then a fault's failures would not be counted. */
  get hasBegun(): boolean {
    return this.#streams.values().every(({ sinceMs, isReported, isEnded }) =>
      sinceMs !== undefined || isReported || isEnded
    );
  }

  /** The labels of the traffic that has never succeeded, and so is not counted. */
  get uncounted(): string[] {
    return [...this.#streams].filter(({ sinceMs, isEnded }) => sinceMs === undefined && !isEnded).map(({ name }) =>
      labelOf(name)
    );
  }

  /** Returns how many of the requests that a traffic sent in an interval succeeded, unless that is too long ago. */
  succeededWithin(label: string, interval: Interval): number | undefined {
    return this.#plottedStreams.find(({ name }) => labelOf(name) === label)?.tally.succeededWithin(interval);
  }

  /** The labels of the traffic that has a plot. */
  get plotted(): Set<string> {
    return new Set(this.#plottedStreams.map(({ name }) => labelOf(name)));
  }

  /** Returns the Services that get requests now, with the pods that they list as ready. */
  services(): ServiceView[] {
    const { view } = this.#deps;
    const sum = (rates: ReadonlyMap<string, number>) => rates.values().reduce((a, b) => a + b, 0);
    const services = new Map<string, ServiceView>();
    for (const { traffic, tally, isEnded } of this.#streams) {
      const service = traffic && !isEnded ? servicesBehind(traffic, view).backend : undefined;
      if (service === undefined) continue;
      const { namespace, name } = service;
      const key = `${namespace}/${name}`;
      // Several traffics may end at one Service, as one to its Ingress does.
      const { okRate = 0, failureRate = 0 } = services.get(key) ?? {};
      services.set(key, {
        ...serviceViewOf(view, service, tally.lastError),
        okRate: okRate + sum(tally.rates("ok")),
        failureRate: failureRate + sum(tally.rates("failed")),
      });
    }
    return [...services.values()];
  }

  snapshot(): Pick<StoryView, "traffic" | "podRates" | "podFailureRates"> {
    const nowMs = this.#nowMs - this.#deps.narrator.originMs;
    const ratesOf = (outcome: "ok" | "failed") => {
      const all = new Map<string, number>();
      for (const { tally } of this.#streams) {
        for (const [pod, rate] of tally.rates(outcome)) if (pod !== "") all.set(pod, (all.get(pod) ?? 0) + rate);
      }
      return Object.fromEntries(all);
    };
    return {
      traffic: this.#plottedStreams.map(({ name, tally }) => tally.view(labelOf(name), nowMs, this.#plotsSinceMs)),
      podRates: ratesOf("ok"),
      podFailureRates: ratesOf("failed"),
    };
  }

  [Symbol.dispose](): void {
    this.probe[Symbol.dispose]();
  }
}
