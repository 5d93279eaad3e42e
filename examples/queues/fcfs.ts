import type { QueuePolicy } from "../../mod.ts";

/** First come, first served: jobs start in the order of their arrival, and one that does not fit blocks the others. */
export default {
  admit(queue) {
    for (const job of queue.waiting()) {
      if (!queue.start(job)) return;
    }
  },
} satisfies QueuePolicy;
