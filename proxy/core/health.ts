import type { EndpointSlice, Service } from "../../api/gen/types.ts";
import { isPort } from "./addresses.ts";

/** The response that a load balancer gets at a Service's `healthCheckNodePort`. */
export interface HealthCheck {
  readonly port: number;
  readonly service: { readonly namespace: string; readonly name: string };
  /** Counts only ready endpoints, so that a load balancer drains a node while its pods are terminating. */
  readonly localEndpoints: number;
}

export function healthCheckOf(
  { metadata, spec }: Readonly<Service>,
  slices: readonly Readonly<EndpointSlice>[],
  node: string,
): HealthCheck | null {
  const port = spec?.healthCheckNodePort;
  if (!isPort(port)) return null;
  const ready = slices.flatMap((slice) => slice.addressType === "IPv4" ? slice.endpoints ?? [] : [])
    .filter(({ nodeName, conditions }) => nodeName === node && conditions?.ready !== false);
  return {
    port,
    service: { namespace: metadata?.namespace ?? "", name: metadata?.name ?? "" },
    localEndpoints: new Set(ready.map(({ addresses }) => addresses?.[0])).size,
  };
}
