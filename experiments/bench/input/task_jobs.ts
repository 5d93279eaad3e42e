/** Reads the manifest of a Volcano Job, which has a pod template for each of its tasks. */
import { asRecord, getPath, items } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { ValueError } from "../../../base/values/mod.ts";

interface TemplateGang {
  readonly name: string;
  readonly minPods: number;
}

/**
 * Returns a workload for each task, or any other object as it is. A Job in a dump stays too, because its pods are there.
 * @throws ValueError
 */
export function tasksOf(job: KubeObject, index: number): { object: KubeObject; gang?: TemplateGang }[] {
  const { tasks: given, minAvailable, priorityClassName } = asRecord(getPath(job, "spec"));
  const tasks = items(given).map(asRecord);
  if (!job.apiVersion?.startsWith("batch.volcano.sh/") || job.metadata?.uid || tasks.length === 0) {
    return [{ object: job }];
  }
  // The default is that of Volcano's admission webhook.
  const minPods = Number(
    minAvailable || tasks.reduce((sum, task) => sum + Number(task.minAvailable ?? task.replicas ?? 0), 0),
  );
  if (!Number.isInteger(minPods) || minPods < 0) {
    throw new ValueError(`Job ${job.metadata?.name} has an invalid minAvailable or number of replicas`);
  }
  return tasks.map(({ replicas = 0, template }) => {
    const spec = {
      ...priorityClassName !== undefined && { priorityClassName },
      ...asRecord(getPath(template, "spec")),
    };
    const object = { ...job, spec: { replicas, template: { ...asRecord(template), spec } } };
    return { object, ...minPods > 1 && { gang: { name: `job-${index + 1}`, minPods } } };
  });
}
