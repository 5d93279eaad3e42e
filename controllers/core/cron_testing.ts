import type { CronJob, CronJobSpec, Job } from "../../api/gen/types.ts";
import { clone } from "../../api/json_value.ts";
import { formatTime } from "../../api/time.ts";
import { invariant } from "../../base/assert.ts";
import { reconcileCronJob } from "./cron_job.ts";

export const midnight = Date.UTC(2026, 0, 1);

/** Simulates a CronJob and its Jobs. Time advances by the reconciler's requeue delays. */
export class CronJobSimulator {
  cronJob: CronJob;
  jobs: Job[] = [];
  now = midnight;
  readonly started: string[] = [];
  readonly events: string[] = [];
  #uids = 0;

  constructor(spec: Partial<CronJobSpec>) {
    const template = { spec: { containers: [] } };
    this.cronJob = {
      metadata: { name: "tick", namespace: "d", uid: "cron", creationTimestamp: formatTime(midnight) },
      spec: { schedule: "* * * * *", jobTemplate: { metadata: { labels: { a: "b" } }, spec: { template } }, ...spec },
    };
  }

  /** @param crashAfter the number of actions to apply before the controller crashes */
  sync(crashAfter = Infinity): number | undefined {
    const isTaken = (name: string) => this.jobs.some(({ metadata }) => metadata?.name === name);
    const { actions, requeueAfterMs } = reconcileCronJob({ cronJob: this.cronJob, jobs: this.jobs, isTaken }, this.now);
    for (const action of actions.slice(0, crashAfter)) {
      if (action.kind === "announce") this.events.push(`${action.event.reason}: ${action.event.message}`);
      else if (action.kind === "updateStatus") this.cronJob = clone(action.object) as CronJob;
      else if (action.kind === "delete") this.jobs = this.jobs.filter((job) => !action.objects.includes(job));
      else if (action.kind === "create") {
        const job = clone(action.object) as Job;
        invariant(!isTaken(job.metadata?.name ?? ""), "a Job made twice");
        job.metadata = { ...job.metadata, uid: `job-${++this.#uids}` };
        this.jobs = [...this.jobs, { ...job, status: { startTime: formatTime(this.now) } }];
        this.started.push(job.metadata.name ?? "");
      }
    }
    return requeueAfterMs;
  }

  rest(): number | undefined {
    this.sync();
    this.sync();
    return this.sync();
  }

  finish(type: "Complete" | "Failed" = "Complete"): void {
    const time = formatTime(this.now);
    this.jobs = this.jobs.map((job) =>
      (job.status?.conditions ?? []).length > 0 ? job : {
        ...job,
        status: {
          ...job.status,
          conditions: [{ type, status: "True", lastTransitionTime: time }],
          ...(type === "Complete" ? { completionTime: time } : {}),
        },
      }
    );
  }
}
