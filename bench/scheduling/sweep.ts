/** Makes a live run of `sauropod bench` for each of several rates, and arranges them as this task's JSON. */
import { CliError, exitCode } from "../../cluster/system/errors.ts";
import { runLive } from "../../experiments/bench/live/run.ts";
import { defaultNode } from "../../experiments/objects/shapes.ts";
import type { LatencySummary } from "../../experiments/report/histogram.ts";
import { describeMachine, type Machine } from "../machine.ts";
import { requireKubernetes } from "./clusters.ts";
import { creationOf, loadResultOf, podsPerNode, requireCapacity } from "./pod_load.ts";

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
  const { rates, nodes, initPods, against } = input;
  for (const rate of rates === "sweep" ? sweptRates.slice(0, 1) : rates) {
    requireCapacity(initPods + podsAt(rate, options), nodes);
  }
  if (against !== undefined) await requireKubernetes();
  const machine = await describeMachine();
  const points: SweepPoint[] = [];
  const overloaded: Pick<SweepPoint, "subject" | "rate">[] = [];
  const order: SweepPoint["subject"][] = against === undefined
    ? ["Sauropod"]
    : ["Kubernetes", "Sauropod", "Sauropod", "Kubernetes"];
  for (const subject of order) {
    for (const rate of rates === "sweep" ? sweptRates : rates) {
      if (initPods + podsAt(rate, options) > nodes * podsPerNode) {
        log(`${subject}: no room for ${rate} pods/s`);
        break;
      }
      const point = await measurePoint(subject, rate, options);
      if (point === null) overloaded.push({ subject, rate });
      else points.push(point);
      if (point === null || point.isSaturated && rates === "sweep") break;
    }
  }
  return { benchmark: "scheduling", input, machine, points, overloaded };
}

function podsAt(rate: number, { pods, seconds }: SweepOptions): number {
  return pods ?? Math.ceil(rate * seconds);
}

/** Returns null if a creation got no response. @throws CliError if the run failed in another way */
async function measurePoint(
  subject: SweepPoint["subject"],
  rate: number,
  options: SweepOptions,
): Promise<SweepPoint | null> {
  const { nodes, initPods, concurrency, controlPlanes, allInOne, log } = options;
  const load = { pods: podsAt(rate, options), rate, concurrency };
  const operations = [
    { opcode: "createNodes", count: nodes, template: () => defaultNode } as const,
    creationOf({ pods: initPods, rate: null, concurrency }, false),
    creationOf(load),
  ];
  const isKubernetes = subject === "Kubernetes";
  const recording = await runLive({ name: "", operations }, { name: subject, isKubernetes }, 1, {
    ...isKubernetes ? {} : { controlPlanes, allInOne },
    concurrency,
    // The initial pods are the warm-up.
    warmUp: 0,
    followsJobs: false,
    signal: new AbortController().signal,
    onStatus() {},
  });
  if (recording.isUnanswered) {
    log(`${subject}, ${rate} pods/s: overloaded`);
    return null;
  }
  const [problem] = [...recording.problems, ...recording.log.nodes.includes("") ? ["A pod got no node"] : []];
  if (problem !== undefined) throw new CliError(exitCode.violated, problem);
  const { podsPerSecond, cpuMsPerPod, cpuMsPerPodByKind, latencies: { createToBound, ...stages } } = loadResultOf(
    recording,
    load,
  );
  const createToBoundMs = createToBound.summary("ms");
  const measured = Object.entries(stages).filter(([, { count }]) => count > 0);
  log(`${subject}, ${rate} pods/s: p50 ${createToBoundMs.p50} ms`);
  return {
    subject,
    rate,
    podsPerSecond,
    isSaturated: createToBoundMs.p50 > saturatedMs,
    createToBoundMs,
    stagesMs: Object.fromEntries(measured.map(([stage, latency]) => [stage, latency.summary("ms")])),
    cpuMsPerPod,
    cpuMsPerPodByKind,
  };
}
