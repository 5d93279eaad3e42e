import type { Job } from "../api/gen/types.ts";
import { controllerOf } from "../api/pods.ts";
import { cronJobs as info } from "../api/resources.ts";
import { keyOf } from "../client/mod.ts";
import type { Clock } from "../platform/mod.ts";
import { delayAfterUpdateMs, reconcileCronJob } from "./core/cron_job.ts";
import { index, type Informers } from "./informers.ts";
import { onLatestState } from "./owned.ts";
import type { Controller } from "./runner.ts";

export function cronJobController({ cronJobs, jobs }: Informers, clock: Clock): Controller {
  return {
    name: info.singular,
    objects: cronJobs,
    keys: () => cronJobs.list().map(keyOf),
    subscribe(enqueue) {
      function enqueueFor(job: Readonly<Job>): void {
        const owner = controllerOf(job.metadata);
        if (owner?.kind === info.kind) enqueue(`${job.metadata?.namespace ?? ""}/${owner.name}`);
      }
      cronJobs.subscribe({
        added: (cronJob) => enqueue(keyOf(cronJob)),
        updated: (old, cronJob) => enqueue(keyOf(cronJob), delayAfterUpdateMs(old, cronJob, clock.now())),
      });
      onLatestState(jobs, enqueueFor, (job) => {
        enqueueFor(job);
        // An orphaned Job may still be listed as active.
        for (const cronJob of cronJobs.byIndex(index.namespace, job.metadata?.namespace ?? "")) {
          if (cronJob.status?.active?.some(({ name }) => name === job.metadata?.name)) enqueue(keyOf(cronJob));
        }
      });
    },
    async sync(key, context) {
      const cronJob = cronJobs.get(key);
      if (cronJob === undefined) return;
      const { uid = "", namespace = "" } = cronJob.metadata ?? {};
      await context.execute(reconcileCronJob({
        cronJob,
        jobs: jobs.byIndex(index.controller, uid),
        isTaken: (name) => jobs.get(`${namespace}/${name}`) !== undefined,
      }, context.now));
    },
  };
}
