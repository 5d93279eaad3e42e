import type { EndpointSlice, Service } from "../../api/gen/types.ts";
import { isPort } from "./addresses.ts";

/** The response that a load balancer gets at a Service's `healthCheckNodePort`. */
export interface HealthCheck {
  readonly port: number;
  readonly service: { readonly namespace: string; readonly name: string };
  /** Ready ones alone: a balancer is to leave a node whose pods terminate while they still serve. */
  readonly localEndpoints: number;
}

/** Null: the Service has no such port. */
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
