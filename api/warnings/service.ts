import type { Service } from "../gen/types.ts";

/** Warns of a Service's fields that have no effect, or may soon have none. */
export function serviceWarnings({ metadata, spec = {} }: Service): string[] {
  const hints = "service.kubernetes.io/topology-aware-hints";
  const isHeadless = (spec.type ?? "ClusterIP") === "ClusterIP" && spec.clusterIP === "None";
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
    [hasExternalIps, "spec.externalIPs is deprecated and may no longer be implemented in some clusters"],
    [isExternalName && hasExternalIps, 'spec.externalIPs is ignored when spec.type is "ExternalName"'],
    [
      !isExternalName && (spec.externalName ?? "") !== "",
      'spec.externalName is ignored when spec.type is not "ExternalName"',
    ],
  ];
  return warningRules.flatMap(([holds, text]) => holds ? [text] : []);
}
