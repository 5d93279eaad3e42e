import { expireJob } from "./core/ttl_after_finished.ts";
import type { Informers } from "./informers.ts";
import { controllerFor } from "./object_controller.ts";
import type { Controller } from "./runner.ts";

export function ttlAfterFinishedController({ jobs }: Informers): Controller {
  return controllerFor(jobs, {
    name: "ttl-after-finished",
    reconcile: (job, context) => context.execute(expireJob(job, context.now, context.rebase)),
  });
}
