/** Ingresses and their classes. @see kubernetes pkg/apis/networking/validation */
import { type FieldError, forbidden, invalid, required, tooLong } from "../field_errors.ts";
import type {
  HTTPIngressPath,
  Ingress,
  IngressBackend,
  IngressClass,
  IngressRule,
  TypedLocalObjectReference,
} from "../gen/types.ts";
import { byteLength } from "../go_text.ts";
import { wildcardSubdomain } from "../names.ts";
import {
  domainPrefixedPathAt,
  each,
  eachItem,
  noIpAt,
  optionalOneOf,
  portNumberOrName,
  unset,
  validateDnsLabel,
  validateDnsSubdomain,
  validateRequired,
} from "./common.ts";
import { pathSegmentAt } from "./schema_rules.ts";

export const ingressClassAnnotation = "kubernetes.io/ingress.class";
export const defaultIngressClassAnnotation = "ingressclass.kubernetes.io/is-default-class";
const controllerBytesMax = 250;

export function validateIngress({ metadata, spec = {} }: Ingress, old?: Ingress): FieldError[] {
  const { defaultBackend, rules = [], tls, ingressClassName } = spec;
  const annotatedClass = metadata?.annotations?.[ingressClassAnnotation] ?? ingressClassName;
  const hasClassConflict = old === undefined && ingressClassName !== undefined && annotatedClass !== ingressClassName;
  return [
    ...(defaultBackend === undefined && rules.length === 0
      ? [invalid("spec", null, "either `defaultBackend` or `rules` must be specified")]
      : []),
    ...(defaultBackend === undefined ? [] : validateBackend(defaultBackend, "spec.defaultBackend")),
    ...eachItem(rules, "spec.rules", validateRule),
    ...eachItem(tls, "spec.tls", ({ hosts, secretName }, at) => [
      ...eachItem(hosts, `${at}.hosts`, validateHost),
      ...(unset(secretName) ? [] : validateDnsSubdomain(secretName, `${at}.secretName`)),
    ]),
    ...(ingressClassName === undefined ? [] : validateDnsSubdomain(ingressClassName, "spec.ingressClassName")),
    ...each(
      hasClassConflict ? ["must match `ingressClassName` when both are specified"] : [],
      `annotations.${ingressClassAnnotation}`,
      annotatedClass,
    ),
  ];
}

export function validateIngressClass({ spec = {} }: IngressClass): FieldError[] {
  const { controller = "", parameters } = spec;
  const errors = byteLength(controller) > controllerBytesMax ? [tooLong("spec.controller", controllerBytesMax)] : [];
  errors.push(...validateRequired(controller, "spec.controller", domainPrefixedPathAt));
  if (parameters === undefined) return errors;
  const { scope, namespace } = parameters;
  errors.push(...validateReference(parameters, "spec.parameters"));
  errors.push(...optionalOneOf(scope, "spec.parameters.scope", ["Cluster", "Namespace"]));
  const at = "spec.parameters.namespace";
  const why = `\`parameters.scope\` is set to '${scope}'`;
  if (scope === "Namespace") {
    errors.push(...(namespace === undefined ? [required(at, why)] : validateDnsLabel(namespace, at)));
  }
  if (scope === "Cluster" && namespace !== undefined) errors.push(forbidden(at, why));
  return errors;
}

function validateHost(host: string, at: string): FieldError[] {
  return host.includes("*") ? each(wildcardSubdomain(host), at, host) : validateDnsSubdomain(host, at);
}

function validateRule({ host, http }: IngressRule, at: string): FieldError[] {
  return [
    ...(unset(host) ? [] : [...noIpAt(host, `${at}.host`), ...validateHost(host, `${at}.host`)]),
    ...(http !== undefined && (http.paths ?? []).length === 0 ? [required(`${at}.http.paths`)] : []),
    ...eachItem(http?.paths, `${at}.http.paths`, validatePath),
  ];
}

function validatePath({ path = "", pathType, backend }: HTTPIngressPath, at: string): FieldError[] {
  if (pathType === undefined) return [required(`${at}.pathType`, "pathType must be specified")];
  const literal = pathType === "Exact" || pathType === "Prefix";
  const mustBeAbsolute = literal || (pathType === "ImplementationSpecific" && path !== "");
  const problems = mustBeAbsolute && !path.startsWith("/") ? ["must be an absolute path"] : [];
  if (literal) {
    for (const part of ["//", "/./", "/../", "%2f", "%2F"]) {
      if (path.includes(part)) problems.push(`must not contain '${part}'`);
    }
    for (const end of ["/..", "/."]) if (path.endsWith(end)) problems.push(`cannot end with '${end}'`);
  }
  return [
    ...optionalOneOf(pathType, `${at}.pathType`, ["Exact", "ImplementationSpecific", "Prefix"]),
    ...each(problems, `${at}.path`, path),
    ...validateBackend(backend ?? {}, `${at}.backend`),
  ];
}

function validateBackend({ service, resource }: IngressBackend, at: string): FieldError[] {
  if (service === undefined) {
    return resource === undefined
      ? [invalid(at, "", "resource or service backend is required")]
      : validateReference(resource, `${at}.resource`);
  }
  if (resource !== undefined) return [invalid(at, "", "cannot set both resource and service backends")];
  const errors = validateRequired(service.name, `${at}.service.name`, validateDnsLabel);
  const { name = "", number = 0 } = service.port ?? {};
  if (name !== "" && number !== 0) errors.push(invalid(at, "", "cannot set both port name & port number"));
  else if (name !== "") errors.push(...portNumberOrName(name, `${at}.service.port.name`));
  else if (number !== 0) errors.push(...portNumberOrName(number, `${at}.service.port.number`));
  else errors.push(required(at, "port name or number is required"));
  return errors;
}

function validateReference({ apiGroup, kind, name }: TypedLocalObjectReference, at: string): FieldError[] {
  return [
    ...(apiGroup === undefined ? [] : validateDnsSubdomain(apiGroup, `${at}.apiGroup`)),
    ...validateRequired(kind, `${at}.kind`, pathSegmentAt),
    ...validateRequired(name, `${at}.name`, pathSegmentAt),
  ];
}
