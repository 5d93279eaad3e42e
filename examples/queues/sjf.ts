import type { QueuePolicy } from "../../mod.ts";

/** Shortest job first: jobs start in the order of their estimates, and one that does not fit blocks the others. */
export default {
  jobOrder: (job) => job.estimateMs,
} satisfies QueuePolicy;
