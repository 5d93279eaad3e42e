import { keyOf } from "../client/mod.ts";
import { reconcileEndpoints } from "./core/endpoints.ts";
import { nextTriggerTimeState, type TriggerTimeState } from "./core/trigger_time.ts";
import type { Informers } from "./informers.ts";
import { onLatestState } from "./owned.ts";
import type { Controller } from "./runner.ts";
import { podsOfService, watchServicePods } from "./service_pods.ts";

export function endpointsController(informers: Informers): Controller {
  const { endpoints, services } = informers;
  /** The UIDs of the Endpoints that existed when their Service was deleted. */
  const left = new Map<string, string | undefined>();
  const triggers = new Map<string, TriggerTimeState>();

  return {
    name: "endpoints",
    queueName: "endpoint",
    // The keys include the Endpoints of Services that were deleted while there was no leader.
    objects: services,
    keys: () => new Set([...services.list().map(keyOf), ...endpoints.list().map(keyOf)]),
    subscribe(enqueue) {
      onLatestState(services, (service) => enqueue(keyOf(service)), (service) => {
        left.set(keyOf(service), endpoints.get(keyOf(service))?.metadata?.uid);
        enqueue(keyOf(service));
      });
      watchServicePods(informers, enqueue);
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
      const found = podsOfService(informers, service);
      const next = nextTriggerTimeState(triggers.get(key), service, found);
      await context.execute(reconcileEndpoints({ service, pods: found, current, triggerTime: next.time }));
      triggers.set(key, next);
    },
  };
}
