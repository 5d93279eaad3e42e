import type { Service, ServicePort } from "../../../api/gen/types.ts";
import type { Labels } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { apiVersionOf, type ResourceInfo } from "../../../api/resources.ts";
import type { ByHost } from "./hosts.ts";
import { type Rule, type Source, UnsupportedError } from "./rule.ts";
import { RuleTable } from "./rule_table.ts";
import type { Certificate, Site } from "./site.ts";

/** This module defines the input and the result of planning Ingresses and Gateways. */

/** In IngressClasses and GatewayClasses. */
export const controllerName = "sauropod.dev/ingress";

/** Keys are `namespace/name`. */
export interface Lookup {
  service(key: string): Readonly<Service> | undefined;
  /** Returns a Secret's certificate, or a text that says why it has none. */
  certificate(key: string): Certificate | string;
  namespaceLabels(name: string): Labels | undefined;
  /** @throws SyntaxError */
  compile(expression: string): RegExp;
  /** The Service in front of the controller's own pods. */
  readonly own: Readonly<Service> | undefined;
  readonly nowMs: number;
}

export interface Warning {
  readonly about: Source;
  readonly reason: string;
  readonly message: string;
}

/** An object's status as it should be, given what it is: others write there too, and conditions keep their times. */
export type StatusChange = (status: unknown, nowMs: number) => unknown;

export interface Plan {
  /** The site at each of the pod's ports. */
  readonly sites: Map<number, Site>;
  /** The status to write for each object, by its UID. */
  readonly statuses: Map<string, StatusChange>;
  /** The Services of Gateways, by name. */
  readonly services: Map<string, Service>;
  readonly warnings: Warning[];
}

export function emptyPlan(): Plan {
  return { sites: new Map(), statuses: new Map(), services: new Map(), warnings: [] };
}

export function sourceOf(info: ResourceInfo, { metadata }: KubeObject): Source {
  const { namespace = "", name = "", uid = "" } = metadata ?? {};
  return { apiVersion: apiVersionOf(info), kind: info.kind, namespace, name, uid };
}

/** Plans one object. An exception becomes a warning about it: the plan is for all, and must not fail for one. */
export function confined(plan: Plan, about: Source, work: () => void): void {
  try {
    work();
  } catch (error) {
    plan.warnings.push({ about, reason: "ProcessingFailed", message: `The object may be invalid: ${error}` });
  }
}

/** The order in which objects win conflicts: by age, then by `namespace/name`. */
export function oldestFirst<T extends KubeObject>(objects: readonly T[]): T[] {
  const keyOf = ({ metadata }: T) => `${metadata?.creationTimestamp} ${metadata?.namespace}/${metadata?.name}`;
  const keyed = objects.map((object) => ({ object, key: keyOf(object) }));
  return keyed.sort((a, b) => a.key < b.key ? -1 : 1).map(({ object }) => object);
}

/** Tables of each host's rules; whoever loses a conflict is warned. */
export function tablesOf(rules: ByHost<readonly Rule[]>, plan: Plan): ByHost<RuleTable> {
  const tables = new Map<string, RuleTable>();
  for (const [host, ofHost] of rules) {
    const table = new RuleTable(ofHost);
    tables.set(host, table);
    for (const { rule: { source, match: { path } }, by: { source: winner } } of table.hidden) {
      const what = path.type === "rest" ? "the default backend" : `path "${path.value || "/"}"`;
      const message = `host "${host || "*"}" and ${what} is already defined in ${winner.kind} ` +
        `${winner.namespace}/${winner.name}, which takes precedence`;
      plan.warnings.push({ about: source, reason: "Conflicted", message });
    }
  }
  return tables;
}

/** A backend's port by its number or name; a text says why there is none. */
export function findPort(lookup: Lookup, service: string, wanted: number | string | undefined): ServicePort | string {
  const spec = lookup.service(service)?.spec;
  if (spec === undefined) return `Service "${service}" not found`;
  // It could name what only the controller reaches (CVE-2021-25740).
  if (spec.type === "ExternalName") return `Service "${service}" is of type ExternalName, which is not supported`;
  return spec.ports?.find(({ name, port, protocol = "TCP" }) => protocol === "TCP" && [name, port].includes(wanted)) ??
    `Service "${service}" has no TCP port ${wanted}`;
}

export function speaksHttp2({ appProtocol }: ServicePort): boolean {
  return appProtocol === "kubernetes.io/h2c" || appProtocol === "grpc";
}

/** @param of what of a text it has to match @throws UnsupportedError */
export function compile(lookup: Lookup, expression: string, of: "start" | "whole"): RegExp {
  try {
    // The expression is compiled alone first, because `a)|(b` would be valid within our brackets.
    lookup.compile(expression);
    return lookup.compile(`^(?:${expression})${of === "whole" ? "$" : ""}`);
  } catch (error) {
    throw error instanceof SyntaxError ? new UnsupportedError(error.message) : error;
  }
}
