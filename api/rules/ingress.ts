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
import { wildcardSubdomainProblems } from "../names.ts";
import {
  each,
  unset,
  validateDnsLabel,
  validateDnsSubdomain,
  validateDomainPrefixedPath,
  validateEach,
  validateNotIpAddress,
  validateOptionalOneOf,
  validatePortNumberOrName,
  validateRequired,
} from "./common.ts";
import { validatePathSegment } from "./schema_rules.ts";
import type { Features } from "../versions/mod.ts";
import type { RuleContext } from "./types.ts";
import { serviceNameRule } from "./meta.ts";

export const ingressClassAnnotation = "kubernetes.io/ingress.class";
export const defaultIngressClassAnnotation = "ingressclass.kubernetes.io/is-default-class";
const controllerBytesMax = 250;

export function validateIngress(
  { metadata, spec = {} }: Ingress,
  old: Ingress | undefined,
  { features }: RuleContext,
): FieldError[] {
  const { defaultBackend, rules = [], tls, ingressClassName } = spec;
  const annotatedClass = metadata?.annotations?.[ingressClassAnnotation] ?? ingressClassName;
  const hasClassConflict = old === undefined && ingressClassName !== undefined && annotatedClass !== ingressClassName;
  return [
    ...(defaultBackend === undefined && rules.length === 0
      ? [invalid("spec", null, "either `defaultBackend` or `rules` must be specified")]
      : []),
    ...(defaultBackend === undefined ? [] : validateBackend(defaultBackend, "spec.defaultBackend", features)),
    ...validateEach(rules, "spec.rules", (rule, at) => validateRule(rule, at, features)),
    ...validateEach(tls, "spec.tls", ({ hosts, secretName }, at) => [
      ...validateEach(hosts, `${at}.hosts`, validateHost),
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
  errors.push(...validateRequired(controller, "spec.controller", validateDomainPrefixedPath));
  if (parameters === undefined) return errors;
  const { scope, namespace } = parameters;
  errors.push(...validateReference(parameters, "spec.parameters"));
  errors.push(...validateOptionalOneOf(scope, "spec.parameters.scope", ["Cluster", "Namespace"]));
  const at = "spec.parameters.namespace";
  const why = `\`parameters.scope\` is set to '${scope}'`;
  if (scope === "Namespace") {
    errors.push(...(namespace === undefined ? [required(at, why)] : validateDnsLabel(namespace, at)));
  }
  if (scope === "Cluster" && namespace !== undefined) errors.push(forbidden(at, why));
  return errors;
}

function validateHost(host: string, at: string): FieldError[] {
  return host.includes("*") ? each(wildcardSubdomainProblems(host), at, host) : validateDnsSubdomain(host, at);
}

function validateRule({ host, http }: IngressRule, at: string, features: Features): FieldError[] {
  return [
    ...(unset(host) ? [] : [...validateNotIpAddress(host, `${at}.host`), ...validateHost(host, `${at}.host`)]),
    ...(http !== undefined && (http.paths ?? []).length === 0 ? [required(`${at}.http.paths`)] : []),
    ...validateEach(http?.paths, `${at}.http.paths`, (path, at) => validatePath(path, at, features)),
  ];
}

function validatePath({ path = "", pathType, backend }: HTTPIngressPath, at: string, features: Features): FieldError[] {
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
    ...validateOptionalOneOf(pathType, `${at}.pathType`, ["Exact", "ImplementationSpecific", "Prefix"]),
    ...each(problems, `${at}.path`, path),
    ...validateBackend(backend ?? {}, `${at}.backend`, features),
  ];
}

function validateBackend({ service, resource }: IngressBackend, at: string, features: Features): FieldError[] {
  if (service === undefined) {
    return resource === undefined
      ? [invalid(at, "", "resource or service backend is required")]
      : validateReference(resource, `${at}.resource`);
  }
  if (resource !== undefined) return [invalid(at, "", "cannot set both resource and service backends")];
  const errors = validateRequired(
    service.name,
    `${at}.service.name`,
    (name, path) => each(serviceNameRule(features)(name), path, name),
  );
  const { name = "", number = 0 } = service.port ?? {};
  if (name !== "" && number !== 0) errors.push(invalid(at, "", "cannot set both port name & port number"));
  else if (name !== "") errors.push(...validatePortNumberOrName(name, `${at}.service.port.name`));
  else if (number !== 0) errors.push(...validatePortNumberOrName(number, `${at}.service.port.number`));
  else errors.push(required(at, "port name or number is required"));
  return errors;
}

function validateReference({ apiGroup, kind, name }: TypedLocalObjectReference, at: string): FieldError[] {
  return [
    ...(apiGroup === undefined ? [] : validateDnsSubdomain(apiGroup, `${at}.apiGroup`)),
    ...validateRequired(kind, `${at}.kind`, validatePathSegment),
    ...validateRequired(name, `${at}.name`, validatePathSegment),
  ];
}
