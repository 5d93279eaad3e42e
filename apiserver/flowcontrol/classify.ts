import type { FlowcontrolV1Subject, FlowSchemaSpec } from "../../api/gen/types.ts";
import type { User } from "../authn/user.ts";
import type { RequestInfo } from "../request_info.ts";

/** A FlowSchema used to classify requests. Those stored by earlier releases may lack required lists. */
export interface FlowSchemaEntry {
  readonly name: string;
  /** Empty for a default that is not stored yet. */
  readonly uid: string;
  readonly spec: FlowSchemaSpec;
}

export function sortByPrecedence(flows: readonly FlowSchemaEntry[]): FlowSchemaEntry[] {
  const precedence = ({ spec }: FlowSchemaEntry) => spec.matchingPrecedence ?? 1000;
  return [...flows].sort((a, b) => precedence(a) - precedence(b) || (a.name < b.name ? -1 : 1));
}

type Rules = NonNullable<FlowSchemaSpec["rules"]>[number];

export function rulesForUser({ spec }: FlowSchemaEntry, user: User): Rules[] {
  return (spec.rules ?? []).filter(({ subjects = [] }) => subjects.some((subject) => matchesSubject(subject, user)));
}

/** Returns whether any of the rules, already filtered by user, matches the request. */
export function matchesRequest(rules: readonly Rules[], info: RequestInfo): boolean {
  for (const { resourceRules, nonResourceRules } of rules) {
    if (info.kind === "resource") {
      for (const rule of resourceRules ?? []) if (matchesResource(rule, info)) return true;
    } else {
      const verb = info.method.toLowerCase();
      for (const { verbs, nonResourceURLs = [] } of nonResourceRules ?? []) {
        if (has(verbs, verb) && nonResourceURLs.some((pattern) => matchesPath(pattern, info.path))) return true;
      }
    }
  }
  return false;
}

const accountPrefix = "system:serviceaccount:";

function matchesSubject({ kind, user: named, group, serviceAccount }: FlowcontrolV1Subject, user: User): boolean {
  switch (kind) {
    case "User":
      return named?.name === "*" || named?.name === user.name;
    case "Group":
      return group?.name === "*" || user.groups.includes(group?.name ?? "");
    case "ServiceAccount": {
      if (serviceAccount === undefined || !user.name.startsWith(accountPrefix)) return false;
      const namespacePrefix = `${accountPrefix}${serviceAccount.namespace}:`;
      return user.name.startsWith(namespacePrefix) &&
        (serviceAccount.name === "*" || user.name.length === namespacePrefix.length + serviceAccount.name.length &&
            user.name.endsWith(serviceAccount.name));
    }
    default:
      return false;
  }
}

function has(list: readonly string[] | undefined, value: string): boolean {
  return list !== undefined && (list.includes(value) || list.includes("*"));
}

type ResourceRule = NonNullable<Rules["resourceRules"]>[number];

function matchesResource(rule: ResourceRule, info: Extract<RequestInfo, { kind: "resource" }>): boolean {
  if (!has(rule.verbs, info.verb) || !has(rule.apiGroups, info.info.group)) return false;
  const name = info.subresource === "" ? info.info.resource : `${info.info.resource}/${info.subresource}`;
  if (!has(rule.resources, name)) return false;
  const namespace = info.info.namespaced ? info.namespace : "";
  return namespace === "" ? rule.clusterScope === true : has(rule.namespaces, namespace);
}

/** Matches a path against a pattern such as `*`, `/healthz` or `/healthz/*`. Each covers the paths below it. */
function matchesPath(pattern: string, path: string): boolean {
  if (pattern === "*" || pattern === path) return true;
  return path.startsWith(pattern.replace(/\/?\*?$/, "/"));
}

/** Returns the name of the request's flow within its schema. */
export function distinguisher({ spec }: FlowSchemaEntry, user: User, info: RequestInfo): string {
  switch (spec.distinguisherMethod?.type) {
    case "ByUser":
      return user.name;
    case "ByNamespace":
      return info.kind === "resource" ? info.namespace : "";
    default:
      return "";
  }
}

const healthPath = /^\/(healthz|livez|readyz)(\/|$)/;

export function isHealthCheck(info: RequestInfo): boolean {
  return info.kind !== "resource" && info.method === "GET" && healthPath.test(info.path);
}
