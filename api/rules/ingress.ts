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
  labelAt,
  noIpAt,
  optionalOneOf,
  portNumberOrName,
  requiredAt,
  subdomainAt,
  unset,
} from "./common.ts";
import { pathSegmentAt } from "./schema_rules.ts";

export const ingressClassAnnotation = "kubernetes.io/ingress.class";
export const defaultIngressClassAnnotation = "ingressclass.kubernetes.io/is-default-class";
const controllerBytesMax = 250;

export function validateIngress({ metadata, spec = {} }: Ingress, old?: Ingress): FieldError[] {
  const { defaultBackend, rules = [], tls, ingressClassName } = spec;
  const annotated = metadata?.annotations?.[ingressClassAnnotation] ?? ingressClassName;
  const disagrees = old === undefined && ingressClassName !== undefined && annotated !== ingressClassName;
  return [
    ...(defaultBackend === undefined && rules.length === 0
      ? [invalid("spec", null, "either `defaultBackend` or `rules` must be specified")]
      : []),
    ...(defaultBackend === undefined ? [] : backendAt(defaultBackend, "spec.defaultBackend")),
    ...eachItem(rules, "spec.rules", ruleAt),
    ...eachItem(tls, "spec.tls", ({ hosts, secretName }, at) => [
      ...eachItem(hosts, `${at}.hosts`, hostAt),
      ...(unset(secretName) ? [] : subdomainAt(secretName, `${at}.secretName`)),
    ]),
    ...(ingressClassName === undefined ? [] : subdomainAt(ingressClassName, "spec.ingressClassName")),
    ...each(
      disagrees ? ["must match `ingressClassName` when both are specified"] : [],
      `annotations.${ingressClassAnnotation}`,
      annotated,
    ),
  ];
}

export function validateIngressClass({ spec = {} }: IngressClass): FieldError[] {
  const { controller = "", parameters } = spec;
  const errors = byteLength(controller) > controllerBytesMax ? [tooLong("spec.controller", controllerBytesMax)] : [];
  errors.push(...requiredAt(controller, "spec.controller", domainPrefixedPathAt));
  if (parameters === undefined) return errors;
  const { scope, namespace } = parameters;
  errors.push(...referenceAt(parameters, "spec.parameters"));
  errors.push(...optionalOneOf(scope, "spec.parameters.scope", ["Cluster", "Namespace"]));
  const at = "spec.parameters.namespace";
  const why = `\`parameters.scope\` is set to '${scope}'`;
  if (scope === "Namespace") errors.push(...(namespace === undefined ? [required(at, why)] : labelAt(namespace, at)));
  if (scope === "Cluster" && namespace !== undefined) errors.push(forbidden(at, why));
  return errors;
}

function hostAt(host: string, at: string): FieldError[] {
  return host.includes("*") ? each(wildcardSubdomain(host), at, host) : subdomainAt(host, at);
}

function ruleAt({ host, http }: IngressRule, at: string): FieldError[] {
  return [
    ...(unset(host) ? [] : [...noIpAt(host, `${at}.host`), ...hostAt(host, `${at}.host`)]),
    ...(http !== undefined && (http.paths ?? []).length === 0 ? [required(`${at}.http.paths`)] : []),
    ...eachItem(http?.paths, `${at}.http.paths`, pathAt),
  ];
}

function pathAt({ path = "", pathType, backend }: HTTPIngressPath, at: string): FieldError[] {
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
    ...backendAt(backend ?? {}, `${at}.backend`),
  ];
}

function backendAt({ service, resource }: IngressBackend, at: string): FieldError[] {
  if (service === undefined) {
    return resource === undefined
      ? [invalid(at, "", "resource or service backend is required")]
      : referenceAt(resource, `${at}.resource`);
  }
  if (resource !== undefined) return [invalid(at, "", "cannot set both resource and service backends")];
  const errors = requiredAt(service.name, `${at}.service.name`, labelAt);
  const { name = "", number = 0 } = service.port ?? {};
  if (name !== "" && number !== 0) errors.push(invalid(at, "", "cannot set both port name & port number"));
  else if (name !== "") errors.push(...portNumberOrName(name, `${at}.service.port.name`));
  else if (number !== 0) errors.push(...portNumberOrName(number, `${at}.service.port.number`));
  else errors.push(required(at, "port name or number is required"));
  return errors;
}

function referenceAt({ apiGroup, kind, name }: TypedLocalObjectReference, at: string): FieldError[] {
  return [
    ...(apiGroup === undefined ? [] : subdomainAt(apiGroup, `${at}.apiGroup`)),
    ...requiredAt(kind, `${at}.kind`, pathSegmentAt),
    ...requiredAt(name, `${at}.name`, pathSegmentAt),
  ];
}
