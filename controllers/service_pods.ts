import type { Pod, Service } from "../api/gen/types.ts";
import { matchesSelector, selectorFromLabels } from "../api/labels.ts";
import { keyOf } from "../client/mod.ts";
import { index, type Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import type { Enqueue } from "./runner.ts";

function selects(service: Readonly<Service>, pod: Readonly<Pod>): boolean {
  const selector = service.spec?.selector ?? {};
  return Object.keys(selector).length > 0 && matchesSelector(selectorFromLabels(selector), pod.metadata?.labels);
}

export function podsOfService({ pods }: Informers, service: Readonly<Service>): Readonly<Pod>[] {
  return pods.byIndex(index.namespace, service.metadata?.namespace ?? "").filter((pod) => selects(service, pod));
}

/** Enqueues the Services that select, or selected, a changed pod. Returns the function that does so for one pod. */
export function watchServicePods({ pods, services }: Informers, enqueue: Enqueue): (pod: Readonly<Pod>) => void {
  function enqueueFor(pod: Readonly<Pod>): void {
    for (const service of services.byIndex(index.namespace, pod.metadata?.namespace ?? "")) {
      if (selects(service, pod)) enqueue(keyOf(service), limits.batchDelayMs);
    }
  }
  pods.subscribe({
    added: enqueueFor,
    updated(old, pod) {
      if (old.metadata?.labels !== pod.metadata?.labels) enqueueFor(old);
      enqueueFor(pod);
    },
    deleted: enqueueFor,
  });
  return enqueueFor;
}
