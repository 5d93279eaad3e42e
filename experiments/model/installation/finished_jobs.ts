/** Says what Jobs leave behind. A finished pod counts in a quota's `count/pods`, although not in its `pods`. */
import { parseSchedule } from "../../../api/cron.ts";
import type { CronJob, Job } from "../../../api/gen/types.ts";
import { getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import * as resources from "../../../api/resources.ts";
import { nameOf, namespaceOf, ofKind, ownerNameOf } from "../../objects/objects.ts";
import { ownerText } from "../../objects/owners.ts";
import type { ClusterContents, ClusterPod } from "../contents.ts";
import { isHook } from "../helm/hooks.ts";
import { asFinished } from "../placement/quotas.ts";
import type { WithObjects } from "../writes/application.ts";

/** This is the default of Helm's `--timeout`. */
const helmTimeoutSeconds = 300;
/** This is the API's default. */
const defaultHistoryLimit = 3;
/** A CronJob names its Jobs after the minute, and so starts at most one in each. */
const shortestIntervalMs = 60_000;
/** This many runs cover the minutes of an hour, the hours of a day, or the days of two months. */
const sampledRuns = 64;

/** Returns the new pods of those Jobs and bare pods as they are once they have finished, unless they then expire. */
export function podsLeftBy(tasks: readonly KubeObject[], { pods }: ClusterContents): ClusterPod[] {
  const names = new Set(tasks.filter((each) => ttlOf(each) === undefined).map(nameOf));
  return pods.filter((each) => isCreated(each) && names.has(ownerText(each.owner)))
    .map((each) => ({ ...each, pod: asFinished(each.pod) }));
}

/**
 * Returns the names of the Jobs and CronJobs for whose finished pods and Jobs a quota has no room. The answer itself has
 * only the pods that run at once. @param made the pods that were made for those objects, among others
 */
export function outgrowingQuotas(
  given: readonly KubeObject[],
  made: readonly ClusterPod[],
  { contents, quotas }: WithObjects,
): string[] {
  const madeBy = Map.groupBy(made.filter(isCreated), ({ owner }) => ownerText(owner));
  const finishedBy = Map.groupBy(contents.finished, ({ owner }) => ownerText(owner));
  const jobsBy = Map.groupBy(ofKind(contents.objects, "Job"), ownerNameOf);
  // The casts follow a check of the kind.
  const isRefused = (object: KubeObject) => {
    const name = nameOf(object);
    const own = madeBy.get(name) ?? [];
    const refusesPods = (count: number) =>
      own[0] !== undefined && !quotas.reserve(resources.pods, asFinished(own[0].pod), count);
    if (object.kind === "Job") {
      const ttl = ttlOf(object);
      const isUncounted = isHook(object) && ttl !== undefined && ttl >= helmTimeoutSeconds;
      return refusesPods(((object as Job).spec?.completions ?? own.length) - (isUncounted ? 0 : own.length));
    }
    const { jobTemplate } = (object as CronJob).spec ?? {};
    const keptJobs = keptJobsOf(object as CronJob);
    const allPods = (1 + keptJobs) * (jobTemplate?.spec?.completions ?? own.length);
    const job = { metadata: { namespace: namespaceOf(object), name: "kept" } };
    return refusesPods(allPods - own.length - (finishedBy.get(name)?.length ?? 0)) ||
      own.length > 0 && !quotas.reserve(resources.jobs, job, keptJobs - (jobsBy.get(name)?.length ?? 0));
  };
  return [...ofKind(given, "Job"), ...ofKind(given, "CronJob")].filter(isRefused).map(nameOf);
}

/**
 * Returns how many successful Jobs a CronJob still has when it starts another. Its history limit and the TTL each delete
 * them, whichever comes first. The TTL runs from a Job's end, and a Job is taken to end soon after its start.
 * @see kubernetes pkg/controller/ttlafterfinished and pkg/controller/cronjob
 */
function keptJobsOf({ spec }: CronJob): number {
  const { schedule = "", jobTemplate, successfulJobsHistoryLimit = defaultHistoryLimit } = spec ?? {};
  const ttlSeconds = jobTemplate?.spec?.ttlSecondsAfterFinished;
  if (ttlSeconds === undefined) return successfulJobsHistoryLimit;
  return Math.min(successfulJobsHistoryLimit, Math.floor(ttlSeconds * 1_000 / shortestIntervalMsOf(schedule)));
}

function shortestIntervalMsOf(schedule: string): number {
  const parsed = parseSchedule(schedule);
  if (!parsed.ok) return shortestIntervalMs;
  let shortest = Infinity;
  let run = parsed.schedule.next(Date.UTC(2030, 0));
  for (let i = 0; i < sampledRuns && run !== undefined; i++) {
    const next = parsed.schedule.next(run);
    shortest = Math.min(shortest, (next ?? Infinity) - run);
    run = next;
  }
  return Math.max(shortestIntervalMs, shortest);
}

function isCreated({ isNew, refusal }: ClusterPod): boolean {
  return isNew && refusal === undefined;
}

function ttlOf(task: KubeObject): number | undefined {
  const ttl = getPath(task, "spec", "ttlSecondsAfterFinished");
  return typeof ttl === "number" ? ttl : undefined;
}
