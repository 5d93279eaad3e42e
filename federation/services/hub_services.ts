import type { EndpointSlice, Service } from "../../api/gen/types.ts";
import { serviceExports, serviceImports } from "../../api/multicluster.ts";
import { endpointSlices, services } from "../../api/resources.ts";
import { keyOf, keysByLabel, type RestClient, splitKey } from "../../client/mod.ts";
import type { Log } from "../../platform/mod.ts";
import { type LifecycleScope, onChange } from "../context.ts";
import { planLoadBalancer } from "./core/load_balancer.ts";
import { manager, serviceNameLabel, type ServiceSource, sliceManagedByLabel } from "./core/types.ts";
import { performWrites, startQueue } from "./writer.ts";

export interface HubServices {
  /** Queues a Service for reconciliation, if the hub has a LoadBalancer Service with that key. */
  enqueue(key: string): void;
  enqueueAll(): void;
}

/** Writes the EndpointSlices of the hub's load balancers. */
export function startHubServices(
  rest: RestClient,
  sources: (key: string) => ServiceSource[],
  scope: LifecycleScope,
  log: Log,
): HubServices {
  const serviceKeys = (slice: Readonly<EndpointSlice>) => keysByLabel(slice, serviceNameLabel);
  const all = scope.inform<Service>(rest, services);
  const copies = scope.inform<EndpointSlice>(rest, endpointSlices, {
    labelSelector: `${sliceManagedByLabel}=${manager}`,
    indexers: { service: serviceKeys },
  });
  const target = { rest, resources: { exports: serviceExports, imports: serviceImports } };
  let isSynced = false;

  async function reconcile(key: string): Promise<void> {
    const { namespace = "", name } = splitKey(key);
    const own = { namespace, name, service: all.get(key), slices: copies.byIndex("service", key) };
    await performWrites(planLoadBalancer(own, sources(key)), target, () => !scope.signal.aborted);
  }

  function enqueueService(service: Readonly<Service> | undefined): void {
    if (isSynced && service?.spec?.type === "LoadBalancer") queue.add(keyOf(service));
  }

  const queue = startQueue("hub", reconcile, scope, log);
  void Promise.all([all.synced, copies.synced]).then(() => {
    isSynced = true;
    onChange(all, enqueueService);
    onChange(copies, (slice) => serviceKeys(slice).forEach((key) => queue.add(key)));
  });
  return { enqueue: (key) => enqueueService(all.get(key)), enqueueAll: () => all.list().forEach(enqueueService) };
}
