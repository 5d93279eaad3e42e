import type { Node, Pod, Service } from "../api/gen/types.ts";
import { keyOf } from "../client/mod.ts";
import { trafficWeight, wantsTopologyHints, zoneLabel } from "./core/endpoint_hints.ts";
import {
  managedByLabel,
  reconcileEndpointSlices,
  serviceNameLabel,
  sliceControllerName,
} from "./core/endpoint_slice.ts";
import { nextTriggerTimeState, type TriggerTimeState } from "./core/trigger_time.ts";
import { index, type Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import { onLatestState } from "./owned.ts";
import type { Controller } from "./runner.ts";
import { podsOfService, watchServicePods } from "./service_pods.ts";

export function endpointSliceController(informers: Informers): Controller {
  const { endpointSlices, nodes, pods, services } = informers;
  const triggers = new Map<string, TriggerTimeState>();
  /** As upstream, the pods of a deleted Node are left out without waiting for the pod garbage collector. */
  const hasLostNode = ({ spec }: Readonly<Pod>) =>
    Boolean(spec?.nodeName) && nodes.get(spec?.nodeName ?? "") === undefined;

  return {
    name: "endpointslice",
    queueName: "endpoint_slice",
    objects: services,
    keys: () => services.list().map(keyOf),
    subscribe(enqueue) {
      const enqueueOwn = (service: Readonly<Service>) => enqueue(keyOf(service));
      onLatestState(services, enqueueOwn, enqueueOwn);
      const enqueueFor = watchServicePods(informers, enqueue);
      function nodeChanged(old: Readonly<Node>, node: Readonly<Node>): void {
        const zoneChanged = old.metadata?.labels?.[zoneLabel] !== node.metadata?.labels?.[zoneLabel];
        const name = (node.metadata ?? old.metadata)?.name ?? "";
        if (zoneChanged || old.metadata?.uid !== node.metadata?.uid) pods.byIndex(index.node, name).forEach(enqueueFor);
        if (!zoneChanged && trafficWeight(old) === trafficWeight(node)) return;
        for (const service of services.list().filter(wantsTopologyHints)) enqueue(keyOf(service), limits.batchDelayMs);
      }
      nodes.subscribe({
        added: (node) => nodeChanged({}, node),
        updated: nodeChanged,
        deleted: (node) => nodeChanged(node, {}),
      });
      const enqueueService = (slice: { metadata?: { namespace?: string; labels?: Record<string, string> } }) => {
        const name = slice.metadata?.labels?.[serviceNameLabel];
        if (name !== undefined) enqueue(`${slice.metadata?.namespace ?? ""}/${name}`);
      };
      onLatestState(endpointSlices, enqueueService, enqueueService);
    },
    async sync(key, context) {
      const service = services.get(key);
      if (service === undefined) return void triggers.delete(key);
      const zones = new Map<string, string>();
      const selected = podsOfService(informers, service);
      for (const { spec } of selected) {
        const name = spec?.nodeName ?? "";
        const zone = nodes.get(name)?.metadata?.labels?.[zoneLabel];
        if (zone !== undefined) zones.set(name, zone);
      }
      const next = nextTriggerTimeState(triggers.get(key), service, selected);
      await context.execute(reconcileEndpointSlices({
        service,
        pods: service.spec?.publishNotReadyAddresses === true ? selected : selected.filter((pod) => !hasLostNode(pod)),
        nodes: wantsTopologyHints(service) ? nodes.list() : [],
        slices: endpointSlices.byIndex(index.service, key)
          .filter((slice) => slice.metadata?.labels?.[managedByLabel] === sliceControllerName),
        zones,
        triggerTime: next.time,
      }));
      triggers.set(key, next);
    },
  };
}
