import type { EndpointSlice, Service } from "../../api/gen/types.ts";

/** The cluster's objects that have DNS names. Keys are `namespace/name`, addresses are in any notation. */
export interface ClusterView {
  hasNamespace(name: string): boolean;
  service(key: string): Readonly<Service> | undefined;
  slices(serviceKey: string): readonly Readonly<EndpointSlice>[];
  /** Returns the Service derived from a ServiceImport, which has all the fields that DNS needs. */
  importedService(key: string): Readonly<Service> | undefined;
  importedSlices(key: string): readonly Readonly<EndpointSlice>[];
  readonly hasImports: boolean;
  servicesAt(address: string): readonly Readonly<Service>[];
  slicesAt(address: string): readonly Readonly<EndpointSlice>[];
  hasPod(namespace: string, address: string): boolean;
  /** The SOA serial: the Unix time of the last change, in seconds. */
  readonly serial: number;
}
