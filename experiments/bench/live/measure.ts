/** Measures one workload on a running cluster. Every live scheduling benchmark goes through this function. */
import type { Features } from "../../../api/versions/mod.ts";
import type { RestClient } from "../../../client/mod.ts";
import type { ClusterSpec } from "../../../cluster/model/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import type { Workload } from "../input/workload.ts";
import type { JobRecording } from "./job_run.ts";
import { ObjectFactory } from "./object_factory.ts";
import { type JobOptions, runJobs } from "./run_jobs.ts";
import { TimingReader } from "./timing_reader.ts";
import { type LiveRecording, type LiveTarget, WorkloadRun } from "./workload_run.ts";

/** Any Kubernetes API that has a scheduler. */
export interface MeasuredCluster {
  readonly client: RestClient;
  readonly platform: Platform;
  /** Defaults to those of the default version. */
  readonly features?: Features | undefined;
  /** The cluster whose built-in schedulers are asked for the stages of each pod. Without it, only `create` is timed. */
  readonly timedBy?: ClusterSpec | undefined;
  /** Returns the CPU seconds of each process so far, by its name. It is absent if the processes are somebody else's. */
  readonly cpuSeconds?: (() => ReadonlyMap<string, number>) | undefined;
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
}

export async function measureWorkload(
  { client, platform, features, timedBy, cpuSeconds }: MeasuredCluster,
  workload: Workload,
  { factory = new ObjectFactory(client, features), asJobs, ...options }: MeasureOptions,
): Promise<Measurement> {
  using timings = timedBy === undefined ? null : new TimingReader(timedBy, platform);
  const spentSeconds = new Map<string, number>();
  const target: LiveTarget = {
    ...options,
    client,
    platform,
    factory,
    cpuSeconds: cpuSeconds && (() => totalOf(cpuSeconds())),
    onMeasuring(isOn) {
      for (const [name, seconds] of cpuSeconds?.() ?? []) {
        spentSeconds.set(name, (spentSeconds.get(name) ?? 0) + (isOn ? -seconds : seconds));
      }
    },
  };
  const recording = asJobs === undefined
    ? await new WorkloadRun(target, workload).perform()
    : await runJobs(target, workload, asJobs, features);
  await timings?.addTo(recording);
  return { ...recording, violations: [...timings?.pluginFailures ?? [], ...recording.violations], spentSeconds };
}

/** Adds up the processes whose names begin with `prefix`. */
export function totalOf(byProcess: ReadonlyMap<string, number>, prefix = ""): number {
  return byProcess.entries().reduce((sum, [name, value]) => sum + (name.startsWith(prefix) ? value : 0), 0);
}
