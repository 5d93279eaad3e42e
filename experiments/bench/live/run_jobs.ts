/** Takes a live run of jobs through its steps: queues, nodes, a trial job, and then the workload's jobs. */
import { podGroups } from "../../../api/resources.ts";
import { servedResource } from "../../../api/versions/apis.ts";
import { defaultFeatures, type Features } from "../../../api/versions/mod.ts";
import { createUserModules } from "../../../platform/deno/user_modules.ts";
import { untilQuiet } from "../../engine/measurement/cpu_time.ts";
import { pauses } from "../../engine/measurement/pauses.ts";
import { demandOf } from "../../objects/shapes.ts";
import { type BenchWorkload, copiesOf } from "../input/workload.ts";
import type { JobLog } from "../job_log.ts";
import * as limits from "../limits.ts";
import { PodLog } from "../pod_log.ts";
import { durationText } from "../report/tables.ts";
import { queueNameOf, taskKeyOf } from "../scheduler_file/scopes.ts";
import { variablesIn } from "../scheduler_file/template.ts";
import { runVirtually, virtualProblem } from "../virtual/run.ts";
import type { FileScheduler } from "./file_scheduler.ts";
import { awaitWebhooks, fileSubmitter } from "./file_submitter.ts";
import { type JobPlan, planJobs, type PlannedJob, setUpOf } from "./job_plan.ts";
import { type JobRecording, JobRun, type JobTarget } from "./job_run.ts";
import { WorkloadError } from "./object_factory.ts";
import { podSubmitter } from "./submitter.ts";
import { type LiveTarget, WorkloadRun } from "./workload_run.ts";

export interface JobOptions {
  /** Without it, jobs are submitted as plain pods. */
  readonly scheduler?: FileScheduler | undefined;
  /** The number of jobs that warm up the scheduler of a file, after the trial job. */
  readonly warmUp?: number | undefined;
}

/** @throws WorkloadError */
export async function runJobs(
  target: LiveTarget,
  workload: BenchWorkload,
  { scheduler, warmUp = 0 }: JobOptions,
  features: Features = defaultFeatures,
): Promise<JobRecording> {
  const { factory, platform: { timers }, schedulerName = "default-scheduler", cpuSeconds } = target;
  const file = scheduler?.file;
  const planned = planJobs(workload);
  const plan = file?.namespacePerUser
    ? { ...planned, jobs: planned.jobs.map((job) => ({ ...job, namespace: queueNameOf(job.user) })) }
    : planned;
  const { tooLarge = new Set<number>(), unplaceable = new Set<number>() } = await simulatedJobs(workload, target) ?? {};
  const hasPodGroups = file === undefined && Boolean(servedResource(features, podGroups));
  if (scheduler !== undefined) await awaitWebhooks(scheduler, target);
  const setUp = await new WorkloadRun(target, setUpOf(workload, hasPodGroups), new PodLog(workload)).perform();
  for (const { namespace, pods } of plan.jobs) {
    await factory.namespace(namespace);
    for (const pod of pods.values()) await factory.priorityClassOf(pod);
  }
  const submitter = scheduler === undefined
    ? podSubmitter(factory, schedulerName, hasPodGroups)
    : await fileSubmitter(scheduler, plan, target);
  if (file !== undefined) {
    const possible = plan.jobs.filter((_, job) => !tooLarge.has(job) && !unplaceable.has(job));
    await runTrialJobs({ ...target, submitter, stallMs: file.startTimeoutMs }, possible, 1 + warmUp);
  }
  await target.afterSetUp?.();
  const settled = timers.sleep(limits.nodeSettleMs);
  if (cpuSeconds !== undefined) await untilQuiet(cpuSeconds, (ms) => timers.sleep(ms));
  await settled;

  const recording = await new JobRun({ ...target, submitter, tooLarge, stallMs: file?.stallTimeoutMs }, plan, setUp)
    .perform();
  for (const job of unplaceable) recording.jobs.unplaceable.add(job);
  const notes = [
    ...recording.notes,
    workload.hasGangs && file === undefined && !hasPodGroups &&
    `Kubernetes ${features.version} has no PodGroups here, so only a --scheduler-file can tell a scheduler about gangs.`,
    file?.admitted && !recording.sawAdmission && recording.log.stagesMs.binding.length > 0 &&
    `No job of ${file.name} ever matched the field admitted of its file, so its admission counts until a pod exists.`,
  ].filter((note) => typeof note === "string");
  const changes = [
    file?.podTemplate === "job.template" && hasUnequalPods(plan) &&
    "Its file has one pod template for a job, so the unequal pods of a gang all request as much as the largest.",
    file && plan.jobs.some(({ pods, minimum }) => pods.size > minimum) &&
    !variablesIn([file.job, file.pod]).some((name) => name.includes(".minimum")) &&
    "It is not told that some gangs can start with fewer pods, because its file does not use $(job.minimum).",
  ].filter((warning) => typeof warning === "string");
  const warnings = [...recording.warnings, ...changes.map((text) => ({ code: "gang-changed" as const, text }))];
  return { ...recording, notes, warnings, violations: [...setUp.violations, ...recording.violations] };
}

function hasUnequalPods({ jobs }: JobPlan): boolean {
  return jobs.some(({ pods }) => new Set(pods.values().map(taskKeyOf)).size > 1);
}

/** A replay under `fcfs` finds the jobs that can never run, so that live and virtual runs leave out the same ones. */
async function simulatedJobs(
  workload: BenchWorkload,
  { platform: { clock }, signal = new AbortController().signal }: LiveTarget,
): Promise<JobLog | undefined> {
  if (virtualProblem(workload) !== null) return undefined;
  const deps = { features: defaultFeatures, modules: createUserModules(), clock, signal, pause: pauses(() => {}) };
  return (await runVirtually(workload, { name: "fcfs", queue: "fcfs", policy: "most-allocated" }, 1, deps)).jobs;
}

/** Runs jobs of the workload's smallest pod. They show that all of a scheduler's programs have started. */
async function runTrialJobs(target: JobTarget, jobs: readonly PlannedJob[], count: number): Promise<void> {
  const [smallest] = jobs.map((job) => ({ job, pod: job.pods.values().next().value ?? {} }))
    .sort((a, b) => demandOf(a.pod).gpuMilli - demandOf(b.pod).gpuMilli || demandOf(a.pod).cpu - demandOf(b.pod).cpu);
  if (smallest === undefined) return;
  const { job, pod } = smallest;
  const plan = {
    list: { ...copiesOf(pod, count), lifetimeAt: () => 0 },
    jobs: Array.from(
      { length: count },
      (_, i) => ({ ...job, name: `trial-${i + 1}`, group: null, minimum: 1, pods: new Map([[i, pod]]) }),
    ),
  };
  const log = new PodLog({ name: "", operations: [] });
  await new JobRun({ ...target, onMeasuring: undefined, onProgress: undefined }, plan, { log, rows: new Map() })
    .perform();
  const waiting = log.names.findIndex((_, row) => log.isWaiting(row));
  if (waiting < 0 || target.signal?.aborted) return;
  const reason = log.reasonOf(waiting) ?? `does it use $KUBECONFIG, and answer to the name ${target.schedulerName}?`;
  throw new WorkloadError(
    `the scheduler did not start a job of one pod within ${durationText(target.stallMs ?? 0)}: ${reason}`,
  );
}
