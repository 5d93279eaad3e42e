/** Runs a suite or a scheduler_perf file, and arranges the measurements as the JSON of `deno task bench scheduling`. */
import { defaultFeatures } from "../../api/versions/mod.ts";
import { must } from "../../base/assert.ts";
import { table } from "../../cli/output.ts";
import { ApiError } from "../../client/mod.ts";
import { readElectionLease } from "../../cluster/host/access/mod.ts";
import { cliPlatform } from "../../cluster/mod.ts";
import { CliError, exitCode } from "../../cluster/system/errors.ts";
import { finishedRun } from "../../experiments/bench/analysis/run_result.ts";
import { isSelected, readPerfConfig, withPacing } from "../../experiments/bench/input/perf/config.ts";
import { type BenchWorkload, featureGatesFor } from "../../experiments/bench/input/workload.ts";
import { startKubernetes } from "../../experiments/bench/live/kubernetes.ts";
import { type MeasuredCluster, type MeasureOptions, measureWorkload } from "../../experiments/bench/live/measure.ts";
import { ObjectFactory, WorkloadError } from "../../experiments/bench/live/object_factory.ts";
import { type BenchRecording, PodLog } from "../../experiments/bench/pod_log.ts";
import type { DataItem, RunIdentity } from "../../experiments/bench/report/types.ts";
import type { LatencyHistogram } from "../../experiments/report/histogram.ts";
import { type LiveCluster, startLiveCluster } from "../live_cluster.ts";
import { describeMachine } from "../machine.ts";
import { measuredSauropod, openKubeconfig, requireKubernetes } from "./clusters.ts";
import { comparisonSections, comparisonText, readRuns } from "./comparison.ts";
import { histogramOf } from "./pod_load.ts";
import { standardWorkloads } from "./suite.ts";

/** Options for running scheduler_perf-style workloads on Sauropod's scheduler or any other. See METHOD.md. */
export interface WorkloadOptions {
  /** A scheduler_perf config file. If undefined, the built-in suite runs on `nodes` nodes. */
  readonly workload: string | undefined;
  readonly nodes: number;
  /** Selects workloads by full name or by a slash-separated part of it. */
  readonly only: readonly string[] | undefined;
  readonly labels: readonly string[] | undefined;
  /** The cluster to use. If undefined, each workload gets a new Sauropod cluster. */
  readonly kubeconfig: string | undefined;
  readonly against: "kubernetes" | undefined;
  readonly compare: readonly string[] | undefined;
  readonly controlPlanes: number;
  readonly allInOne?: boolean;
  readonly failover: boolean;
  readonly concurrency: number;
  /** Measured pods a second in an open loop. If undefined, `concurrency` creations are in flight. */
  readonly rate: number | undefined;
  readonly seed: number;
  readonly log: (line: string) => void;
}

/** The maximum number of cleanup passes in an external cluster, one second apart. */
const cleanUpPassesMax = 30;

export async function benchWorkloads(options: WorkloadOptions) {
  const { only, kubeconfig, failover, concurrency, controlPlanes, log } = options;
  if (failover && kubeconfig !== undefined) {
    throw new CliError(
      exitCode.usage,
      "--failover kills schedulers of the benchmark's own cluster: leave --kubeconfig out",
    );
  }
  const { workloads: read, skipped, notes } = options.workload === undefined
    ? {
      workloads: standardWorkloads(options.nodes).filter(({ name }) => isSelected(name, { only })),
      skipped: [],
      notes: [],
    }
    : await readPerfConfig(options.workload, options);
  const selected = read.filter((each) => {
    const needsOwnCluster = each.profiles !== undefined || featureGatesFor(each, defaultFeatures).length > 0;
    return !needsOwnCluster || (kubeconfig ?? options.against) === undefined;
  });
  const reason = "its feature gates or scheduler configuration cannot be set with --kubeconfig or --against";
  const allSkipped = [
    ...skipped,
    ...read.filter((each) => !selected.includes(each)).map(({ name }) => ({ name, reason })),
  ];
  for (const line of notes) log(line);
  for (const { name, reason } of allSkipped) log(`skipped ${name}: ${reason}`);
  const workloads = selected.map((each) => withPacing(each, options, options.seed));
  if (workloads.length === 0) {
    const names = options.workload === undefined
      ? `: there are ${standardWorkloads(1).map(({ name }) => name).join(", ")}`
      : " can run";
    throw new CliError(exitCode.usage, `No such workload${names}`);
  }
  if (options.against !== undefined) await requireKubernetes();
  const previousRuns = (await Promise.all(options.compare?.map(readRuns) ?? [])).flat();
  const machine = await describeMachine();
  const latencies: Record<string, LatencyHistogram> = {};
  const rows = [];
  const dataItems: DataItem[] = [];
  let run = 0;
  const first = kubeconfig === undefined
    ? { subject: "Sauropod", perform: onOwnCluster }
    : { subject: "kubeconfig", perform: (workload: BenchWorkload) => onAnyCluster(workload, kubeconfig, options) };
  const peer = { subject: "Kubernetes", perform: onKubernetes };
  for (const workload of workloads) {
    const { name, threshold = null } = workload;
    for (const { subject, perform } of options.against === undefined ? [first] : [peer, first, first, peer]) {
      const identity = { run: ++run, workload: name, scheduler: subject, seed: options.seed };
      const { podsPerSecond, createToBound, items, ...outcome } = measurementOf(
        await perform(workload, options),
        workload,
        identity,
      );
      dataItems.push(...items);
      log(`${name}, ${subject}: ${podsPerSecond} pods/s`);
      latencies[`${name}-${subject}`.replace(/\W/g, "-")] = createToBound;
      rows.push({
        name,
        subject,
        podsPerSecond,
        threshold,
        ...outcome,
        createToBoundMs: createToBound.summary("ms"),
        curve: createToBound.curve(),
      });
    }
  }
  const verdicts = table(
    ["WORKLOAD", "PODS", "PODS/S", "UPSTREAM'S FLOOR", "P50 MS", "P99 MS", "LONGEST PAUSE MS", "VERDICT"],
    rows.filter(({ subject }) => subject === first.subject).map((row) => {
      const times = [row.createToBoundMs.p50, row.createToBoundMs.p99, row.longestPauseMs].map(Math.round);
      return [row.name, row.measured, row.podsPerSecond, row.threshold ?? "-", ...times, row.violations[0] ?? "ok"].map(
        String,
      );
    }),
  );
  const all = [...previousRuns, ...rows];
  const text = all.length === workloads.length ? verdicts : `${verdicts}\n\n${comparisonText(all)}`;
  const input = {
    ...options.workload === undefined ? { nodes: options.nodes } : {},
    ...kubeconfig === undefined ? { controlPlanes, failover, ...options.allInOne && { allInOne: true } } : {},
    concurrency,
  };
  return {
    result: { benchmark: "workloads", input, machine, workloads: rows, skipped: allSkipped, dataItems },
    latencies,
    text,
    sections: comparisonSections(all),
  };
}

function measurementOf({ log, problems }: BenchRecording, workload: BenchWorkload, identity: RunIdentity) {
  const live = { schedulerCpuMs: null, clusterCpuMs: null, warmUp: { pods: 0, isLevel: false } };
  const { result, waitsMs, dataItems: items } = finishedRun(identity, { log, problems, live }, workload);
  const times = Float64Array.from(log.boundMs.filter((atMs, row) => log.isMeasured[row] && !Number.isNaN(atMs))).sort();
  return {
    podsPerSecond: Math.round(result.podsPerSecond ?? 0),
    createToBound: histogramOf([...waitsMs]),
    items,
    measured: result.bound,
    unbound: result.unbound,
    longestPauseMs: times.reduce((most, atMs, i) => Math.max(most, atMs - (times[i - 1] ?? atMs)), 0),
    violations: result.problems,
  };
}

/** A workload that the cluster refuses fails alone, and the others still run. */
async function measure(
  cluster: MeasuredCluster,
  workload: BenchWorkload,
  options: MeasureOptions,
): Promise<BenchRecording> {
  try {
    const { log, violations } = await measureWorkload(cluster, workload, options);
    return { log, problems: violations };
  } catch (error) {
    if (!(error instanceof WorkloadError || error instanceof ApiError)) throw error;
    return { log: new PodLog(workload), problems: [error.message] };
  }
}

async function onOwnCluster(
  workload: BenchWorkload,
  { controlPlanes, allInOne = false, failover, concurrency, seed, log }: WorkloadOptions,
): Promise<BenchRecording> {
  const settings = {
    featureGates: featureGatesFor(workload, defaultFeatures),
    ...workload.profiles && { schedulerProfiles: workload.profiles },
  };
  await using cluster = await startLiveCluster({ controlPlanes, allInOne, hollowNodes: 0, settings, log });
  const halfway = failover ? () => killLeadingScheduler(cluster) : undefined;
  return await measure(await measuredSauropod(cluster), workload, { concurrency, seed, halfway });
}

async function killLeadingScheduler(cluster: LiveCluster): Promise<void> {
  const lease = await readElectionLease("scheduler", cluster.direct);
  Deno.kill(must((await cluster.pids()).get(lease?.holderIdentity ?? ""), "a scheduler leads"), "SIGKILL");
}

async function onKubernetes(
  workload: BenchWorkload,
  { controlPlanes, concurrency, seed }: WorkloadOptions,
): Promise<BenchRecording> {
  await using cluster = await startKubernetes({ etcdMembers: controlPlanes }, cliPlatform());
  return await measure(cluster, workload, { concurrency, seed });
}

async function onAnyCluster(
  workload: BenchWorkload,
  kubeconfig: string,
  { concurrency, seed, log }: WorkloadOptions,
): Promise<BenchRecording> {
  using cluster = await openKubeconfig(kubeconfig);
  const factory = new ObjectFactory(cluster.client);
  log(`all that is made has the label ${factory.selector}`);
  try {
    return await measure(cluster, workload, { concurrency, seed, factory });
  } finally {
    for (let pass = 0; pass < cleanUpPassesMax && await factory.removeAll(concurrency) > 0; pass++) {
      await cluster.platform.timers.sleep(1_000);
    }
  }
}
