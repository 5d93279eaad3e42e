import type { EndpointSlice, Service } from "../../../api/gen/types.ts";
import type { ServiceExport } from "../../../api/multicluster.ts";

/** One member's objects under the namespace and name of a Service. */
export interface ServiceSource {
  readonly cluster: string;
  /**
   * `live`: its objects are current. `silent`: it is unresponsive, so its endpoints are marked not ready. `starting`:
   * this process has not read it yet, so its existing imports are left unchanged.
   */
  readonly state: "live" | "silent" | "starting";
  /** The last known objects, kept while the member is unresponsive; null if it has never been read. */
  readonly objects: SourceObjects | null;
}

export interface SourceObjects {
  readonly service: Readonly<Service> | undefined;
  readonly serviceExport: Readonly<ServiceExport> | undefined;
  readonly slices: readonly Readonly<EndpointSlice>[];
}

export interface ServiceName {
  readonly namespace: string;
  readonly name: string;
}

export { importManagedByValue as manager, managedByLabel } from "../../core/names.ts";
export const sliceManagedByLabel = "endpointslice.kubernetes.io/managed-by";
export const serviceNameLabel = "kubernetes.io/service-name";
