/** Warns of IP addresses in a status that are not in their standard form. */
import type { Ingress, Pod, Service } from "../gen/types.ts";
import { ipWarnings } from "../rules/ip_fields.ts";

export function podStatusWarnings({ status }: Pod): string[] {
  return (["podIPs", "hostIPs"] as const).flatMap((list) =>
    status?.[list]?.flatMap(({ ip }, i) => ipWarnings(ip, `status.${list}[${i}].ip`)) ?? []
  );
}

export function loadBalancerWarnings({ status }: Ingress | Service): string[] {
  return status?.loadBalancer?.ingress?.flatMap(({ ip }, i) => ipWarnings(ip, `status.loadBalancer.ingress[${i}]`)) ??
    [];
}
