import { percentile } from "../store/compare.ts";
import { podOf } from "../workloads/workload.ts";
import { openLoop } from "./pod_load.ts";

/** Medians of the time of one piece of work, in microseconds. */
export interface WakeUpCost {
  readonly backToBackUs: number;
  readonly afterSleepUs: number;
}

const warmUpRuns = 20_000;

/**
 * Times the same work in a tight loop and after a sleep. CPU caches and branch history go cold while a process sleeps,
 * so a message costs more under a steady load than in a burst.
 */
export async function measureWakeUp(rate: number): Promise<WakeUpCost> {
  const text = JSON.stringify(podOf());
  function timeWork(): number {
    const startedAt = performance.now();
    const { pathname } = new URL("https://127.0.0.1/api/v1/namespaces/default/pods?fieldManager=bench");
    new Response(JSON.stringify(JSON.parse(text)), { headers: { location: pathname } });
    return (performance.now() - startedAt) * 1_000;
  }
  const backToBack = Array.from({ length: warmUpRuns }, timeWork).slice(warmUpRuns / 2);
  const afterSleep: number[] = [];
  await openLoop(rate, rate, async () => void afterSleep.push(timeWork()));
  return { backToBackUs: percentile(backToBack, 0.5) ?? NaN, afterSleepUs: percentile(afterSleep, 0.5) ?? NaN };
}
