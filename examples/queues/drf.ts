import type { JobQueue, QueuedJob, QueuePolicy } from "../../mod.ts";

/** Returns the largest share that a user's running jobs have of any one resource. */
function dominantShare(queue: JobQueue, user: string): number {
  const allocated = queue.allocatedTo(user);
  let largest = 0;
  for (const name in allocated) {
    const total = queue.capacity[name];
    if (total) largest = Math.max(largest, (allocated[name] ?? 0) / total);
  }
  return largest;
}

/** Returns the first job of the user with the least dominant share. Among equal shares, the oldest job wins. */
function nextJob(queue: JobQueue): QueuedJob | undefined {
  let next: QueuedJob | undefined;
  let least = Infinity;
  for (const user of queue.waitingUsers()) {
    const share = dominantShare(queue, user);
    if (share > least) continue;
    const [job] = queue.waiting(user);
    if (job === undefined || share === least && next !== undefined && next.arrivedMs <= job.arrivedMs) continue;
    next = job;
    least = share;
  }
  return next;
}

/**
 * Dominant resource fairness: the user with the least dominant share starts a job, until that job does not fit.
 * @see Ghodsi et al., "Dominant Resource Fairness", NSDI 2011, algorithm 1
 */
export default {
  admit(queue) {
    let job = nextJob(queue);
    while (job !== undefined && queue.start(job)) job = nextJob(queue);
  },
} satisfies QueuePolicy;
