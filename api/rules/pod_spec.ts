/** Validation of a PodSpec, in a pod or a template. */
import { duplicate, type FieldError, forbidden, invalid, required } from "../field_errors.ts";
import { byteLength } from "../go_text.ts";
import type { PodResourceClaim, PodSpec, PodTemplateSpec } from "../gen/types.ts";
import { validateLabels } from "../labels.ts";
import { maxLengthMessage, rangeText } from "../names.ts";
import { podRequests } from "../pods.ts";
import { compareQuantities, formatQuantity, parseQuantity } from "../quantity.ts";
import {
  duplicateDetector,
  maxBytes,
  oneOf,
  unset,
  validateDnsLabel,
  validateDnsSubdomain,
  validateEach,
  validateQualifiedName,
  validateRequired,
} from "./common.ts";
import { validateAllContainers } from "./containers.ts";
import { validateIpField } from "./ip_fields.ts";
import { validateAnnotations } from "./meta.ts";
import { validateHostProcess, validateOperatingSystem } from "./operating_system.ts";
import { validateAnnotatedProfiles, validatePodAnnotations } from "./pod_annotations.ts";
import { containersWithPaths } from "./pod_containers.ts";
import { validateAffinity, validateTolerations, validateTopologySpread } from "./placement.ts";
import { validatePodResourceName, validateRequirements } from "./resource_lists.ts";
import { validatePodSecurity } from "./security.ts";
import { validateVolumes } from "./volumes.ts";
import type { Features } from "../versions/mod.ts";
import { wasGiven } from "../empty_fields.ts";

const int32Max = 2 ** 31 - 1;

/** @param podName undefined for a template's spec */
export function validatePodSpec(
  given: PodSpec | undefined,
  path: string,
  podName: string | undefined,
  features: Features,
): FieldError[] {
  const spec: PodSpec = given ?? { containers: [] };
  const errors: FieldError[] = [];
  if (spec.terminationGracePeriodSeconds === undefined) errors.push(required(`${path}.terminationGracePeriodSeconds`));
  const volumes = validateVolumes(spec.volumes ?? [], `${path}.volumes`, podName);
  errors.push(...volumes.errors);
  errors.push(...validateResourceClaims(spec.resourceClaims, `${path}.resourceClaims`));
  errors.push(...validateAllContainers(spec, volumes.valid, path, features));
  errors.push(...validatePodResources(spec, path));
  errors.push(...validateHostNetwork(spec, path, podName !== undefined));
  errors.push(...validateUserNamespace(spec, path, features));
  errors.push(...validateHostProcess(spec, path));
  errors.push(...validateHostnameOverride(spec, `${path}.hostnameOverride`));
  errors.push(...oneOf(spec.restartPolicy, `${path}.restartPolicy`, ["Always", "OnFailure", "Never"]));
  const dnsPolicies = ["ClusterFirstWithHostNet", "ClusterFirst", "Default", "None"];
  errors.push(...oneOf(spec.dnsPolicy, `${path}.dnsPolicy`, dnsPolicies));
  errors.push(...validateLabels(spec.nodeSelector, `${path}.nodeSelector`));
  errors.push(...validatePodSecurity(spec, `${path}.securityContext`));
  errors.push(...validateAffinity(spec.affinity, `${path}.affinity`));
  errors.push(...validateDns(spec, `${path}.dnsConfig`, features));
  errors.push(...validateGates(spec, path));
  errors.push(...validateTopologySpread(spec.topologySpreadConstraints, `${path}.topologySpreadConstraints`, features));
  errors.push(...validateSubdomains(spec, path, ["serviceAccountName", "nodeName"]));
  const deadline = spec.activeDeadlineSeconds;
  if (deadline !== undefined && (deadline < 1 || deadline > int32Max)) {
    errors.push(invalid(`${path}.activeDeadlineSeconds`, deadline, rangeText(1, int32Max)));
  }
  for (const field of ["hostname", "subdomain"] as const) {
    const value = spec[field];
    if (!unset(value)) errors.push(...validateDnsLabel(value, `${path}.${field}`));
  }
  errors.push(...validateTolerations(spec.tolerations, `${path}.tolerations`));
  for (const [i, alias] of (spec.hostAliases ?? []).entries()) {
    errors.push(...validateIpField(alias.ip ?? "", `${path}.hostAliases[${i}].ip`, features));
    for (const [j, name] of (alias.hostnames ?? []).entries()) {
      errors.push(...validateDnsSubdomain(name, `${path}.hostAliases[${i}].hostnames[${j}]`));
    }
  }
  errors.push(...validateSubdomains(spec, path, ["priorityClassName"]));
  if (spec.runtimeClassName !== undefined) {
    errors.push(...validateDnsSubdomain(spec.runtimeClassName, `${path}.runtimeClassName`));
  }
  const preemption = ["PreemptLowerPriority", "Never"];
  if (spec.preemptionPolicy !== undefined) {
    errors.push(...oneOf(spec.preemptionPolicy, `${path}.preemptionPolicy`, preemption));
  }
  if (spec.overhead !== undefined) errors.push(...validateOverhead(spec.overhead, `${path}.overhead`));
  return [...errors, ...validateOperatingSystem(spec, path)];
}

export function validateOverhead(overhead: Record<string, string>, path: string): FieldError[] {
  return validateRequirements({ limits: overhead }, new Set(), path);
}

function validateResourceClaims(claims: readonly PodResourceClaim[] | undefined, path: string): FieldError[] {
  if (claims === undefined) return [];
  const isRepeat = duplicateDetector();
  return validateEach(claims, path, (claim, at) => {
    const { name } = claim;
    const sources = (["resourceClaimName", "resourceClaimTemplateName"] as const).filter((field) =>
      claim[field] !== undefined
    );
    return [
      ...name !== "" && isRepeat(name)
        ? [duplicate(`${at}.name`, name)]
        : validateRequired(name, `${at}.name`, validateDnsLabel),
      ...sources.length === 0
        ? [invalid(at, claim, "must specify one of: `resourceClaimName`, `resourceClaimTemplateName`")]
        : [],
      ...sources.length > 1
        ? [invalid(at, claim, "at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified")]
        : [],
      ...sources.flatMap((field) => validateDnsSubdomain(claim[field] ?? "", `${at}.${field}`)),
    ];
  });
}

function validateUserNamespace(spec: PodSpec, path: string, features: Features): FieldError[] {
  if (spec.hostUsers !== false) return [];
  return [
    ...spec.hostNetwork ? [`${path}.hostNetwork`] : [],
    ...spec.hostPID ? [`${path}.HostPID`] : [],
    ...spec.hostIPC ? [`${path}.HostIPC`] : [],
    ...containersWithPaths(spec, path).flatMap(({ container, path }) =>
      container.volumeDevices && features.has("userNamespacesForbidDevices") ? [`${path}.volumeDevices`] : []
    ),
  ].map((field) => forbidden(field, "when `hostUsers` is false"));
}

function validateHostnameOverride(spec: PodSpec, path: string): FieldError[] {
  const name = spec.hostnameOverride;
  if (name === undefined) return [];
  return [
    ...spec.setHostnameAsFQDN ? [forbidden(path, "may not be specified when setHostnameAsFQDN is true")] : [],
    ...spec.hostNetwork ? [forbidden(path, "may not be specified when hostNetwork is true")] : [],
    ...maxBytes(name, 64, path),
    ...validateDnsSubdomain(name, path),
  ];
}

type NameField = "serviceAccountName" | "nodeName" | "priorityClassName";

function validateSubdomains(spec: PodSpec, path: string, fields: readonly NameField[]): FieldError[] {
  return fields.flatMap((field) => {
    const value = spec[field];
    return unset(value) ? [] : validateDnsSubdomain(value, `${path}.${field}`);
  });
}

function validateHostNetwork(spec: PodSpec, path: string, isPod: boolean): FieldError[] {
  if (spec.hostNetwork !== true) return [];
  const errors: FieldError[] = [];
  for (const [i, container] of (spec.containers ?? []).entries()) {
    for (const [j, port] of (container.ports ?? []).entries()) {
      const hostPort = port.hostPort ?? 0;
      if ((isPod || hostPort !== 0) && hostPort !== port.containerPort) {
        const text = "must match `containerPort` when `hostNetwork` is true";
        errors.push(invalid(`${path}.containers[${i}].ports[${j}].hostPort`, hostPort, text));
      }
    }
  }
  return errors;
}

export function validatePodResources(spec: PodSpec, specPath: string): FieldError[] {
  const { resources, overhead: _, ...bare } = spec;
  if (resources === undefined) return [];
  const path = `${specPath}.resources`;
  if (spec.os?.name === "windows") return [forbidden(path, "may not be set for a windows pod")];
  const errors = validateRequirements(resources, new Set(), path, validatePodResourceName);
  if (wasGiven(resources, "claims")) {
    errors.push(forbidden(`${path}.claims`, "claims may not be set for Resources at pod-level"));
  }
  const requests = new Map(Object.entries(resources.requests ?? {}));
  const limits = new Map(Object.entries(resources.limits ?? {}));
  for (const [name, sum] of podRequests({ spec: bare })) {
    const text = requests.get(name);
    if (text === undefined || compareQuantities(sum, parseQuantity(text)) <= 0) continue;
    const detail = `must be greater than or equal to aggregate container requests of ${formatQuantity(sum)}`;
    errors.push(invalid(`${path}.requests[${name}]`, text, detail));
  }
  for (const [i, container] of spec.containers.entries()) {
    for (const [name, text] of Object.entries(container.resources?.limits ?? {})) {
      const limit = limits.get(name);
      if (limit === undefined || compareQuantities(parseQuantity(text), parseQuantity(limit)) <= 0) continue;
      const detail = `must be less than or equal to pod limits of ${limit}`;
      errors.push(invalid(`${path}.containers[${i}][${name}].limits`, text, detail));
    }
  }
  return errors;
}

function validateDns(spec: PodSpec, path: string, features: Features): FieldError[] {
  const config = spec.dnsConfig;
  const nameservers = config?.nameservers ?? [];
  if (spec.dnsPolicy === "None") {
    if (config === undefined) return [required(path, "must provide `dnsConfig` when `dnsPolicy` is None")];
    if (nameservers.length === 0) {
      const text = "must provide at least one DNS nameserver when `dnsPolicy` is None";
      return [required(`${path}.nameservers`, text)];
    }
  }
  const errors: FieldError[] = [];
  if (nameservers.length > 3) {
    errors.push(invalid(`${path}.nameservers`, nameservers, "must not have more than 3 nameservers"));
  }
  for (const [i, server] of nameservers.entries()) {
    errors.push(...validateIpField(server, `${path}.nameservers[${i}]`, features));
  }
  const searches = config?.searches ?? [];
  if (searches.length > 32) {
    errors.push(invalid(`${path}.searches`, searches, "must not have more than 32 search paths"));
  }
  if (byteLength(searches.join(" ")) > 2048) {
    const text = "must not have more than 2048 characters (including spaces) in the search list";
    errors.push(invalid(`${path}.searches`, searches, text));
  }
  errors.push(...validateEach(searches, `${path}.searches`, searchDomainAt));
  for (const [i, option] of (config?.options ?? []).entries()) {
    if (unset(option.name)) errors.push(required(`${path}.options[${i}]`, "must not be empty"));
  }
  return errors;
}

const searchLabel = "_?[a-z0-9]([-_a-z0-9]*[a-z0-9])?";
const searchPattern = `${searchLabel}(\\.${searchLabel})*`;
const searchDomain = new RegExp(`^${searchPattern}$`);

/** Unlike other names, a search domain may have underscores, and end in a dot. */
function searchDomainAt(given: string, path: string): FieldError[] {
  const domain = given.replace(/\.$/, "");
  if (given === ".") return [];
  if (domain.length > 253) return [invalid(path, domain, maxLengthMessage(253))];
  const text =
    "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '_', '-' or '.', and " +
    `must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '${searchPattern}')`;
  return searchDomain.test(domain) ? [] : [invalid(path, domain, text)];
}

function validateGates(spec: PodSpec, path: string): FieldError[] {
  const errors: FieldError[] = [];
  for (const [i, gate] of (spec.readinessGates ?? []).entries()) {
    errors.push(...validateQualifiedName(gate.conditionType ?? "", `${path}.readinessGates[${i}].conditionType`));
  }
  const seen = new Set<string>();
  for (const [i, gate] of (spec.schedulingGates ?? []).entries()) {
    const at = `${path}.schedulingGates[${i}]`;
    errors.push(...validateQualifiedName(gate.name ?? "", at));
    if (seen.has(gate.name)) errors.push(duplicate(at, gate.name));
    seen.add(gate.name);
  }
  return errors;
}

export function validateTemplateMetadata(template: PodTemplateSpec, path: string): FieldError[] {
  const { metadata: meta = {}, spec = { containers: [] } } = template;
  return [
    ...validateLabels(meta.labels, `${path}.labels`),
    ...validateAnnotations(meta.annotations, `${path}.annotations`),
    ...validatePodAnnotations(meta.annotations, spec, `${path}.annotations`),
  ];
}

/** @param path of the template, e.g. `spec.template` */
export function validatePodTemplate(template: PodTemplateSpec, path: string, features: Features): FieldError[] {
  const { metadata: meta = {}, spec = { containers: [] } } = template;
  const errors = [
    ...validateTemplateMetadata(template, path),
    ...validateAnnotatedProfiles(meta.annotations, spec, `${path}.spec`),
    ...validatePodSpec(template.spec, `${path}.spec`, undefined, features),
  ];
  if ((template.spec?.ephemeralContainers ?? []).length > 0) {
    errors.push(forbidden(`${path}.spec.ephemeralContainers`, "ephemeral containers not allowed in pod template"));
  }
  return errors;
}
