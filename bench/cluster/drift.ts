import { percentile } from "../../experiments/report/statistics.ts";
import type { FailureCounts } from "./vitals.ts";

/** The figures of one interval of a long run. Its disruption counts are cumulative since the run began. */
export interface IntervalFigures extends FailureCounts {
  readonly podsPerSecond: number;
  /** From a pod's creation until it is seen Running. */
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly failures: number;
  readonly memoryMb: Readonly<Record<string, number>>;
}

/** The allowed growth factors. Garbage collection and a shared machine cause about this much variation. */
const memoryGrowthMax = 1.25;
const latencyGrowthMax = 1.5;

/** Compares a run's last third with its middle third, because retained history still grows during the first. */
export function driftViolations(stretches: readonly IntervalFigures[]): string[] {
  const last = stretches.at(-1);
  if (last === undefined) return ["nothing was measured"];
  const counts = {
    "elections in the store": last.term,
    "leaders lost their Lease": last.handovers,
    "processes ended": last.restarts,
    "pods failed": stretches.reduce((sum, { failures }) => sum + failures, 0),
    "stretches without a pod": stretches.filter(({ podsPerSecond }) => podsPerSecond === 0).length,
  };
  const third = Math.floor(stretches.length / 3);
  const checkGrowth = (what: string, factorMax: number, of: (stretch: IntervalFigures) => number) => {
    const [before = 0, after = 0] = [stretches.slice(-2 * third, -third), stretches.slice(-third)]
      .map((part) => percentile(part.map(of), 50) ?? 0);
    return after > before * factorMax ? [`${what} grew from ${before} to ${after}`] : [];
  };
  return [
    ...Object.entries(counts).flatMap(([what, count]) => count > 0 ? [`${count} ${what}`] : []),
    ...checkGrowth("p50 in ms", latencyGrowthMax, ({ p50Ms }) => p50Ms),
    ...checkGrowth("p99 in ms", latencyGrowthMax, ({ p99Ms }) => p99Ms),
    ...Object.keys(last.memoryMb).flatMap((kind) =>
      checkGrowth(`memory of ${kind} in MB`, memoryGrowthMax, ({ memoryMb }) => memoryMb[kind] ?? 0)
    ),
  ];
}
