import type { EndpointSlice, Service } from "../api/gen/types.ts";
import { standardIpText } from "../api/lenient_ip.ts";
import { endpointSlices, services } from "../api/resources.ts";
import { isInAnyCidr, parseIp } from "../base/ip.ts";
import type { Random } from "../platform/mod.ts";
import type { ServerConfig } from "./config.ts";
import type { ObjectDeps } from "./registry/context.ts";
import { parseCached } from "./watchcache/cached.ts";

export interface ServiceLookup extends ObjectDeps {
  readonly random: Random;
  readonly config: Pick<ServerConfig, "simulatedCidr">;
}

export function isSimulated({ config: { simulatedCidr } }: ServiceLookup, address: string): boolean {
  const ip = parseIp(address);
  return simulatedCidr !== undefined && ip !== undefined && isInAnyCidr(ip, ...simulatedCidr.split(","));
}

export interface ServiceEndpoint {
  readonly hostname: string;
  readonly port: number;
}

/** Picks a random ready endpoint or the external name, or returns null. ClusterIPs may not be routable from here. */
export function pickServiceEndpoint(
  lookup: ServiceLookup,
  wanted: { readonly name: string; readonly namespace: string; readonly port?: number },
): ServiceEndpoint | null {
  const cached = lookup.strategy(services).cache.get(wanted.namespace, wanted.name);
  if (cached === undefined) return null;
  const service = parseCached<Service>(cached);
  if (service.spec?.type === "ExternalName") {
    // The URL parser turns every spelling of an IPv4 address into the standard one.
    const hostname = URL.parse(`https://${service.spec.externalName ?? ""}`)?.hostname;
    return hostname === undefined || isSimulated(lookup, hostname) ? null : { hostname, port: wanted.port ?? 443 };
  }
  const port = service.spec?.ports?.find((each) => each.port === (wanted.port ?? 443));
  if (port === undefined) return null;
  const candidates: ServiceEndpoint[] = [];
  for (const slice of lookup.strategy(endpointSlices).cache.list(wanted.namespace)) {
    if (slice.labels["kubernetes.io/service-name"] !== wanted.name) continue;
    const { endpoints, ports } = parseCached<EndpointSlice>(slice);
    const target = ports?.find((each) => (each.name ?? "") === (port.name ?? ""))?.port;
    if (target === undefined) continue;
    for (const endpoint of endpoints ?? []) {
      if (endpoint.conditions?.ready === false) continue;
      // A URL parser would read a number with a leading zero as octal, unlike the validation.
      for (const hostname of endpoint.addresses.map(standardIpText)) {
        if (!isSimulated(lookup, hostname)) candidates.push({ hostname, port: target });
      }
    }
  }
  return candidates.length === 0 ? null : candidates[lookup.random.int(candidates.length)] ?? null;
}
