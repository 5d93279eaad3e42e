import type { EndpointSlice, Service } from "../../../api/gen/types.ts";
import type { ServiceExport } from "../../../api/multicluster.ts";

/** One member's objects under the namespace and name of a Service. */
export interface Source {
  readonly cluster: string;
  /**
   * `live`: its objects are current. `silent`: it does not answer, so its endpoints are withdrawn. `starting`: this
   * process has not read it yet, so whatever was imported from it stays as it is.
   */
  readonly state: "live" | "silent" | "starting";
  /** The last that was seen, also of a silent member; null if it has never been read. */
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

export { importManager as manager, managedByLabel } from "../../core/names.ts";
export const sliceManagedByLabel = "endpointslice.kubernetes.io/managed-by";
export const serviceNameLabel = "kubernetes.io/service-name";
