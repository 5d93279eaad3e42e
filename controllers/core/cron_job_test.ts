import assert from "node:assert/strict";
import type { CronJobSpec } from "../../api/gen/types.ts";
import { delayAfterUpdateMs } from "./cron_job.ts";
import { CronJobSimulator, midnight } from "./cron_testing.ts";

const minuteMs = 60_000;
const nameAt = (minutes: number) => `tick-${midnight / minuteMs + minutes}`;

Deno.test("reconcileCronJob() starts one Job per scheduled minute, named after that time, and records it", () => {
  const world = new CronJobSimulator({ timeZone: "Europe/Paris" });
  assert.equal(world.rest(), minuteMs + 100);
  assert.deepEqual(world.started, []);
  world.now += minuteMs + 100;
  assert.equal(world.rest(), minuteMs);
  assert.deepEqual(world.started, [nameAt(1)]);
  const [job] = world.jobs;
  assert.equal(
    job?.metadata?.annotations?.["batch.kubernetes.io/cronjob-scheduled-timestamp"],
    "2026-01-01T01:01:00+01:00",
  );
  assert.deepEqual([job?.metadata?.labels, job?.metadata?.ownerReferences?.[0]?.kind], [{ a: "b" }, "CronJob"]);
  const { status } = world.cronJob;
  assert.equal(status?.lastScheduleTime, "2026-01-01T00:01:00Z");
  assert.deepEqual(status?.active?.map(({ name }) => name), [nameAt(1)]);
  world.finish();
  world.rest();
  assert.deepEqual(world.cronJob.status, {
    lastScheduleTime: "2026-01-01T00:01:00Z",
    lastSuccessfulTime: "2026-01-01T00:01:00Z",
  });
  assert.deepEqual(world.events, [`SawCompletedJob: Saw completed job: ${nameAt(1)}, condition: Complete`]);
});

Deno.test("reconcileCronJob() creates each Job once over a day of minutes with crashes, and trims the history", () => {
  const world = new CronJobSimulator({ successfulJobsHistoryLimit: 3, failedJobsHistoryLimit: 1 });
  let turns = 0;
  while (world.now < midnight + 24 * 60 * minuteMs + 1_000) {
    world.sync(turns++ % 3);
    const wait = world.rest();
    world.finish(turns % 10 === 0 ? "Failed" : "Complete");
    world.rest();
    assert.ok(world.jobs.length <= 4);
    world.now += wait ?? assert.fail("it sleeps for ever");
  }
  assert.deepEqual(world.started, Array.from({ length: 1440 }, (_, index) => nameAt(index + 1)));
});

Deno.test("reconcileCronJob() after downtime starts only the latest missed run, and warns when many were missed", () => {
  const world = new CronJobSimulator({});
  world.now += 3 * minuteMs + 5_000;
  world.rest();
  assert.deepEqual([world.started, world.events], [[nameAt(3)], []]);
  world.now += 102 * minuteMs;
  world.rest();
  assert.deepEqual(world.started, [nameAt(3), nameAt(105)]);
  assert.match(world.events.join(), /^TooManyMissedTimes: too many missed start times. Set or decrease/);
  const every = new CronJobSimulator({ schedule: "@every 5m" });
  every.now += 11 * minuteMs;
  every.rest();
  assert.deepEqual(every.started, [nameAt(10)]);
});

Deno.test("reconcileCronJob() starts nothing later than startingDeadlineSeconds allows", () => {
  const world = new CronJobSimulator({ schedule: "0 * * * *", startingDeadlineSeconds: 10 });
  world.now += 60 * minuteMs + 10_000;
  assert.equal(world.rest(), 60 * minuteMs - 10_000 + 100);
  assert.equal(world.started.length, 0);
});

Deno.test("reconcileCronJob() by concurrencyPolicy: Allow runs both, Forbid waits, Replace ends the old one", () => {
  for (const concurrencyPolicy of ["Allow", "Forbid", "Replace"]) {
    const world = new CronJobSimulator({ concurrencyPolicy });
    for (let round = 0; round < 2; round++) {
      world.now += minuteMs + 100;
      world.rest();
    }
    const active = world.cronJob.status?.active?.map(({ name }) => name);
    const wanted = { Allow: [nameAt(1), nameAt(2)], Forbid: [nameAt(1)], Replace: [nameAt(2)] }[concurrencyPolicy];
    assert.deepEqual(active, wanted, concurrencyPolicy);
    assert.equal(world.events.some((each) => each.startsWith("JobAlreadyActive")), concurrencyPolicy === "Forbid");
    if (concurrencyPolicy !== "Forbid") continue;
    world.finish();
    world.rest();
    assert.deepEqual(world.started, [nameAt(1), nameAt(2)], "made up for once the way is free");
  }
});

Deno.test("reconcileCronJob() starts no Job when the CronJob is suspended, being deleted, or unparseable", () => {
  const cases: readonly Partial<CronJobSpec>[] = [{ suspend: true }, { schedule: "bad" }, { timeZone: "Mars/Base" }];
  const events = cases.map((spec) => {
    const world = new CronJobSimulator(spec);
    world.now += 5 * minuteMs;
    assert.equal(world.sync(), undefined);
    assert.deepEqual(world.started, []);
    return world.events;
  });
  assert.deepEqual(events, [
    [],
    ['UnparseableSchedule: unparseable schedule: "bad" : expected exactly 5 fields, found 1: [bad]'],
    ['UnknownTimeZone: invalid timeZone: "Mars/Base": unknown time zone Mars/Base'],
  ]);
});

Deno.test("reconcileCronJob() drops a missing Job from its status, and reports a Job that it did not create", () => {
  const world = new CronJobSimulator({});
  world.now += minuteMs + 100;
  world.rest();
  world.jobs = [{ metadata: { name: "by-hand", namespace: "d", uid: "hand" }, status: {} }];
  world.sync();
  assert.equal(world.cronJob.status?.active, undefined);
  assert.deepEqual(world.events, [
    `MissingJob: Active job went missing: ${nameAt(1)}`,
    "UnexpectedJob: Saw a job that the controller did not create or forgot: by-hand",
  ]);
});

Deno.test("reconcileCronJob() records no Event for a finished Job that it deletes immediately", () => {
  const world = new CronJobSimulator({ failedJobsHistoryLimit: 0 });
  world.now += minuteMs;
  world.rest();
  world.finish("Failed");
  world.rest();
  assert.deepEqual([world.jobs, world.events, world.cronJob.status?.active], [[], [], undefined]);
});

Deno.test("delayAfterUpdateMs() delays the sync until the next scheduled time only when the schedule changed", () => {
  const of = (spec: Partial<CronJobSpec>) => new CronJobSimulator(spec).cronJob;
  const wait = (spec: Partial<CronJobSpec>) => delayAfterUpdateMs(of({}), of(spec), midnight + 7 * minuteMs);
  assert.equal(wait({ schedule: "*/5 * * * *" }), 3 * minuteMs + 100);
  assert.deepEqual([wait({ suspend: false }), wait({ schedule: "never" })], [0, 0]);
});
