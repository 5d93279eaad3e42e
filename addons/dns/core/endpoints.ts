import type { EndpointSlice } from "../../../api/gen/types.ts";
import { sourceClusterLabel } from "../../../api/multicluster.ts";
import { addressKey } from "./addresses.ts";

export interface Endpoint {
  /** The DNS label that precedes the Service's name. */
  readonly name: string;
  /** The cluster that it was imported from, or "". */
  readonly cluster: string;
  readonly address: string;
  /** The canonical form of the address. */
  readonly key: string;
  readonly ports: readonly { readonly name?: string; readonly port?: number; readonly protocol?: string }[];
}

const maxLabel = 63;

/**
 * Returns the ready endpoints. With `publishNotReadyAddresses`, the controller marks all endpoints as ready.
 * @param byPodName name endpoints that have no hostname after their pod instead of their address
 */
export function endpointsOf(slices: readonly Readonly<EndpointSlice>[], byPodName: boolean): Endpoint[] {
  return slices.flatMap(({ metadata, endpoints = [], ports }) =>
    (endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false).flatMap((endpoint) =>
      (endpoint.addresses ?? []).map((address) => {
        const pod = byPodName && endpoint.targetRef?.kind === "Pod" ? endpoint.targetRef.name ?? "" : "";
        const name = endpoint.hostname || (pod.length <= maxLabel && pod) || address.replace(/[.:]/g, "-");
        const cluster = metadata?.labels?.[sourceClusterLabel]?.toLowerCase() ?? "";
        return { name: name.toLowerCase(), cluster, address, key: addressKey(address), ports: ports ?? [] };
      })
    )
  );
}
