/** This module computes the start of a CronJob that is due, and when to check again. */
import type { CronJob } from "../../api/gen/types.ts";
import type { Schedule } from "../../api/cron.ts";
import { isFromTheFuture, parseTime } from "../../api/time.ts";

/** Missing more starts than this triggers a warning. */
const tooManyMissed = 100;
/** Requeue slightly late, so that a lagging clock does not sync before the start is due. */
const lookDelayMs = 100;
/** After the clock was set back, a CronJob catches up on starts missed within this window. */
const lookBackMs = 60_000;

export interface DueRun {
  /** The latest due start time that has not run, in ms since the epoch. */
  readonly at?: number;
  readonly isTooMany: boolean;
}

/** Returns the start that is due: the latest, if several were missed. @param now ms since the epoch */
export function latestDueRun(cronJob: Readonly<CronJob>, schedule: Schedule, now: number): DueRun {
  const earliest = earliestOf(cronJob, now);
  const deadline = cronJob.spec.startingDeadlineSeconds;
  return latestBetween(schedule, deadline === undefined ? earliest : Math.max(earliest, now - deadline * 1000), now);
}

/** Milliseconds until the next start; undefined when there will be none. */
export function msUntilNextRun(cronJob: Readonly<CronJob>, schedule: Schedule, now: number): number | undefined {
  const next = schedule.next(latestBetween(schedule, earliestOf(cronJob, now), now).at ?? earliestOf(cronJob, now));
  const after = next !== undefined && next <= now ? schedule.next(now) : next;
  return after === undefined ? undefined : after + lookDelayMs - now;
}

function earliestOf({ status, metadata }: Readonly<CronJob>, now: number): number {
  const earliest = parseTime(status?.lastScheduleTime ?? "") ?? parseTime(metadata?.creationTimestamp ?? "") ?? 0;
  return isFromTheFuture(earliest, now) ? now - lookBackMs : earliest;
}

/** Finds the latest start in the range. It estimates a point near `now`, to avoid iterating over years of starts. */
function latestBetween(schedule: Schedule, earliest: number, now: number): DueRun {
  const first = schedule.next(earliest);
  if (first === undefined || first > now) return { isTooMany: false };
  const second = schedule.next(first);
  if (second === undefined || second > now) return { at: first, isTooMany: false };
  const interval = Math.max(1_000, second - first);
  const missed = Math.floor((now - first) / interval) + 1;
  let latest = first;
  for (let back = 1; back < 2 * missed; back *= 2) {
    const found = schedule.next(first + Math.max(0, missed - 1 - back) * interval);
    if (found === undefined || found > now) continue;
    latest = found;
    break;
  }
  for (let at: number | undefined = latest; at !== undefined && at <= now; at = schedule.next(at)) latest = at;
  return { at: latest, isTooMany: missed > tooManyMissed };
}
