import type { EndpointSlice, Service } from "../../../api/gen/types.ts";
import { copySlices, planSliceWrites, retainedSlices } from "./slices.ts";
import type { ServiceName, ServiceSource } from "./types.ts";
import type { PlannedWrite } from "./writes.ts";

export interface HubService extends ServiceName {
  readonly service: Readonly<Service> | undefined;
  readonly slices: readonly Readonly<EndpointSlice>[];
}

/** Plans EndpointSlices for a LoadBalancer Service on the hub, from the TCP endpoints of its namesakes in members. */
export function planLoadBalancer(
  { namespace, name, service, slices }: HubService,
  sources: readonly ServiceSource[],
): PlannedWrite[] {
  if (service?.spec?.type !== "LoadBalancer") return planSliceWrites(namespace, slices, []);
  const ports = (service.spec.ports ?? []).filter(({ protocol = "TCP" }) => protocol === "TCP");
  const target = { serviceName: name, ports, cluster: null, isOnLoopback: true };
  const copies = sources.filter(({ state }) => state === "live").flatMap((source) => copySlices(source, target));
  return planSliceWrites(namespace, slices, [...copies, ...retainedSlices(slices, sources)]);
}
