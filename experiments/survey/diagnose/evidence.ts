/** Collects the evidence of a run about each workload. */
import type { PodRow, Replicas, RunRecording } from "../../engine/recording/rows.ts";
import { owns, type SurveyedService, type Workload } from "../application.ts";
import type { Subject } from "../input.ts";
import type { Loss } from "../losses.ts";

/** A run, with the workloads and Services that it followed. */
export interface Observation {
  readonly subject: Subject;
  readonly loss: Loss;
  readonly run: RunRecording;
  readonly workloads: readonly Workload[];
  readonly services: readonly SurveyedService[];
}

export interface Evidence extends Observation, Omit<Replicas, "counts" | "endMs"> {
  readonly workload: Workload;
  /** The workload's Services that got traffic. */
  readonly own: readonly SurveyedService[];
  /** The ready pods before the loss, at the worst moment, and at the end. */
  readonly before: number;
  readonly lowest: number;
  readonly after: number;
  /** The pods that it asked for at the end. */
  readonly desired: number;
  /** The time for which it had no ready pod. */
  readonly downMs: number;
}

/** Returns the evidence about each workload that had a ready pod before the loss. */
export function evidenceOf(observation: Observation): Evidence[] {
  const { run, workloads, services } = observation;
  const recordings = new Map(run.traffic.map((each) => [each.name, each]));
  return workloads.flatMap((workload) => {
    const replicas = recordings.get(workload.name)?.replicas;
    const first = replicas?.counts[0];
    const last = replicas?.counts.at(-1);
    if (replicas === undefined || first === undefined || last === undefined || first.ready === 0) return [];
    const { counts, endMs, ...end } = replicas;
    const spans = counts.map(({ atMs, ready }, i) => ready === 0 ? (counts[i + 1]?.atMs ?? endMs) - atMs : 0);
    return [{
      ...observation,
      ...end,
      workload,
      own: services.filter((service) => service.workloads.includes(workload)),
      before: first.ready,
      lowest: Math.min(...counts.map(({ ready }) => ready)),
      after: last.ready,
      desired: last.desired,
      downMs: Math.round(spans.reduce((total, ms) => total + ms, 0)),
    }];
  });
}

export function podRowsOf(workload: Workload, pods: readonly PodRow[]): PodRow[] {
  return pods.filter((pod) => owns(workload, pod));
}
