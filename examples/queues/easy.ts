import type { QueuePolicy } from "../../mod.ts";

/**
 * EASY backfilling: jobs start in the order of their arrival. Room is held for the first job that does not fit, and a
 * later job may pass it only without using that room when it is due.
 * @see Lifka, "The ANL/IBM SP Scheduling System", JSSPP 1995
 */
export default {
  admit(queue) {
    for (const head of queue.waiting()) {
      if (queue.start(head)) continue;
      queue.hold(head);
      for (const job of queue.fitting()) queue.start(job);
      return;
    }
  },
} satisfies QueuePolicy;
