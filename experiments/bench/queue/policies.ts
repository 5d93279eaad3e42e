/** The queue policies of `bench`. The built-in ones are the files that users get as examples. */
import { must } from "../../../base/assert.ts";
import drf from "../../../examples/queues/drf.ts";
import easy from "../../../examples/queues/easy.ts";
import fcfs from "../../../examples/queues/fcfs.ts";
import sjf from "../../../examples/queues/sjf.ts";
import { requireSync, throwBadResult } from "../../../scheduler/extension/adapter.ts";
import type { LoadedPlugin } from "../../../scheduler/extension/loaded_plugin.ts";
import type { QueuedJob, QueuePolicy } from "../../../scheduler/extension/queue_policy.ts";
import * as limits from "../limits.ts";
import type { QueueName } from "../policy_names.ts";

const builtIn: Readonly<Record<QueueName, QueuePolicy>> = { fcfs, sjf, easy, drf };

export function builtInQueuePolicy(name: QueueName): Required<QueuePolicy> {
  return { jobOrder: () => 0, admit: fcfs.admit, ...builtIn[name] };
}

export function isQueuePolicy(plugin: LoadedPlugin): boolean {
  return plugin.has("admit") || plugin.has("jobOrder");
}

/** Calls a user's policy under the watchdog of plug-ins. Once it has failed, it starts no job. */
export function queuePolicyOf(plugin: LoadedPlugin): Required<QueuePolicy> {
  const podOf = (job: QueuedJob | undefined) => must(job?.pods[0], "a policy is called only for a job with a pod");
  const checkedOrder = (answer: unknown) =>
    typeof answer === "number" && !Number.isNaN(answer) ? answer : throwBadResult(answer, "a number");
  return {
    jobOrder: (job) => plugin.ask("jobOrder", podOf(job), (it) => checkedOrder(it.jobOrder?.(job))) ?? 0,
    admit: !plugin.has("admit") ? fcfs.admit : (queue) => {
      const [first] = queue.waiting();
      plugin.ask("admit", podOf(first), (it) => requireSync(it.admit?.(queue)), { limitMs: limits.admitCallMs });
    },
  };
}
