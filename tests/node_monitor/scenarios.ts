/** Losses of nodes with the upstream timers, and the bounds within which Kubernetes's controller manager reacts. */
import { stringify } from "yaml";
import { experimentFormat } from "../../experiments/engine/experiment_file/fields.ts";
import { readExperiment } from "../../experiments/engine/experiment_file/read.ts";
import { type PipelineOptions, runPipeline } from "../../experiments/engine/pipeline.ts";
import type { EventName, TimelineEvent } from "../../experiments/engine/recording/rows.ts";

/** Values that one run has shown, in seconds unless they are a count, and the range in which each must lie. */
export interface Figure {
  readonly name: string;
  readonly values: readonly number[];
  readonly count: number;
  readonly range: readonly [min: number, max: number];
}

export interface Scenario {
  readonly cluster: object;
  readonly steps: readonly object[];
  figures(timeline: readonly TimelineEvent[]): Figure[];
}

const graceS = 50;
const taintIntervalS = 10;

/** Returns the time in seconds of each object's last event of that name. */
function timesOf(timeline: readonly TimelineEvent[], name: EventName): Map<string, number> {
  return new Map(timeline.filter(({ event }) => event === name).map(({ object, atMs }) => [object, atMs / 1_000]));
}

function delays(timeline: readonly TimelineEvent[], from: EventName, to: EventName): number[] {
  const starts = timesOf(timeline, from);
  return [...timesOf(timeline, to)].map(([object, at]) => at - (starts.get(object) ?? NaN));
}

function sortedTimes(timeline: readonly TimelineEvent[], name: EventName): number[] {
  return [...timesOf(timeline, name).values()].sort((a, b) => a - b);
}

function gaps(times: readonly number[]): number[] {
  return times.slice(1).map((at, i) => at - (times[i] ?? NaN));
}

function workers(count: number, stride = 1): string[] {
  return Array.from({ length: count }, (_, i) => `worker-${1 + i * stride}`);
}

function cluster(fields: object, periodS = 5): object {
  return { controlPlanes: 1, timers: { profile: "upstream", nodeMonitorPeriod: `${periodS}s` }, ...fields };
}

/** Loses one node in each of eight zones, at different phases of the period, so that no rate limit interferes. */
function phases(periodS: number): Scenario {
  const lost = workers(8);
  const earliestS = Math.ceil(graceS / periodS) * periodS;
  return {
    cluster: cluster({ workers: 9, zones: 9 }, periodS),
    steps: [
      { sleep: "10s" },
      ...lost.flatMap((node) => [{ kill: node }, { sleep: "1900ms" }]),
      { sleep: `${earliestS + periodS + 5}s` },
    ],
    figures(timeline) {
      const silences = delays(timeline, "last heartbeat", "NotReady");
      const spread = Math.max(...silences) - Math.min(...silences);
      const count = lost.length;
      return [
        { name: "last heartbeat to NotReady", values: silences, count, range: [earliestS, earliestS + periodS] },
        { name: "spread of these", values: [spread], count: 1, range: [0.4 * periodS, periodS] },
        {
          name: "NotReady to NoExecute",
          values: delays(timeline, "NotReady", "tainted"),
          count,
          range: [0, 0],
        },
      ];
    },
  };
}

/** Loses one of two nodes, so that no heartbeat at all arrives for long stretches. Its own grace period still decides. */
function alone(seconds: number, meanwhile: readonly object[]): Scenario {
  return {
    cluster: { controlPlanes: 1, workers: 2, timers: { profile: "upstream", nodeMonitorGrace: `${seconds}s` } },
    steps: [{ kill: "worker-1" }, ...meanwhile, { sleep: "40s" }],
    figures(timeline) {
      const values = delays(timeline, "last heartbeat", "NotReady");
      return [{ name: "last heartbeat to NotReady", values, count: 1, range: [seconds, seconds + 5] }];
    },
  };
}

export const scenarios: Readonly<Record<string, Scenario>> = {
  "period-5s": phases(5),
  "period-15s": phases(15),
  "lone-survivor": alone(20, []),
  "second-silence": alone(graceS, [{ partition: "worker-2", for: "30s" }]),
  "new-leader": {
    cluster: cluster({ controlPlanes: 3, workers: 2 }),
    steps: [{ kill: "worker-1" }, { sleep: "20s" }, { kill: "controller-manager", leader: true, for: "85s" }],
    figures(timeline) {
      const electedAt = sortedTimes(timeline, "leader elected").at(-1) ?? NaN;
      const values = sortedTimes(timeline, "NotReady").map((at) => at - electedAt);
      // Kubernetes's new leader first starts its controllers and fills its caches.
      return [{ name: "new leader to NotReady", values, count: 1, range: [graceS, graceS + 8] }];
    },
  },
  "whole-zone": {
    cluster: cluster({ workers: 8, zones: 2 }),
    steps: [{ kill: workers(4, 2).join(), for: "125s" }],
    figures(timeline) {
      // The rate changes while the nodes turn NotReady one by one, so only the last two gaps are always regular.
      const values = gaps(sortedTimes(timeline, "tainted")).slice(1);
      return [{ name: "between NoExecute taints", values, count: 2, range: [taintIntervalS, taintIntervalS] }];
    },
  },
  "most-of-a-small-zone": {
    cluster: cluster({ workers: 5 }),
    steps: [{ kill: workers(4).join(), for: "100s" }],
    figures(timeline) {
      const unhealthyAt = sortedTimes(timeline, "NotReady")[2] ?? NaN;
      const later = sortedTimes(timeline, "tainted").filter((at) => !(at < unhealthyAt + 1));
      return [{ name: "taints after the third NotReady", values: [later.length], count: 1, range: [0, 0] }];
    },
  },
  "most-of-a-large-zone": {
    cluster: cluster({ workers: 52 }),
    steps: [{ kill: workers(32).join(), for: "280s" }],
    figures(timeline) {
      const values = gaps(sortedTimes(timeline, "tainted")).slice(-1);
      return [{ name: "between NoExecute taints", values, count: 1, range: [100, 100] }];
    },
  },
};

/** Runs a scenario in the simulator, and on Kubernetes too if `against` says so. @returns each run's figures */
export async function measure(
  { cluster, steps, figures }: Scenario,
  { against, seed = 1 }: Pick<PipelineOptions, "against"> & { readonly seed?: number } = {},
): Promise<{ variant: string; figures: Figure[] }[]> {
  const experiment = await readExperiment(stringify({ ...experimentFormat, cluster, steps, seed }), "scenario.yaml");
  const { runs } = await runPipeline(experiment, { virtual: true, against }, () => Promise.resolve());
  return runs.map(({ variant, timeline }) => ({ variant, figures: figures(timeline) }));
}

/** @param slackS allows for the time that writes and watches take */
export function isMet({ values, count, range: [min, max] }: Figure, slackS: number): boolean {
  return values.length === count && values.every((value) => value >= min - slackS && value <= max + slackS);
}
