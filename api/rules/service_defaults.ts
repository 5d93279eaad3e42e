/** This module sets a Service's defaults, and decides which fields an update keeps or drops. */
import { familyOf } from "../service_addresses.ts";
import type { ServiceSpec } from "../gen/types.ts";
import { equalJson } from "../json_value.ts";
import { unset } from "./common.ts";

const affinitySeconds = 10800;

export function needsClusterIp(spec: ServiceSpec): boolean {
  return spec.type !== "ExternalName";
}

function needsNodePorts(spec: ServiceSpec): boolean {
  return spec.type === "NodePort" || spec.type === "LoadBalancer";
}

/** Returns whether the Service needs a health check node port, so that its load balancer can find local endpoints. */
export function needsHealthCheckNodePort(spec: ServiceSpec): boolean {
  return spec.type === "LoadBalancer" && spec.externalTrafficPolicy === "Local";
}

export function isExternallyAccessible(spec: ServiceSpec): boolean {
  return spec.type === "LoadBalancer" || spec.type === "NodePort" ||
    (spec.type === "ClusterIP" && (spec.externalIPs ?? []).length > 0);
}

export function isHeadless(spec: ServiceSpec): boolean {
  return spec.clusterIP === "None" || spec.clusterIPs?.[0] === "None";
}

export function setServiceDefaults(spec: ServiceSpec): void {
  if (unset(spec.sessionAffinity)) spec.sessionAffinity = "None";
  if (spec.sessionAffinity === "None") delete spec.sessionAffinityConfig;
  if (spec.sessionAffinity === "ClientIP" && spec.sessionAffinityConfig?.clientIP?.timeoutSeconds === undefined) {
    spec.sessionAffinityConfig = { clientIP: { timeoutSeconds: affinitySeconds } };
  }
  if (unset(spec.type)) spec.type = "ClusterIP";
  for (const port of spec.ports ?? []) {
    if (unset(port.protocol)) port.protocol = "TCP";
    if (port.targetPort === undefined || port.targetPort === 0 || port.targetPort === "") port.targetPort = port.port;
  }
  if (isExternallyAccessible(spec) && unset(spec.externalTrafficPolicy)) spec.externalTrafficPolicy = "Cluster";
  if (spec.type !== "ExternalName") spec.internalTrafficPolicy ??= "Cluster";
  if (spec.type === "LoadBalancer") spec.allocateLoadBalancerNodePorts ??= true;
}

/** Keeps the allocated cluster IPs and node ports that an update omits, if the Service type still needs them. */
export function keepAllocatedIpsAndPorts(spec: ServiceSpec, old: ServiceSpec): void {
  if (needsClusterIp(spec) && needsClusterIp(old)) {
    if (old.clusterIP !== undefined) spec.clusterIP ||= old.clusterIP;
    if (old.clusterIPs !== undefined) spec.clusterIPs ??= old.clusterIPs;
  }
  if (needsHealthCheckNodePort(spec) && old.healthCheckNodePort !== undefined) {
    spec.healthCheckNodePort ||= old.healthCheckNodePort;
  }
  if (!needsNodePorts(spec) || !needsNodePorts(old)) return;
  // With node port allocation disabled, omitting a node port releases it.
  if (spec.type === "LoadBalancer" && spec.allocateLoadBalancerNodePorts === false) return;
  const oldNodePorts = new Map((old.ports ?? []).map((port) => [port.name ?? "", port.nodePort ?? 0]));
  const used = new Set((spec.ports ?? []).map((port) => port.nodePort ?? 0));
  for (const port of spec.ports ?? []) {
    const number = oldNodePorts.get(port.name ?? "") ?? 0;
    if ((port.nodePort ?? 0) === 0 && number > 0 && !used.has(number)) port.nodePort = number;
  }
}

/** Keeps clusterIP and clusterIPs in sync, and defaults the IP families. */
export function normalizeAddresses(
  spec: ServiceSpec,
  old: ServiceSpec | undefined,
  configured: readonly string[] = ["IPv4"],
): void {
  const isNew = spec.clusterIP !== old?.clusterIP && equalJson(spec.clusterIPs, old?.clusterIPs);
  if (!unset(spec.clusterIP) && (isNew || spec.clusterIPs === undefined)) spec.clusterIPs = [spec.clusterIP];
  if (!needsClusterIp(spec)) {
    if (spec.internalTrafficPolicy === "Cluster" || spec.internalTrafficPolicy === "Local") {
      delete spec.internalTrafficPolicy;
    }
    return;
  }
  const isManual = hasManualEndpoints(spec);
  spec.ipFamilyPolicy ??= old?.ipFamilyPolicy ?? (isManual ? "RequireDualStack" : "SingleStack");
  const isSingle = spec.ipFamilyPolicy === "SingleStack";
  if (keepsPreferredFamilies(spec, old)) return;
  // Switching to SingleStack without editing a list drops its second item.
  for (const field of ["clusterIPs", "ipFamilies"] as const) {
    if (isSingle && spec[field] !== undefined && equalJson(spec[field], old?.[field])) {
      spec[field] = spec[field].slice(0, 1);
    }
  }
  // Leave `ipFamilies` incomplete if a list lost a family or a family has no CIDR. Validation then rejects it.
  if (!isSingle && listsLosingIpFamily(spec, old).length > 0) return;
  const families = [...spec.ipFamilies ?? []];
  const inferred = isHeadless(spec) ? [] : (spec.clusterIPs ?? []).slice(families.length, 2).map(familyOf);
  if (isSingle && families.length + inferred.length > 1) return;
  if (!inferred.every((family) => configured.includes(family))) return;
  const [first = configured[0] ?? "", ...rest] = [...families, ...inferred];
  const addsSecond = !isSingle && rest.length === 0 && (isManual || configured.length === 2);
  spec.ipFamilies = [first, ...addsSecond ? [first === "IPv4" ? "IPv6" : "IPv4"] : rest];
}

/** An update that leaves a PreferDualStack Service's addresses alone never adds or removes a family. */
export function keepsPreferredFamilies(spec: ServiceSpec, old: ServiceSpec | undefined): boolean {
  return spec.ipFamilyPolicy === "PreferDualStack" && old?.ipFamilyPolicy === "PreferDualStack" &&
    spec.type === old.type && equalJson(spec.clusterIPs, old.clusterIPs) && equalJson(spec.ipFamilies, old.ipFamilies);
}

/** Returns the lists from which an update removes the second IP family. */
export function listsLosingIpFamily(spec: ServiceSpec, old: ServiceSpec | undefined): ("clusterIPs" | "ipFamilies")[] {
  return (["clusterIPs", "ipFamilies"] as const).filter((field) =>
    spec[field]?.length === 1 && old?.[field]?.length === 2
  );
}

/** Returns whether the Service is headless without a selector, so its user-managed endpoints may be of any family. */
export function hasManualEndpoints(spec: ServiceSpec): boolean {
  return isHeadless(spec) && spec.selector === undefined;
}

/** When the type changes, clears the fields that only the old type uses, unless the update also changed them. */
export function dropTypeDependentFields(spec: ServiceSpec, old: ServiceSpec): void {
  // A client that predates dual-stack Services empties `clusterIP`, and sends the newer fields back as it read them.
  const isEmptied = unset(spec.clusterIP) &&
    (spec.clusterIPs === undefined || equalJson(spec.clusterIPs, old.clusterIPs));
  if (needsClusterIp(old) && !needsClusterIp(spec) && (isEmptied || spec.clusterIP === old.clusterIP)) {
    delete spec.clusterIP;
    delete spec.clusterIPs;
    delete spec.ipFamilies;
    delete spec.ipFamilyPolicy;
  }
  if (needsNodePorts(old) && !needsNodePorts(spec)) {
    const before = new Set((old.ports ?? []).map((port) => port.nodePort));
    if ((spec.ports ?? []).every((port) => port.nodePort === undefined || before.has(port.nodePort))) {
      for (const port of spec.ports ?? []) delete port.nodePort;
    }
  }
  if (
    isExternallyAccessible(old) && !isExternallyAccessible(spec) &&
    spec.externalTrafficPolicy === old.externalTrafficPolicy
  ) {
    delete spec.externalTrafficPolicy;
  }
  if (!needsHealthCheckNodePort(spec) && spec.healthCheckNodePort === old.healthCheckNodePort) {
    delete spec.healthCheckNodePort;
  }
  if (spec.type === "LoadBalancer") return;
  if (old.type === "LoadBalancer") {
    if (spec.allocateLoadBalancerNodePorts === old.allocateLoadBalancerNodePorts) {
      delete spec.allocateLoadBalancerNodePorts;
    }
    if (spec.loadBalancerClass === old.loadBalancerClass) delete spec.loadBalancerClass;
  }
}
