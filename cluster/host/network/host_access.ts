/** Continues a rootless cluster's outgoing TCP connections on the host, including those to the host itself. */
import type { Network, StreamListener } from "../../../platform/mod.ts";
import { clusterCidr, type ClusterSpec, hostAddress } from "../../model/mod.ts";
import { isEgressDenied, serveTcpEgress } from "../rootless/mod.ts";
import { addressesForOthers } from "./taken_addresses.ts";

/**
 * Returns the address that stands for the host, as both source and destination. A server that listens on 127.0.0.1, or on
 * one of a cluster's addresses, does not answer there. An address outside the loopback is preferred, because some
 * servers that listen on all addresses trust clients of 127.0.0.0/8.
 */
export function hostAliasAddress({ slice }: Pick<ClusterSpec, "slice">, others = addressesForOthers()): string {
  return others[0] ?? `127.${slice}.255.254`;
}

export function servePodEgress(
  address: string,
  spec: Pick<ClusterSpec, "slice" | "podCidr">,
  { streams }: Pick<Network, "streams">,
): Promise<StreamListener> {
  const host = hostAddress(spec);
  function dial(target: string) {
    if (!target.startsWith(`tcp:${host}:`)) return streams.dial(target);
    const from = hostAliasAddress(spec);
    return streams.dial(target.replace(host, from), { from });
  }
  const isDenied = (destination: string) => destination !== host && isEgressDenied(destination, clusterCidr(spec));
  return serveTcpEgress(address, isDenied, { streams: { ...streams, dial } });
}
