import { CronWorld } from "../../controllers/core/cron_testing.ts";

/** Runs an every-minute CronJob's decision logic on a virtual clock, without an API. Returns the real ms taken. */
export function cronMinutes(minutes: number): number {
  const began = performance.now();
  const world = new CronWorld({ successfulJobsHistoryLimit: 3 });
  for (let minute = 1; minute <= minutes; minute++) {
    world.now += world.rest() ?? 0;
    world.rest();
    world.finish();
    if (world.started.length !== minute) throw new Error(`${world.started.length} Jobs in ${minute} minutes`);
  }
  return performance.now() - began;
}
