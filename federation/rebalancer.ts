/** Handles WorkloadRebalancers, each of which triggers one fresh placement of the workloads that it lists. */
import { equalJson } from "../api/json_value.ts";
import { formatTime, parseTime } from "../api/time.ts";
import { omitUndefined } from "../base/objects.ts";
import { onChange } from "./context.ts";
import { templateKey } from "./core/names.ts";
import type { Hub } from "./hub.ts";
import { maxWaitMs } from "./limits.ts";
import { workloadRebalancers } from "./resources.ts";
import type { TemplateReference, WorkloadRebalancer } from "./types.ts";

export function startRebalancer({ scope, client, bindings, deps: { clock } }: Hub): void {
  const informer = scope.inform<WorkloadRebalancer>(client, workloadRebalancers);

  async function trigger(workload: TemplateReference) {
    const [binding] = bindings.byIndex("template", templateKey(workload));
    if (binding === undefined) return { workload, result: "Failed", reason: "ReferencedBindingNotFound" } as const;
    const { namespace, name = "" } = binding.metadata ?? {};
    const spec = { rescheduleTriggeredAt: formatTime(clock.now()) };
    await client.patch(bindings.info(namespace), omitUndefined({ namespace, name }), "merge", { spec });
    return { workload, result: "Successful" } as const;
  }

  const queue = scope.queue(1, async (name) => {
    const rebalancer = informer.get(name);
    if (rebalancer === undefined) return;
    const { metadata: { generation = 0, uid = "", resourceVersion = "" } = {}, spec, status } = rebalancer;
    if (status?.observedGeneration !== generation) {
      const done = status?.observedWorkloads?.filter(({ result }) => result === "Successful") ?? [];
      const pending = spec.workloads.filter((workload) => !done.some((each) => equalJson(each.workload, workload)));
      const observedWorkloads = [...done, ...await Promise.all(pending.map(trigger))];
      const finished = { observedGeneration: generation, observedWorkloads, finishTime: formatTime(clock.now()) };
      return void await client.update(workloadRebalancers, { ...rebalancer, status: finished }, "status");
    }
    if (spec.ttlSecondsAfterFinished === undefined) return;
    const remainingMs = (parseTime(status.finishTime ?? "") ?? 0) + spec.ttlSecondsAfterFinished * 1000 - clock.now();
    if (remainingMs > 0) return queue.addAfter(name, Math.min(remainingMs, maxWaitMs));
    await client.delete(workloadRebalancers, name, undefined, { preconditions: { uid, resourceVersion } });
  });
  onChange(informer, ({ metadata }) => queue.add(metadata?.name ?? ""));
}
