import type { BenchRun } from "./types.ts";

/** Returns whether runs of one workload finished the same jobs. If not, their figures are those of different work. */
export function haveSameWork(runs: readonly BenchRun[]): boolean {
  const workOf = ({ jobs, audit }: BenchRun) => jobs && `${jobs.unplaceable} ${audit.finishedDigest}`;
  return runs.every(({ jobs }) => !jobs?.neverStarted) &&
    Map.groupBy(runs, ({ seed }) => seed).values().every((paired) => new Set(paired.map(workOf)).size === 1);
}
