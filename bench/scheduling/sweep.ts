/** Runs SchedulingBasic at several rates on one cluster, and arranges the measurements as points of a curve. */
import { setTimeout as sleep } from "node:timers/promises";
import { TransportError } from "../../client/mod.ts";
import { type MeasuredCluster, totalOf } from "../../experiments/bench/live/measure.ts";
import { untilQuiet } from "../../experiments/engine/common/cpu_time.ts";
import type { LatencySummary } from "../../experiments/engine/common/histogram.ts";
import { startLiveCluster } from "../live_cluster.ts";
import { describeMachine, type Machine } from "../machine.ts";
import { measuredSauropod, requireKubernetes, startKubernetes } from "./clusters.ts";
import { fillCluster, podsPerNode, requireCapacity, runPodLoad } from "./pod_load.ts";

/** Options for measuring latency against offered load, optionally next to Kubernetes. See METHOD.md. */
export interface SweepOptions {
  /** Ascending rates in pods per second. `sweep` doubles the rate until the cluster is saturated or full. */
  readonly rates: readonly number[] | "sweep";
  readonly seconds: number;
  /** The number of pods at each rate. It overrides `seconds`. */
  readonly pods: number | undefined;
  readonly nodes: number;
  readonly initPods: number;
  readonly concurrency: number;
  readonly controlPlanes: number;
  readonly allInOne?: boolean;
  readonly against: "kubernetes" | undefined;
  readonly log: (line: string) => void;
}

export interface SweepPoint {
  readonly subject: "Sauropod" | "Kubernetes";
  readonly rate: number;
  readonly podsPerSecond: number;
  readonly isSaturated: boolean;
  readonly createToBoundMs: LatencySummary;
  /** Latency by stage. For Kubernetes only `create` is available. */
  readonly stagesMs: Readonly<Record<string, LatencySummary>>;
  readonly cpuMsPerPod: number;
  readonly cpuMsPerPodByKind: Readonly<Record<string, number>>;
}

export interface SweepResult {
  readonly benchmark: "scheduling";
  readonly input: Omit<SweepOptions, "log">;
  readonly machine: Machine;
  readonly points: readonly SweepPoint[];
  /** Rates at which a create request got no response. They have no figures. */
  readonly overloaded: readonly Pick<SweepPoint, "subject" | "rate">[];
}

const sweptRates = Array.from({ length: 10 }, (_, i) => 50 * 2 ** i);
/** A cluster counts as saturated when the median pod waits longer than this. */
const saturatedMs = 1_000;

export async function benchSweep(options: SweepOptions): Promise<SweepResult> {
  const { log, ...input } = options;
  const { rates, nodes, initPods, controlPlanes, allInOne = false, against } = input;
  const planned = rates === "sweep" ? sweptRates.slice(0, 1) : rates;
  requireCapacity(planned.reduce((sum, rate) => sum + podsAt(rate, options), initPods), nodes);
  if (against !== undefined) requireKubernetes();
  const machine = await describeMachine();
  const points: SweepPoint[] = [];
  const overloaded: Pick<SweepPoint, "subject" | "rate">[] = [];
  const order: SweepPoint["subject"][] = against === undefined
    ? ["Sauropod"]
    : ["Kubernetes", "Sauropod", "Sauropod", "Kubernetes"];
  for (const subject of order) {
    await using stack = new AsyncDisposableStack();
    const cluster = subject === "Sauropod"
      ? await measuredSauropod(stack.use(await startLiveCluster({ controlPlanes, allInOne, hollowNodes: 0, log })))
      : stack.use(await startKubernetes(1));
    for await (const point of measureRates(subject, cluster, options)) {
      if ("createToBoundMs" in point) points.push(point);
      else overloaded.push(point);
      const outcome = "createToBoundMs" in point ? `p50 ${point.createToBoundMs.p50} ms` : "overloaded";
      log(`${subject}, ${point.rate} pods/s: ${outcome}`);
    }
  }
  return { benchmark: "scheduling", input, machine, points, overloaded };
}

function podsAt(rate: number, { pods, seconds }: SweepOptions): number {
  return pods ?? Math.ceil(rate * seconds);
}

async function* measureRates(
  subject: SweepPoint["subject"],
  cluster: MeasuredCluster,
  options: SweepOptions,
): AsyncGenerator<SweepPoint | Pick<SweepPoint, "subject" | "rate">> {
  const { rates, nodes, initPods, concurrency, log } = options;
  await fillCluster(cluster, nodes, { pods: initPods, concurrency });
  let created = initPods;
  for (const rate of rates === "sweep" ? sweptRates : rates) {
    const pods = podsAt(rate, options);
    created += pods;
    if (created > nodes * podsPerNode) return log(`${subject}: no room for ${rate} pods/s`);
    await untilQuiet(() => totalOf(cluster.cpuSeconds?.() ?? new Map()), sleep);
    const run = await runPodLoad(cluster, { pods, rate, concurrency }).catch((error) => {
      if (error instanceof TransportError) return null;
      throw error;
    });
    if (run === null) return yield { subject, rate };
    const { podsPerSecond, cpuMsPerPod, cpuMsPerPodByKind } = run;
    const { createToBound, ...stages } = run.latencies;
    const createToBoundMs = createToBound.summary("ms");
    const isSaturated = createToBoundMs.p50 > saturatedMs;
    const measured = Object.entries(stages).filter(([, { count }]) => count > 0);
    yield {
      subject,
      rate,
      podsPerSecond,
      isSaturated,
      createToBoundMs,
      stagesMs: Object.fromEntries(measured.map(([stage, latency]) => [stage, latency.summary("ms")])),
      cpuMsPerPod,
      cpuMsPerPodByKind,
    };
    if (isSaturated && rates === "sweep") return;
  }
}
