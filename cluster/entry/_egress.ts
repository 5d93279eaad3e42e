import { postHttps } from "../../platform/deno/mod.ts";
import type { Platform } from "../../platform/mod.ts";
import { type OutboundClients, withEgress } from "../host/rootless/egress.ts";
import { clusterPaths } from "../directory/paths.ts";
import { isClusterAddress } from "../host/network/ranges.ts";
import { type ClusterSpec, isRootless } from "../model/spec.ts";

/** Returns the clients for user-configured servers: webhooks, OIDC issuers and scheduler extenders. */
export function outboundClients(spec: ClusterSpec, { network }: Platform): OutboundClients {
  const clients = { postHttps, http: network.http };
  if (!isRootless(spec)) return clients;
  const options = {
    address: `unix:${clusterPaths.egress}`,
    isClusterAddress: (host: string) => isClusterAddress(spec, host),
  };
  return withEgress(clients, options, network.frames);
}
