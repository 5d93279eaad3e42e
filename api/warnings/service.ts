import type { Service } from "../gen/types.ts";
import { cidrWarnings, ipWarnings } from "../rules/ip_fields.ts";
import type { Features } from "../versions/mod.ts";

/** Warns of a Service's fields that have no effect, or may soon have none. */
export function serviceWarnings({ metadata, spec = {} }: Service, _old: Service | null, features: Features): string[] {
  const hints = "service.kubernetes.io/topology-aware-hints";
  const isHeadless = features.has("headlessServicesWarnOfIgnoredFields") &&
    (spec.type ?? "ClusterIP") === "ClusterIP" && spec.clusterIP === "None";
  const hasExternalIps = (spec.externalIPs ?? []).length > 0;
  const isExternalName = spec.type === "ExternalName";
  const warningRules: [boolean, string][] = [
    [
      metadata?.annotations?.[hints] !== undefined,
      `annotation ${hints} is deprecated, please use service.kubernetes.io/topology-mode instead`,
    ],
    [isHeadless && (spec.loadBalancerIP ?? "") !== "", "spec.loadBalancerIP is ignored for headless services"],
    [isHeadless && hasExternalIps, "spec.externalIPs is ignored for headless services"],
    [isHeadless && spec.sessionAffinity === "ClientIP", "spec.SessionAffinity is ignored for headless services"],
    [
      hasExternalIps && features.has("externalIpsAreDeprecated"),
      "spec.externalIPs is deprecated and may no longer be implemented in some clusters",
    ],
    [isExternalName && hasExternalIps, 'spec.externalIPs is ignored when spec.type is "ExternalName"'],
    [
      !isExternalName && (spec.externalName ?? "") !== "",
      'spec.externalName is ignored when spec.type is not "ExternalName"',
    ],
  ];
  return [
    ...warningRules.flatMap(([holds, text]) => holds ? [text] : []),
    ...spec.clusterIPs?.flatMap((ip, i) => ipWarnings(ip, `spec.clusterIPs[${i}]`)) ?? [],
    ...spec.externalIPs?.flatMap((ip, i) => ipWarnings(ip, `spec.externalIPs[${i}]`)) ?? [],
    ...ipWarnings(spec.loadBalancerIP, "spec.loadBalancerIP"),
    ...spec.loadBalancerSourceRanges?.flatMap((cidr, i) => cidrWarnings(cidr, `spec.loadBalancerSourceRanges[${i}]`)) ??
      [],
  ];
}
