import { pods } from "../../api/resources.ts";
import { LatencyHistogram } from "../../experiments/report/histogram.ts";
import { startLiveCluster } from "../live_cluster.ts";
import { describeMachine } from "../machine.ts";
import { profileCluster } from "../profile.ts";
import { PodWaiter } from "./arrivals.ts";
import { driftViolations, type IntervalFigures } from "./drift.ts";
import { smallPod } from "./objects.ts";
import { failureCountsOf, memoryByKind } from "./vitals.ts";

export interface EnduranceOptions {
  readonly seconds: number;
  readonly nodes: number;
  readonly concurrency: number;
  readonly controlPlanes: number;
  readonly profile: string | undefined;
}

/** A short TTL. With the default of one hour, Events would accumulate until the store reached its quota. */
const eventTtlMs = 60_000;
const intervalsMax = 60;
const stretchSecondsMin = 10;

/** Creates, schedules, runs and deletes pods at the cluster's maximum rate for a long time. */
export async function benchEndurance(input: EnduranceOptions, log: (line: string) => void) {
  const { seconds, nodes: hollowNodes, concurrency, controlPlanes, profile } = input;
  const machine = await describeMachine();
  await using cluster = await startLiveCluster({
    controlPlanes,
    hollowNodes,
    eventTtlMs,
    log,
    ...profile === undefined ? {} : { profile },
  });
  const { direct, platform: { timers } } = cluster;
  using running = await PodWaiter.of(direct, "status.phase=Running");
  const stopProfiles = profile === undefined ? null : await profileCluster(cluster, profile);
  const first = await failureCountsOf(cluster);
  const begin = () => ({ startedAt: performance.now(), latency: new LatencyHistogram(), failures: 0 });
  let current = begin();
  let createdCount = 0;
  const endAt = performance.now() + seconds * 1_000;

  async function churn(): Promise<void> {
    while (performance.now() < endAt) {
      const pod = smallPod(createdCount++);
      const startedAt = performance.now();
      try {
        await running.create(pod);
        current.latency.record(performance.now() - startedAt);
        await direct.delete(pods, pod.metadata?.name ?? "", "default");
      } catch (error) {
        if (current.failures++ === 0) log(String(error));
        await timers.sleep(1_000);
      }
    }
  }
  const load = Promise.all(Array.from({ length: concurrency }, churn));

  const count = Math.max(3, Math.min(intervalsMax, Math.floor(seconds / stretchSecondsMin)));
  const intervals: IntervalFigures[] = [];
  for (let left = count; left > 0; left--) {
    await (left === 1 ? load : timers.sleep((endAt - performance.now()) / left));
    const { startedAt, latency, failures } = current;
    current = begin();
    const { p50, p99 } = latency.summary("ms");
    const now = await failureCountsOf(cluster);
    intervals.push({
      podsPerSecond: Math.round(latency.count / (current.startedAt - startedAt) * 1_000),
      p50Ms: Math.round(p50),
      p99Ms: Math.round(p99),
      failures,
      term: now.term - first.term,
      handovers: now.handovers - first.handovers,
      restarts: now.restarts - first.restarts,
      memoryMb: await memoryByKind(cluster),
    });
    log(`${intervals.length} of ${count}: ${JSON.stringify(intervals.at(-1)).replaceAll('"', "")}`);
  }
  await stopProfiles?.();
  return {
    benchmark: "endurance",
    input,
    machine,
    pods: createdCount,
    stretches: intervals,
    violations: driftViolations(intervals),
  };
}
