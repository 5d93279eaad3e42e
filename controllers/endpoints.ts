import type { Pod, Service } from "../api/gen/types.ts";
import { matchesSelector, selectorFromLabels } from "../api/labels.ts";
import { keyOf } from "../client/mod.ts";
import { reconcileEndpoints } from "./core/endpoints.ts";
import { nextTriggers, type Triggers } from "./core/trigger_time.ts";
import { index, type Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import type { Controller } from "./runner.ts";

/** Keeps the Endpoints object of each Service that has a selector. */
export function endpointsController(informers: Informers): Controller {
  const { endpoints, pods, services } = informers;
  /** Uids of the Endpoints that were there when their Service was deleted. */
  const left = new Map<string, string | undefined>();
  const triggers = new Map<string, Triggers>();

  function selects(service: Readonly<Service>, pod: Readonly<Pod>): boolean {
    const selector = service.spec?.selector ?? {};
    return Object.keys(selector).length > 0 && matchesSelector(selectorFromLabels(selector), pod.metadata?.labels);
  }

  return {
    name: "endpoints",
    queueName: "endpoint",
    // Those of Services that went while nobody led, too.
    objects: services,
    keys: () => new Set([...services.list().map(keyOf), ...endpoints.list().map(keyOf)]),
    subscribe(enqueue) {
      function enqueueFor(pod: Readonly<Pod>): void {
        for (const service of services.byIndex(index.namespace, pod.metadata?.namespace ?? "")) {
          if (selects(service, pod)) enqueue(keyOf(service), limits.gatherMs);
        }
      }
      services.subscribe({
        added: (object) => enqueue(keyOf(object)),
        updated: (_, object) => enqueue(keyOf(object)),
        deleted(object) {
          left.set(keyOf(object), endpoints.get(keyOf(object))?.metadata?.uid);
          enqueue(keyOf(object));
        },
      });
      pods.subscribe({
        added: enqueueFor,
        updated(old, pod) {
          if (old.metadata?.labels !== pod.metadata?.labels) enqueueFor(old);
          enqueueFor(pod);
        },
        deleted: enqueueFor,
      });
      endpoints.subscribe({
        updated: (_, object) => enqueue(keyOf(object)),
        deleted: (object) => enqueue(keyOf(object)),
      });
    },
    async sync(key, context) {
      const service = services.get(key);
      const current = endpoints.get(key);
      if (service === undefined) {
        triggers.delete(key);
        const isLeft = left.has(key) && left.get(key) === current?.metadata?.uid;
        await context.execute(reconcileEndpoints({ service, pods: [], current, isLeft }));
        return void left.delete(key);
      }
      left.delete(key);
      const found = pods.byIndex(index.namespace, service.metadata?.namespace ?? "")
        .filter((pod) => selects(service, pod));
      const next = nextTriggers(triggers.get(key), service, found);
      await context.execute(reconcileEndpoints({ service, pods: found, current, triggerTime: next.time }));
      triggers.set(key, next);
    },
  };
}
