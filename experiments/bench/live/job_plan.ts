/** Groups the measured pods of a workload into the jobs that a live run submits. */
import type { Pod, V1alpha2PodGroup } from "../../../api/gen/types.ts";
import { must } from "../../../base/assert.ts";
import { type BenchWorkload, namespaceFor, type PodList } from "../input/workload.ts";
import { jobsEnd, jobStepOf } from "../virtual/jobs.ts";

export interface PlannedJob {
  /** A DNS label. The names sort in the order of arrival. */
  readonly name: string;
  readonly user: string;
  readonly namespace: string;
  /** The `namespace/name` of its PodGroup, or null for a single pod. */
  readonly group: string | null;
  readonly minimum: number;
  /** The job's pods, by their indexes in the list. */
  readonly pods: Map<number, Pod>;
}

export interface JobPlan {
  readonly list: PodList;
  /** The jobs have the order of the log of jobs. */
  readonly jobs: readonly PlannedJob[];
}

/** Returns whether a live run follows the workload's pods as jobs. Otherwise it measures the latency of single pods. */
export function consistsOfJobs(workload: BenchWorkload): boolean {
  const step = jobStepOf(workload);
  if (step === null || step.steadyMs !== undefined) return false;
  const { hasGangs = false, mayLeavePods = false } = workload;
  return jobsEnd(workload) ? hasGangs || step.pods.rowAt !== undefined : hasGangs && mayLeavePods;
}

export function planJobs(workload: BenchWorkload): JobPlan {
  const step = must(jobStepOf(workload), "a run of jobs has one stream of arrivals");
  const list = step.pods;
  const minimums = minimumsOf(workload);
  const jobs = new Map<string | number, PlannedJob>();
  for (let i = 0; i < list.count; i++) {
    const pod = list.podAt(i);
    const namespace = namespaceFor(step, pod);
    const groupName = pod.spec?.schedulingGroup?.podGroupName;
    const group = groupName === undefined ? null : `${namespace}/${groupName}`;
    jobs.getOrInsertComputed(group ?? i, () => ({
      name: `job-${String(jobs.size + 1).padStart(6, "0")}`,
      user: list.rowAt?.(i).user ?? "",
      namespace,
      group,
      minimum: minimums.get(group ?? "") || 1,
      pods: new Map(),
    })).pods.set(i, pod);
  }
  return { list, jobs: [...jobs.values()] };
}

function minimumsOf({ operations }: BenchWorkload): Map<string, number | undefined> {
  const minimums = new Map<string, number | undefined>();
  for (const step of operations.filter((each) => each.opcode === "createAny")) {
    for (let i = 0; i < step.count; i++) {
      const object = step.template(i);
      if (object.kind !== "PodGroup") continue;
      const { metadata, spec } = object as V1alpha2PodGroup;
      minimums.set(`${step.namespace}/${metadata?.name}`, spec?.schedulingPolicy?.gang?.minCount);
    }
  }
  return minimums;
}

/** Returns the part of a workload that comes before its jobs. */
export function setUpOf(workload: BenchWorkload, keepsPodGroups: boolean): BenchWorkload {
  const operations = workload.operations.slice(0, -1).filter((each) =>
    keepsPodGroups || each.opcode !== "createAny" || each.count === 0 || each.template(0).kind !== "PodGroup"
  );
  return { ...workload, operations };
}
