import { setTimeout as sleep } from "node:timers/promises";
import { openImageStore } from "../../cluster/host/images/mod.ts";
import { dockerArchive } from "../../containers/images/testing.ts";
import { makeBusyboxRoot } from "../../containers/launch/testing.ts";
import { percentile } from "../../experiments/report/statistics.ts";
import { startContainerd, testImage } from "../../kubelet/runtime/cri/testing.ts";
import { programPath } from "../../platform/deno/test_tools.ts";
import type { Figure } from "../apiserver/run.ts";
import { type LiveCluster, startLiveCluster, type WorkerOptions } from "../live_cluster.ts";
import { profileCluster } from "../profile.ts";
import { openPodLoad } from "./pods.ts";
import { cpuByProcessKind, pidsOf, privateBytes } from "./processes.ts";

/** Options for measuring pod start latency and cost on a full cluster with real containers. */
export interface LiveOptions {
  /** The number of pods started sequentially. Each gives one sample. */
  readonly pods: number;
  readonly burst: number;
  readonly controlPlanes: number;
  readonly workers: number;
  readonly profile?: string;
  readonly log: (line: string) => void;
}

export interface LiveResult {
  readonly figures: readonly Figure[];
  /** The raw samples, in the order in which the pods ran. */
  readonly samplesMs: Readonly<Record<string, readonly number[]>>;
  readonly cpuMsPerPodByKind: Readonly<Record<string, number>>;
}

const warmUpPods = 6;
/** The wait for status and Event writes that continue after the last pod is running. */
const settleMs = 3_000;
const idleMs = 20_000;
/** Matches each runtime's helper processes. For containerd these are its shims and pause containers. */
const runtimeHelpers = { container: /\/boot$|sauropod-shim|[:/]pause\b/, cri: /\/containerd-shim[^/]*$/ } as const;

export async function benchLiveCluster(runtime: WorkerOptions["runtime"], options: LiveOptions): Promise<LiveResult> {
  const { log, profile } = options;
  const directory = await Deno.makeTempDir({ prefix: "sauropod-bench-cri-" });
  try {
    const criSocket = runtime === "cri" ? await startContainerd(directory, "10.88.0.0/20") : undefined;
    const startedAt = performance.now();
    await using cluster = await startLiveCluster({
      controlPlanes: options.controlPlanes,
      hollowNodes: 0,
      workers: { count: options.workers, runtime, ...(criSocket === undefined ? {} : { criSocket }) },
      ...(profile === undefined ? {} : { profile }),
      log,
    });
    const upSeconds = (performance.now() - startedAt) / 1_000;
    log(`${runtime}: cluster is up after ${upSeconds.toFixed(1)} s`);
    const result = await measure(cluster, { ...options, runtime });
    return { ...result, figures: [row("cluster up", upSeconds, "s"), ...result.figures] };
  } finally {
    await Deno.remove(directory, { recursive: true }).catch(() => {}); // containerd may keep files busy until it exits.
  }
}

type MeasureOptions = LiveOptions & { readonly runtime: WorkerOptions["runtime"] };

async function measure(cluster: LiveCluster, options: MeasureOptions): Promise<LiveResult> {
  const { runtime, log, profile } = options;
  if (runtime === "container") await loadImage(cluster);
  const components = await cluster.pids();
  const kubelets = [...components].filter(([name]) => name.startsWith("kubelet")).map(([, pid]) => pid);
  const sum = (pids: Iterable<number>) => [...pids].reduce((bytes, pid) => bytes + privateBytes(pid), 0);
  const clusterBytes = sum(components.values());
  // The processes that containerd starts are not children of any component.
  const cpu = () => cpuByProcessKind(components, runtime === "cri" ? pidsOf(/\/containerd[^/]*$/) : []);

  const load = await openPodLoad(cluster, testImage);
  await load.inTurn(warmUpPods);
  const sequentialResult = await load.inTurn(options.pods);
  log(`${runtime}: ${options.pods} pods one after the other`);
  await load.removeAll();
  await sleep(settleMs);
  const emptyCpuRate = await rateOf(cpu);

  const isKubelet = (name: string) => name.startsWith("kubelet");
  const stopProfiles = profile === undefined ? null : await profileCluster(cluster, profile, isKubelet);
  if (stopProfiles !== null) await sleep(settleMs); // Processes pause while their profilers start.
  const before = { cpu: cpu(), kubelets: sum(kubelets) };
  const began = performance.now();
  const burst = await load.atOnce(options.burst);
  await sleep(settleMs);
  const seconds = (performance.now() - began) / 1_000;
  const cpuPerPod = difference(before.cpu, cpu(), options.burst, (kind) => (emptyCpuRate.get(kind) ?? 0) * seconds);
  for (const file of await stopProfiles?.() ?? []) log(`wrote ${file}`);
  log(`${runtime}: ${options.burst} pods at once`);
  const ownBytes = sum(pidsOf(runtimeHelpers[runtime]));
  const kubeletGrowth = sum(kubelets) - before.kubelets;
  const loadedCpuRate = await rateOf(cpu);
  await load.removeAll();
  load.stop();

  const total = (rates: ReadonlyMap<string, number>) => [...rates.values()].reduce((all, each) => all + each, 0);
  const perPod = Object.values(cpuPerPod).reduce((all, each) => all + each, 0);
  const figures = [
    row("cluster: private memory", clusterBytes / 1e6, "MB"),
    row("created -> Running, p50", percentile(sequentialResult, 50) ?? 0, "ms", "<= 150"),
    row("created -> Running, p99", percentile(sequentialResult, 99) ?? 0, "ms"),
    row(`${options.burst} pods at once: first runs`, (burst[0] ?? 0) / 1_000, "s"),
    row(`${options.burst} pods at once: all run`, (burst.at(-1) ?? 0) / 1_000, "s", "<= 6"),
    row("CPU a pod, all processes", perPod, "ms"),
    row("memory a pod beside its programs", ownBytes / options.burst / 1e6, "MB", "<= 0.5"),
    row("growth of the kubelets a pod, garbage included", kubeletGrowth / options.burst / 1e6, "MB"),
    row("CPU of the cluster without pods", total(emptyCpuRate) * 1_000, "ms/s"),
    row(`CPU of the cluster with ${options.burst} idle pods`, total(loadedCpuRate) * 1_000, "ms/s"),
  ];
  return {
    figures,
    samplesMs: { inTurn: sequentialResult, burst },
    cpuMsPerPodByKind: cpuPerPod,
  };

  async function rateOf(read: () => ReadonlyMap<string, number>): Promise<ReadonlyMap<string, number>> {
    const first = read();
    const start = performance.now();
    await sleep(idleMs);
    const last = read();
    const span = (performance.now() - start) / 1_000;
    const rates = new Map([...last].map(([kind, end]) => [kind, (end - (first.get(kind) ?? 0)) / span]));
    log(
      `${runtime}: idle, ms/s: ${JSON.stringify(Object.fromEntries([...rates].map(([k, v]) => [k, round(v * 1e3)])))}`,
    );
    return rates;
  }
}

function difference(
  before: ReadonlyMap<string, number>,
  after: ReadonlyMap<string, number>,
  pods: number,
  idle: (kind: string) => number,
): Record<string, number> {
  return Object.fromEntries([...after].map(([kind, end]) => {
    return [kind, round((end - (before.get(kind) ?? 0) - idle(kind)) * 1_000 / pods)];
  }));
}

function row(what: string, value: number, unit: string, goal = ""): Figure {
  return { what, value, unit, goal };
}

function round(value: number): number {
  return Math.round(value * 100) / 100;
}

/** Loads an image with the same name and programs as the one in the containerd run. */
async function loadImage(cluster: LiveCluster): Promise<void> {
  const directory = await Deno.makeTempDir({ prefix: "sauropod-bench-image-" });
  try {
    await makeBusyboxRoot(`${directory}/root`);
    const { stdout } = await new Deno.Command(programPath("busybox"), {
      args: ["tar", "-c", "-C", `${directory}/root`, "."],
    })
      .output();
    const archive = dockerArchive({ name: testImage, layers: [stdout], config: { Env: ["PATH=/bin"] } });
    const images = await openImageStore(cluster.platform);
    await images.load(new Blob([archive]).stream());
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}
