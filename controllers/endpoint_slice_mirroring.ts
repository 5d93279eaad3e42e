import type { KubeObject } from "../api/meta.ts";
import { keyOf } from "../client/mod.ts";
import { managedByLabel, serviceNameLabel } from "./core/endpoint_slice.ts";
import { mirroringControllerName, reconcileMirroring } from "./core/endpoint_slice_mirroring.ts";
import { index, type Informers } from "./informers.ts";
import { onLatestState } from "./owned.ts";
import type { Controller } from "./runner.ts";

/** Mirrors user-managed Endpoints to EndpointSlices. A key identifies both the Endpoints and their Service. */
export function endpointSliceMirroringController(informers: Informers): Controller {
  const { endpoints, endpointSlices, services } = informers;
  return {
    name: "endpointslicemirroring",
    queueName: "endpoint_slice_mirroring",
    objects: endpoints,
    keys: () => endpoints.list().map(keyOf),
    subscribe(enqueue) {
      const enqueueObject = (object: Readonly<KubeObject>) => enqueue(keyOf(object));
      onLatestState(endpoints, enqueueObject, enqueueObject);
      // A Service's selector determines whether its Endpoints are mirrored.
      onLatestState(services, enqueueObject, enqueueObject);
      const enqueueForSlice = ({ metadata }: Readonly<KubeObject>) => {
        const name = metadata?.labels?.[serviceNameLabel];
        if (name === undefined || metadata?.labels?.[managedByLabel] !== mirroringControllerName) return;
        enqueue(`${metadata.namespace ?? ""}/${name}`);
      };
      endpointSlices.subscribe({ updated: (_, object) => enqueueForSlice(object), deleted: enqueueForSlice });
    },
    async sync(key, context) {
      const slices = endpointSlices.byIndex(index.service, key)
        .filter(({ metadata }) => metadata?.labels?.[managedByLabel] === mirroringControllerName);
      const service = services.get(key);
      await context.execute(reconcileMirroring({ endpoints: endpoints.get(key), service, slices }));
    },
  };
}
