/** Measures one workload on a running cluster. Every live scheduling benchmark goes through this function. */
import type { Node } from "../../../api/gen/types.ts";
import type { Features } from "../../../api/versions/mod.ts";
import { createRestClient, type RestClient, type Transport } from "../../../client/mod.ts";
import type { ClusterSpec } from "../../../cluster/model/mod.ts";
import type { ApiAccess } from "../../engine/subjects/subject.ts";
import { addPaths, benchUserAgent } from "../analysis/pod_paths.ts";
import type { BenchWorkload } from "../input/workload.ts";
import { PodLog } from "../pod_log.ts";
import type { CpuUse, SchedulerSteps } from "../report/latency_types.ts";
import { CpuMeter, totalOf } from "./cpu_meter.ts";
import type { JobRecording } from "./job_run.ts";
import { ObjectFactory } from "./object_factory.ts";
import { PathReader } from "./path_reader.ts";
import { type JobOptions, runJobs } from "./run_jobs.ts";
import { readTotals, type SchedulerTotals, stepsBetween } from "./scheduler_metrics.ts";
import { TimingReader } from "./timing_reader.ts";
import { type LiveRecording, type LiveTarget, WorkloadRun } from "./workload_run.ts";

export { totalOf };

/** Any Kubernetes API that has a scheduler. */
export interface MeasuredCluster extends Pick<ApiAccess, "client"> {
  readonly platform: LiveTarget["platform"];
  /** The nodes that the run has not created, but that take its pods. */
  readonly existingNodes?: readonly Node[] | undefined;
  /** Defaults to those of the default version. */
  readonly features?: Features | undefined;
  /** The cluster whose built-in schedulers are asked for the stages of each pod. Without it, only `create` is timed. */
  readonly timedBy?: ClusterSpec | undefined;
  /** The apiservers that time each pod's path, and the time since the epoch at which this process's monotonic clock was 0. */
  readonly pathTiming?: { readonly apiServers: readonly Transport[]; readonly monotonicOriginMs: number } | undefined;
  /** Leads to a scheduler that has the metrics of kube-scheduler. */
  readonly schedulerMetrics?: Transport | undefined;
  /** Returns the CPU seconds of each process so far, by its name. It is absent if the processes are somebody else's. */
  readonly cpuSeconds?: (() => ReadonlyMap<string, number>) | undefined;
}

/** Returns the generator's client. It asks every subject for the same, and so for no extension of Sauropod's. */
export function benchClient(transport: Transport): RestClient {
  return createRestClient(transport, { encoding: "json", userAgent: benchUserAgent });
}

export interface MeasureOptions
  extends Pick<LiveTarget, "concurrency" | "seed" | "schedulerName" | "signal" | "halfway" | "onProgress"> {
  /** Lets the caller remove the run's objects afterwards. */
  readonly factory?: ObjectFactory | undefined;
  /** Makes the job the unit of the run. */
  readonly asJobs?: JobOptions | undefined;
}

export interface Measurement extends LiveRecording, Partial<Pick<JobRecording, "jobs" | "notes" | "warnings">> {
  /** The CPU seconds that each process spent while pods were measured. */
  readonly spentSeconds: ReadonlyMap<string, number>;
  readonly cpuUse: CpuUse;
  /** The steps that `schedulerMetrics` has shown. */
  readonly steps: SchedulerSteps | null;
}

export async function measureWorkload(
  { client, platform, features, timedBy, pathTiming, schedulerMetrics, cpuSeconds, existingNodes = [] }:
    MeasuredCluster,
  workload: BenchWorkload,
  { factory = new ObjectFactory(client, features), asJobs, ...options }: MeasureOptions,
): Promise<Measurement> {
  using timings = timedBy === undefined ? null : new TimingReader(timedBy, platform);
  using paths = pathTiming === undefined ? null : new PathReader(pathTiming.apiServers);
  await paths?.start(platform);
  const meter = new CpuMeter(cpuSeconds, platform.clock);
  const totals: { before: SchedulerTotals | null } = { before: null };
  const target: LiveTarget = {
    ...options,
    client,
    platform,
    factory,
    cpuSeconds: cpuSeconds && (() => totalOf(cpuSeconds())),
    afterSetUp: schedulerMetrics && (async () => void (totals.before = await readTotals(schedulerMetrics))),
    onMeasuring: (isOn) => meter.set(isOn),
  };
  const emptyLog = new PodLog(workload);
  for (const node of existingNodes) emptyLog.addNode(node);
  const recording: LiveRecording & Pick<Measurement, "warnings"> = asJobs === undefined
    ? await new WorkloadRun(target, workload, emptyLog).perform()
    : await runJobs(target, workload, asJobs, features);
  await timings?.addTo(recording);
  const { log, rows, originMs } = recording;
  for (const [key, row] of rows) log.apiNames[row] = key;
  const pathWarnings = paths && pathTiming
    ? addPaths(log, rows, await paths.finish(), pathTiming.monotonicOriginMs + originMs)
    : [];
  const after = schedulerMetrics && await readTotals(schedulerMetrics);
  const measured = log.isMeasured.filter((isMeasured, row) => isMeasured && log.nodes[row] !== "").length;
  const steps = totals.before && after ? stepsBetween(totals.before, after, measured) : null;
  const lacksMetrics = schedulerMetrics !== undefined && steps === null && !options.signal?.aborted;
  return {
    ...recording,
    violations: [...timings?.pluginFailures ?? [], ...recording.violations],
    warnings: [
      ...recording.warnings ?? [],
      ...[
        ...pathWarnings,
        ...lacksMetrics
          ? ["Its metrics could not be read, or count other pods than the measured ones, so decide is not split."]
          : [],
      ].map((text) => ({ code: "path-incomplete" as const, text })),
    ],
    spentSeconds: meter.spentSeconds,
    cpuUse: meter.use(),
    steps,
  };
}
