import type { Pod, Service } from "../api/gen/types.ts";
import { keyOf } from "../client/mod.ts";
import { index, type Informers, labelKeysOf } from "./informers.ts";
import * as limits from "./limits.ts";
import type { Enqueue } from "./runner.ts";

function selects(service: Readonly<Service>, pod: Readonly<Pod>): boolean {
  const { selector } = service.spec ?? {};
  for (const key in selector) if (pod.metadata?.labels?.[key] !== selector[key]) return false;
  return true;
}

export function podsOfService({ pods }: Informers, service: Readonly<Service>): Readonly<Pod>[] {
  const [fewest = []] = labelKeysOf(service.metadata?.namespace, service.spec?.selector)
    .map((key) => pods.byIndex(index.label, key)).sort((a, b) => a.length - b.length);
  return fewest.filter((pod) => selects(service, pod));
}

/** Enqueues the Services that select, or selected, a changed pod. Returns the function that does so for one pod. */
export function watchServicePods({ pods, services }: Informers, enqueue: Enqueue): (pod: Readonly<Pod>) => void {
  function enqueueFor(pod: Readonly<Pod>): void {
    for (const key of labelKeysOf(pod.metadata?.namespace, pod.metadata?.labels)) {
      for (const service of services.byIndex(index.label, key)) {
        if (selects(service, pod)) enqueue(keyOf(service), limits.batchDelayMs);
      }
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
