/** Defaults and validation for Services. The apiserver allocates cluster IPs and node ports afterwards. */
import { duplicate, type FieldError, forbidden, invalid, required } from "../field_errors.ts";
import type { Service, ServicePort, ServiceSpec } from "../gen/types.ts";
import { validateLabels } from "../labels.ts";
import { portNumberProblems } from "../names.ts";
import {
  each,
  immutableText,
  oneOf,
  unset,
  validateDnsLabel,
  validateDnsSubdomain,
  validateEach,
  validateLoadBalancerIngress,
  validateOptionalOneOf,
  validatePortNumberOrName,
  validateQualifiedName,
} from "./common.ts";
import { metadataRules, restoreOldField } from "./generic.ts";
import { validateCidrField, validateIpField, validateNonSpecialIp } from "./ip_fields.ts";
import {
  metadataToRevalidate,
  type MetaRule,
  nameRules,
  serviceNameRule,
  validateMeta,
  validateMetaUpdate,
} from "./meta.ts";
import { validateAddressChange, validateAddresses } from "./service_addresses.ts";
import {
  dropTypeDependentFields,
  isExternallyAccessible,
  isHeadless,
  keepAllocatedIpsAndPorts,
  needsHealthCheckNodePort,
  normalizeAddresses,
  setServiceDefaults,
} from "./service_defaults.ts";
import type { RuleContext, Rules } from "./types.ts";
import type { Features } from "../versions/mod.ts";

const metaRule = { namespaced: true, name: nameRules.label } as const;
const base = metadataRules(metaRule);
const affinitySecondsMax = 86400;

function metaRuleOf(features: Features): MetaRule {
  return { ...metaRule, name: serviceNameRule(features) };
}

export const serviceRules: Rules<Service> = {
  ...base,
  setDefaults(object) {
    setServiceDefaults(object.spec ??= {});
    for (const point of object.status?.loadBalancer?.ingress ?? []) if (!unset(point.ip)) point.ipMode ??= "VIP";
  },
  prepareForCreate(service, context) {
    service.status = { loadBalancer: {} };
    if (service.spec !== undefined) normalizeAddresses(service.spec, undefined, context.ipFamilies);
  },
  prepareForUpdate(next, old, context) {
    restoreOldField(next, old, "status");
    const spec = next.spec;
    const before = old.spec;
    if (spec === undefined) return;
    if (spec.type !== "LoadBalancer") next.status = { ...next.status, loadBalancer: {} };
    if (before !== undefined) {
      keepAllocatedIpsAndPorts(spec, before);
      dropTypeDependentFields(spec, before);
    }
    normalizeAddresses(spec, before, context.ipFamilies);
  },
  validateStatusUpdate: (
    next,
    old,
    { features },
  ) => [...validateMetaUpdate(next.metadata, old.metadata), ...validateStatus(next, features)],
  validate(service, context) {
    const errors = validateAddresses(service.spec ?? {}, undefined, context);
    return errors.length > 0
      ? errors
      : [...validateMeta(service.metadata, metaRuleOf(context.features)), ...validateService(service, context)];
  },
  validateUpdate(next, old, context) {
    const errors = validateAddresses(next.spec ?? {}, old.spec, context);
    return errors.length > 0 ? errors : [
      ...validateMetaUpdate(next.metadata, old.metadata),
      ...validateMeta(metadataToRevalidate(next.metadata, context.features), metaRuleOf(context.features)),
      ...validateFixedFields(next.spec ?? {}, old.spec ?? {}),
      ...validateService(next, context),
    ];
  },
};

type Type = "ClusterIP" | "NodePort" | "LoadBalancer" | "ExternalName";

const types: readonly Type[] = ["ClusterIP", "ExternalName", "LoadBalancer", "NodePort"];

function validateService(service: Service, context: RuleContext): FieldError[] {
  const { features } = context;
  const errors = validateAnnotated(service, features);
  const spec = service.spec ?? {};
  if ((spec.ports ?? []).length === 0 && !isHeadless(spec) && spec.type !== "ExternalName") {
    errors.push(required("spec.ports"));
  }
  errors.push(...validateByType(spec));
  errors.push(...validatePorts(spec));
  errors.push(...validateLabels(spec.selector, "spec.selector"));
  errors.push(...oneOf(spec.sessionAffinity, "spec.sessionAffinity", ["ClientIP", "None"]));
  errors.push(...validateAffinity(spec));
  for (const [i, ip] of (spec.externalIPs ?? []).entries()) {
    const path = `spec.externalIPs[${i}]`;
    const problems = validateIpField(ip, path, features);
    errors.push(...problems);
    if (problems.length === 0) errors.push(...validateNonSpecialIp(ip, path, context.allowLoopbackEndpoints));
  }
  errors.push(...oneOf(spec.type, "spec.type", types));
  errors.push(...validateNumbers(spec));
  const ranges = spec.loadBalancerSourceRanges ?? [];
  if (ranges.length > 0 && spec.type !== "LoadBalancer") {
    errors.push(forbidden("spec.LoadBalancerSourceRanges", "may only be used when `type` is 'LoadBalancer'"));
  }
  for (const [i, range] of ranges.entries()) {
    errors.push(...validateCidrField(range.trim(), `spec.LoadBalancerSourceRanges[${i}]`, features));
  }
  if (spec.allocateLoadBalancerNodePorts !== undefined && spec.type !== "LoadBalancer") {
    errors.push(forbidden("spec.allocateLoadBalancerNodePorts", "may only be used when `type` is 'LoadBalancer'"));
  }
  if (spec.loadBalancerClass !== undefined) {
    if (spec.type !== "LoadBalancer") {
      errors.push(forbidden("spec.loadBalancerClass", "may only be used when `type` is 'LoadBalancer'"));
    } else {
      errors.push(...validateQualifiedName(spec.loadBalancerClass, "spec.loadBalancerClass"));
    }
  }
  return [...errors, ...validateTraffic(spec, features)];
}

const rangesAnnotation = "service.beta.kubernetes.io/load-balancer-source-ranges";
const topologyMode = "service.kubernetes.io/topology-mode";
const topologyHints = "service.kubernetes.io/topology-aware-hints";

function validateAnnotated({ metadata, spec }: Service, features: Features): FieldError[] {
  const { [rangesAnnotation]: ranges, [topologyMode]: mode, [topologyHints]: hints } = metadata?.annotations ?? {};
  const errors = mode === undefined || hints === undefined || mode === hints ? [] : [
    invalid(
      `metadata.annotations[${topologyMode}]`,
      mode,
      `must match annotations[${topologyHints}] when both are specified`,
    ),
  ];
  if (ranges === undefined || spec?.loadBalancerSourceRanges !== undefined) return errors;
  const path = `metadata.annotations[${rangesAnnotation}]`;
  if (spec?.type !== "LoadBalancer") errors.push(forbidden(path, "may only be used when `type` is 'LoadBalancer'"));
  return ranges.trim() === ""
    ? errors
    : errors.concat(ranges.split(",").flatMap((range) => validateCidrField(range.trim(), path, features)));
}

function validateByType(spec: ServiceSpec): FieldError[] {
  if (spec.type === "LoadBalancer" || spec.type === "NodePort") {
    if (!isHeadless(spec)) return [];
    return [invalid("spec.clusterIPs[0]", "None", `may not be set to 'None' for ${spec.type} services`)];
  }
  if (spec.type !== "ExternalName") return [];
  const errors: FieldError[] = [];
  for (const field of ["clusterIPs", "ipFamilies", "ipFamilyPolicy"] as const) {
    if (spec[field] !== undefined) {
      errors.push(forbidden(`spec.${field}`, "may not be set for ExternalName services"));
    }
  }
  const name = (spec.externalName ?? "").replace(/\.$/, "");
  if (name === "") errors.push(required("spec.externalName"));
  else errors.push(...validateDnsSubdomain(name, "spec.externalName"));
  return errors;
}

function validatePorts(spec: ServiceSpec): FieldError[] {
  const ports = spec.ports ?? [];
  const errors: FieldError[] = [];
  const names = new Set<string>();
  for (const [i, port] of ports.entries()) {
    errors.push(...validatePort(port, ports.length > 1, names, `spec.ports[${i}]`));
  }
  return errors;
}

/** Checks for duplicate ports, and for node ports in a Service whose type has none. */
function validateNumbers(spec: ServiceSpec): FieldError[] {
  const ports = spec.ports ?? [];
  const forbiddenNodePorts = ports.flatMap(({ nodePort = 0 }, i) =>
    spec.type === "ClusterIP" && nodePort !== 0
      ? [forbidden(`spec.ports[${i}].nodePort`, "may not be used when `type` is 'ClusterIP'")]
      : []
  );
  const nodePorts = new Set<string>();
  const duplicateNodePorts = ports.flatMap(({ protocol, nodePort = 0 }, i) => {
    const key = `${protocol}/${nodePort}`;
    if (nodePort !== 0 && nodePorts.has(key)) return [duplicate(`spec.ports[${i}].nodePort`, nodePort)];
    nodePorts.add(key);
    return [];
  });
  const numbers = new Set<string>();
  const duplicatePorts = ports.flatMap(({ protocol, port }, i) => {
    const key = `${protocol}/${port}`;
    if (numbers.has(key)) return [duplicate(`spec.ports[${i}]`, printedPort(protocol ?? "", port))];
    numbers.add(key);
    return [];
  });
  return [...forbiddenNodePorts, ...duplicateNodePorts, ...duplicatePorts];
}

/** Upstream prints its internal type, whose fields have no JSON names. */
function printedPort(protocol: string, port: number): Record<string, unknown> {
  return { Name: "", Protocol: protocol, AppProtocol: null, Port: port, TargetPort: 0, NodePort: 0 };
}

function validatePort(port: ServicePort, needsName: boolean, names: Set<string>, path: string): FieldError[] {
  const errors: FieldError[] = [];
  if (unset(port.name)) {
    if (needsName) errors.push(required(`${path}.name`));
  } else {
    errors.push(...validateDnsLabel(port.name, `${path}.name`));
    if (names.has(port.name)) errors.push(duplicate(`${path}.name`, port.name));
    names.add(port.name);
  }
  errors.push(...each(portNumberProblems(port.port ?? 0), `${path}.port`, port.port ?? 0));
  errors.push(...oneOf(port.protocol, `${path}.protocol`, ["SCTP", "TCP", "UDP"]));
  errors.push(...validatePortNumberOrName(port.targetPort, `${path}.targetPort`));
  if (port.appProtocol !== undefined) errors.push(...validateQualifiedName(port.appProtocol, `${path}.appProtocol`));
  return errors;
}

function validateAffinity(spec: ServiceSpec): FieldError[] {
  const path = "spec.sessionAffinityConfig";
  if (spec.sessionAffinity === "None" && spec.sessionAffinityConfig !== undefined) {
    return [forbidden(path, "must not be set when session affinity is None")];
  }
  if (spec.sessionAffinity !== "ClientIP") return [];
  const seconds = spec.sessionAffinityConfig?.clientIP?.timeoutSeconds;
  if (seconds === undefined) return [required(path, "when session affinity type is ClientIP")];
  if (seconds > 0 && seconds <= affinitySecondsMax) return [];
  const text = `must be greater than 0 and less than ${affinitySecondsMax}`;
  return [invalid(`${path}.clientIP.timeoutSeconds`, seconds, text)];
}

function validateTraffic(spec: ServiceSpec, features: Features): FieldError[] {
  const errors: FieldError[] = [];
  if (isExternallyAccessible(spec)) {
    errors.push(...oneOf(spec.externalTrafficPolicy, "spec.externalTrafficPolicy", ["Cluster", "Local"]));
  } else if (!unset(spec.externalTrafficPolicy)) {
    const text = "may only be set for externally-accessible services";
    errors.push(invalid("spec.externalTrafficPolicy", spec.externalTrafficPolicy, text));
  }
  const healthPort = spec.healthCheckNodePort ?? 0;
  const hasHealthCheck = needsHealthCheckNodePort(spec);
  if (!hasHealthCheck && healthPort !== 0) {
    const text = "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'";
    errors.push(invalid("spec.healthCheckNodePort", healthPort, text));
  }
  if (hasHealthCheck && healthPort !== 0) {
    errors.push(...each(portNumberProblems(healthPort), "spec.healthCheckNodePort", healthPort));
  }
  if (spec.internalTrafficPolicy === undefined && spec.type !== "ExternalName") {
    errors.push(required("spec.internalTrafficPolicy"));
  }
  const policies = ["Cluster", "Local"];
  errors.push(...validateOptionalOneOf(spec.internalTrafficPolicy, "spec.internalTrafficPolicy", policies));
  const trafficDistributions = features.has("PreferSameTrafficDistribution")
    ? ["PreferClose", "PreferSameZone", "PreferSameNode"]
    : ["PreferClose"];
  return [
    ...errors,
    ...validateOptionalOneOf(spec.trafficDistribution, "spec.trafficDistribution", trafficDistributions),
  ];
}

function validateFixedFields(next: ServiceSpec, old: ServiceSpec): FieldError[] {
  const errors = validateAddressChange(next, old);
  if (
    needsHealthCheckNodePort(next) && needsHealthCheckNodePort(old) &&
    next.healthCheckNodePort !== old.healthCheckNodePort
  ) {
    errors.push(forbidden("spec.healthCheckNodePort", immutableText));
  }
  if (next.type === "LoadBalancer" && old.type === "LoadBalancer" && next.loadBalancerClass !== old.loadBalancerClass) {
    errors.push(invalid("spec.loadBalancerClass", next.loadBalancerClass, "may not change once set"));
  }
  return errors;
}

function validateStatus({ spec, status }: Service, features: Features): FieldError[] {
  const path = "status.loadBalancer.ingress";
  const ingressPoints = status?.loadBalancer?.ingress ?? [];
  if (ingressPoints.length > 0 && spec?.type !== "LoadBalancer") {
    return [forbidden(path, "may only be used when `spec.type` is 'LoadBalancer'")];
  }
  return validateEach(ingressPoints, path, (point, at) => [
    ...validateLoadBalancerIngress(point, at, features),
    ...(point.ipMode !== undefined && unset(point.ip)
      ? [forbidden(`${at}.ipMode`, "may not be specified when `ip` is not set")]
      : validateOptionalOneOf(point.ipMode, `${at}.ipMode`, ["Proxy", "VIP"])),
  ]);
}
