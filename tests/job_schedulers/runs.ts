/** Runs the jobs of one workload on Sauropod, on Kubernetes's own control plane, or in virtual time. */
import { defaultFeatures } from "../../api/versions/mod.ts";
import { errorMessage } from "../../base/errors.ts";
import { cliPlatform } from "../../cluster/mod.ts";
import type { BenchWorkload } from "../../experiments/bench/input/workload.ts";
import { concurrency } from "../../experiments/bench/limits.ts";
import { startFileScheduler } from "../../experiments/bench/live/file_scheduler.ts";
import { measureWorkload } from "../../experiments/bench/live/measure.ts";
import { runLive } from "../../experiments/bench/live/run.ts";
import type { BenchRecording } from "../../experiments/bench/pod_log.ts";
import type { SchedulerFile } from "../../experiments/bench/scheduler_file/types.ts";
import { runVirtually } from "../../experiments/bench/virtual/run.ts";
import { createClock } from "../../platform/deno/clock.ts";
import { createUserModules } from "../../platform/deno/user_modules.ts";
import { defaultUpstreamVersion, startUpstream } from "../long/upstream.ts";

const { signal } = new AbortController();

export function onSauropod(workload: BenchWorkload, seed: number, definition: SchedulerFile): Promise<BenchRecording> {
  const { name, schedulerName } = definition;
  const options = { kubernetesVersion: defaultUpstreamVersion, followsJobs: true, signal, onStatus: () => {} };
  return runLive(workload, { name, schedulerName, definition }, seed, options);
}

export async function onKubernetes(
  workload: BenchWorkload,
  seed: number,
  file: SchedulerFile,
): Promise<BenchRecording> {
  await using upstream = await startUpstream({ apiServerFlags: ["--disable-admission-plugins=TaintNodesByCondition"] });
  // The nodes send no heartbeats.
  upstream.startControllerManager(["--controllers=*,-nodelifecycle"]);
  const cluster = { client: upstream.client, kubeconfig: upstream.kubeconfig, platform: cliPlatform() };
  await using scheduler = await startFileScheduler(file, workload, cluster);
  const { ended } = scheduler;
  const options = { seed, concurrency, schedulerName: file.schedulerName, signal: ended, asJobs: { scheduler } };
  const { log, jobs, violations } = await measureWorkload(cluster, workload, options);
  return {
    log,
    jobs,
    isExternal: true,
    problems: [...ended.aborted ? [errorMessage(ended.reason)] : [], ...violations],
  };
}

export function underFcfs(workload: BenchWorkload, seed: number): Promise<BenchRecording> {
  const deps = {
    features: defaultFeatures,
    modules: createUserModules(),
    clock: createClock(),
    signal,
    pause: async () => {},
  };
  return runVirtually(workload, { name: "fcfs", queue: "fcfs", policy: "most-allocated" }, seed, deps);
}
