/** Sends the traffic of a story, and counts its requests for the map, the narrator and the recorder. */
import type { StoryView, TrafficView } from "../../addons/dashboard/mod.ts";
import { isReady } from "../../cluster/model/mod.ts";
import { startApplicationTraffic } from "../engine/driver/application_traffic.ts";
import type { ClusterView } from "../engine/driver/cluster_view.ts";
import { startRegisterTraffic } from "../engine/driver/register_traffic.ts";
import { ServiceModel } from "../engine/driver/service_model.ts";
import type { TrafficSource } from "../engine/driver/traffic_source.ts";
import type { Traffic } from "../engine/file/types.ts";
import type { RequestRow, TimelineEvent } from "../engine/recording/rows.ts";
import type { Subject } from "../engine/subjects/subject.ts";
import type { Narrator } from "./narrator.ts";

/** Receives what the story has seen. Times count from its start. */
export interface StoryRecorder {
  requests(traffic: string, rows: readonly RequestRow[]): void;
  event(event: TimelineEvent): void;
}

/** The plot shows this many seconds. */
const plotSeconds = 60;
/** A pod's rate is that of this many last seconds. */
const rateSeconds = 2;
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

interface StoryTrafficDeps {
  readonly subject: Subject;
  readonly view: ClusterView;
  readonly narrator: Narrator;
  readonly recorder: StoryRecorder | undefined;
  /** The monotonic time at which the story began. */
  readonly originMs: number;
  /** This signal aborts when the story ends. */
  readonly closed: AbortSignal;
}

function labelOf(trafficName: string): string {
  return trafficName === "api" ? "Kubernetes API" : trafficName.replace(/^service\//, "");
}

export class StoryTraffic {
  readonly #deps: StoryTrafficDeps;
  readonly #model: ServiceModel;
  readonly #tallies = new Set<Tally>();
  #recent: { readonly atMs: number; readonly pod: string }[] = [];

  constructor(deps: StoryTrafficDeps) {
    this.#deps = deps;
    this.#model = new ServiceModel(deps.view, deps.subject.platform);
  }

  get #nowMs(): number {
    return this.#deps.subject.platform.clock.monotonic();
  }

  sends(name: string): boolean {
    return [...this.#tallies].some((each) => each.name === name);
  }

  /** Starts traffic, which ends at disposal. */
  async send(traffic: Traffic): Promise<AsyncDisposable> {
    if (traffic.kind === "lease" || traffic.kind === "workload" || traffic.kind === "pod") {
      return { [Symbol.asyncDispose]: async () => {} };
    }
    const { subject, view, closed } = this.#deps;
    const seed = this.#tallies.size + 1;
    const source = "protocol" in traffic
      ? startApplicationTraffic(traffic, { subject, view, model: this.#model, seed })
      : await startRegisterTraffic(traffic, subject, seed);
    const tally: Tally = {
      name: traffic.name,
      source,
      startedAtMs: this.#nowMs,
      total: { ok: 0, failed: 0 },
      bySecond: new Map(),
    };
    this.#tallies.add(tally);
    return {
      [Symbol.asyncDispose]: async () => {
        await source.stop();
        this.#count(tally);
        this.#tallies.delete(tally);
        // Finishing removes the objects of traffic to the API, which is pointless if the cluster is about to go.
        if (!closed.aborted) await source.finish();
      },
    };
  }

  /** Counts the requests that have ended since the last call. */
  count(): void {
    for (const tally of this.#tallies) this.#count(tally);
    this.#recent = this.#recent.filter(({ atMs }) => this.#nowMs - atMs < 1_000 * rateSeconds);
  }

  #count(tally: Tally): void {
    const all = tally.source.takeRows();
    const isStarting = () =>
      this.#nowMs - tally.startedAtMs < startMs &&
      this.#deps.view.pods.list().some((pod) => pod.metadata?.namespace !== "kube-system" && !isReady(pod));
    if (tally.sinceMs === undefined && !isStarting()) tally.sinceMs = all.findLast(({ error }) => error === "")?.dueMs;
    const { sinceMs } = tally;
    const label = labelOf(tally.name);
    if (sinceMs === undefined) {
      if (tally.isReported || all[0] === undefined || this.#nowMs - tally.startedAtMs < noAnswerMs) return;
      tally.isReported = true;
      return void this.#deps.narrator.say(this.#nowMs, {
        sentence: "noAnswer",
        values: [label, all[0].error],
        tone: "warn",
      });
    }
    const rows = all.filter(({ dueMs }) => dueMs >= sinceMs).map((row) => ({
      ...row,
      dueMs: row.dueMs - this.#deps.originMs,
    }));
    const counts = { ok: 0, failed: 0 };
    for (const { dueMs, error, pod } of rows) {
      const bucket = tally.bySecond.getOrInsert(Math.floor(dueMs / 1_000), { ok: 0, failed: 0 });
      for (const each of [bucket, tally.total, counts]) each[error === "" ? "ok" : "failed"]++;
      if (error === "" && pod !== "") this.#recent.push({ atMs: this.#nowMs, pod });
    }
    for (const second of tally.bySecond.keys()) if (second < this.#second - plotSeconds) tally.bySecond.delete(second);
    this.#deps.narrator.requests(this.#nowMs, label, counts);
    if (rows.length > 0) this.#deps.recorder?.requests(tally.name, rows);
  }

  get #second(): number {
    return Math.floor((this.#nowMs - this.#deps.originMs) / 1_000);
  }

  snapshot(): Pick<StoryView, "traffic" | "podRates"> {
    const traffic = [...this.#tallies].filter(({ sinceMs }) => sinceMs !== undefined).map((
      { name, total, bySecond },
    ): TrafficView => ({
      name: labelOf(name),
      ...total,
      seconds: Array.from({ length: plotSeconds }, (_, i) => {
        const { ok = 0, failed = 0 } = bySecond.get(this.#second - plotSeconds + i) ?? {};
        return [ok, failed];
      }),
    }));
    const rates = [...Map.groupBy(this.#recent, ({ pod }) => pod)].map((
      [pod, { length }],
    ) => [pod, length / rateSeconds]);
    return { traffic, podRates: Object.fromEntries(rates) };
  }
}
