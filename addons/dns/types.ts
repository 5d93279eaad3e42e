import type { EndpointSlice, Service } from "../../api/gen/types.ts";

/** The cluster's objects that have DNS names. Keys are `namespace/name`, addresses are in any notation. */
export interface ClusterView {
  hasNamespace(name: string): boolean;
  service(key: string): Readonly<Service> | undefined;
  slices(serviceKey: string): readonly Readonly<EndpointSlice>[];
  /** The derived Service of a ServiceImport, which has all that DNS needs of it. */
  importedService(key: string): Readonly<Service> | undefined;
  importedSlices(key: string): readonly Readonly<EndpointSlice>[];
  readonly hasImports: boolean;
  /** Returns the Services that have this ClusterIP. */
  servicesAt(address: string): readonly Readonly<Service>[];
  slicesAt(address: string): readonly Readonly<EndpointSlice>[];
  hasPod(namespace: string, address: string): boolean;
  /** Seconds; grows with every change. */
  readonly serial: number;
}
