import type { Service, ServicePort } from "../../../api/gen/types.ts";
import type { Labels } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { apiVersionOf, type ResourceInfo } from "../../../api/resources.ts";
import type { ByHost } from "./hosts.ts";
import { type Rule, type Source, UnsupportedError } from "./rule.ts";
import { type LetterCase, toJavaScript } from "./regex_syntax.ts";
import { RuleTable } from "./rule_table.ts";
import type { Certificate, Site } from "./site.ts";

/** This module defines the input and the result of planning Ingresses and Gateways. */

export const controllerName = "sauropod.dev/ingress";

/** Looks up the objects that a plan depends on. Keys are `namespace/name`. */
export interface ObjectLookup {
  service(key: string): Readonly<Service> | undefined;
  /** Returns a Secret's certificate, or an error message if it has no valid one. */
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

/** Computes the desired status from the current one, to preserve other writers' entries and transition times. */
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

export function objectReferenceOf(info: ResourceInfo, { metadata }: KubeObject): Source {
  const { namespace = "", name = "", uid = "" } = metadata ?? {};
  return { apiVersion: apiVersionOf(info), kind: info.kind, namespace, name, uid };
}

/** Runs `work` for one object and turns an exception into a warning, so that one bad object cannot break the plan. */
export function isolateErrors(plan: Plan, about: Source, work: () => void): void {
  try {
    work();
  } catch (error) {
    plan.warnings.push({ about, reason: "ProcessingFailed", message: `The object may be invalid: ${error}` });
  }
}

/** Sorts objects in conflict precedence order: by age, then by `namespace/name`. */
export function oldestFirst<T extends KubeObject>(objects: readonly T[]): T[] {
  const keyOf = ({ metadata }: T) => `${metadata?.creationTimestamp} ${metadata?.namespace}/${metadata?.name}`;
  const keyed = objects.map((object) => ({ object, key: keyOf(object) }));
  return keyed.sort((a, b) => a.key < b.key ? -1 : 1).map(({ object }) => object);
}

/** Builds a rule table per host, and adds a warning for each rule that loses a conflict. */
export function buildRuleTables(rules: ByHost<readonly Rule[]>, plan: Plan): ByHost<RuleTable> {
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

/**
 * Finds a Service's TCP port by number or name. Returns an error message if there is none.
 * @param mode ingress-nginx also takes a target port, and many Ingresses rely on that
 */
export function findServicePort(
  lookup: ObjectLookup,
  service: string,
  wanted: number | string | undefined,
  mode: "port" | "orTargetPort" = "port",
): ServicePort | string {
  const spec = lookup.service(service)?.spec;
  if (spec === undefined) return `Service "${service}" not found`;
  // An ExternalName could expose hosts that only the controller can reach (CVE-2021-25740).
  if (spec.type === "ExternalName") return `Service "${service}" is of type ExternalName, which is not supported`;
  const ports = spec.ports?.filter(({ protocol = "TCP" }) => protocol === "TCP") ?? [];
  return ports.find(({ name, port }) => [name, port].includes(wanted)) ??
    ports.find(({ targetPort }) => mode === "orTargetPort" && targetPort === wanted) ??
    `Service "${service}" has no TCP port ${wanted}`;
}

export function speaksHttp2({ appProtocol }: ServicePort): boolean {
  return appProtocol === "kubernetes.io/h2c" || appProtocol === "grpc";
}

/** Ways to anchor an expression. ingress-nginx's way anchors only the first of its alternatives. */
const anchorings = {
  whole: (expression: string) => `^(?:${expression})$`,
  start: (expression: string) => `^(?:${expression})`,
  nginx: (expression: string) => `^${expression}`,
};

/** @throws UnsupportedError */
export function compileRegex(
  lookup: ObjectLookup,
  written: string,
  anchoring: keyof typeof anchorings,
  letterCase: LetterCase = "exact",
): RegExp {
  try {
    const expression = toJavaScript(written, { letterCase, isDecodedPath: anchoring !== "whole" });
    // Compile the bare expression first, because `a)|(b` would be valid inside the wrapping group.
    lookup.compile(expression);
    return lookup.compile(anchorings[anchoring](expression));
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    // V8's message quotes the translated expression before its reason.
    throw new UnsupportedError(`Invalid regular expression "${written}": ${error.message.split(": ").at(-1)}`);
  }
}
