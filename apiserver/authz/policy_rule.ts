import { compareStrings, quote } from "../../api/go_text.ts";
import type { Attributes } from "./attributes.ts";

/** An rbac.authorization.k8s.io/v1 PolicyRule, with missing lists normalized to empty ones. */
export interface PolicyRule {
  readonly verbs: readonly string[];
  readonly apiGroups: readonly string[];
  /** Each entry is like `pods`, `pods/log` or `*`. A `*` before `/scale` matches that subresource everywhere. */
  readonly resources: readonly string[];
  /** An empty list matches every name. */
  readonly resourceNames: readonly string[];
  /** `*`, a path, or a prefix that ends in `*`. */
  readonly nonResourceURLs: readonly string[];
}

/** Returns whether the rule allows the request. @see kubernetes pkg/apis/rbac/v1/evaluation_helpers.go */
export function ruleAllows(rule: PolicyRule, it: Attributes): boolean {
  if (!hasOrAll(rule.verbs, it.verb)) return false;
  if (it.kind === "path") return rule.nonResourceURLs.some((url) => urlCovers(url, it.path));
  return hasOrAll(rule.apiGroups, it.group) &&
    rule.resources.some((resource) => resourceMatches(resource, it.resource, it.subresource)) &&
    (rule.resourceNames.length === 0 || rule.resourceNames.includes(it.name));
}

function hasOrAll(list: readonly string[], wanted: string): boolean {
  return list.includes("*") || list.includes(wanted);
}

function resourceMatches(granted: string, resource: string, subresource: string): boolean {
  if (granted === "*") return true;
  if (subresource === "") return granted === resource;
  return granted === `${resource}/${subresource}` || granted === `*/${subresource}`;
}

function urlCovers(granted: string, path: string): boolean {
  if (granted === "*" || granted === path) return true;
  return granted.endsWith("*") && path.startsWith(granted.replace(/\*+$/, ""));
}

/**
 * Returns the parts of `wanted` that `held` does not cover, split into single permissions.
 * @see kubernetes component-helpers/auth/rbac/validation/policy_comparator.go
 */
export function missingRules(held: readonly PolicyRule[], wanted: readonly PolicyRule[]): PolicyRule[] {
  return wanted.flatMap(splitRule).filter((piece) => !held.some((rule) => covers(rule, piece)));
}

/** Splits a rule into rules with a single group, resource, verb and name, or a single URL and verb. */
function splitRule(rule: PolicyRule): PolicyRule[] {
  const found: PolicyRule[] = [];
  const names = rule.resourceNames.length === 0 ? [[]] : rule.resourceNames.map((name) => [name]);
  for (const group of rule.apiGroups) {
    for (const resource of rule.resources) {
      for (const verb of rule.verbs) {
        for (const resourceNames of names) {
          found.push({ verbs: [verb], apiGroups: [group], resources: [resource], resourceNames, nonResourceURLs: [] });
        }
      }
    }
  }
  for (const url of rule.nonResourceURLs) {
    for (const verb of rule.verbs) {
      found.push({ verbs: [verb], apiGroups: [], resources: [], resourceNames: [], nonResourceURLs: [url] });
    }
  }
  return found;
}

/** Returns whether `held` covers a single-permission rule. A `*` in `piece` is covered only by `*`. */
function covers(held: PolicyRule, piece: PolicyRule): boolean {
  return piece.verbs.every((verb) => hasOrAll(held.verbs, verb)) &&
    piece.apiGroups.every((group) => hasOrAll(held.apiGroups, group)) &&
    piece.resources.every((resource) => resourceCovers(held.resources, resource)) &&
    piece.nonResourceURLs.every((url) => held.nonResourceURLs.some((own) => urlCovers(own, url))) &&
    (held.resourceNames.length === 0 ||
      (piece.resourceNames.length > 0 && piece.resourceNames.every((name) => held.resourceNames.includes(name))));
}

function resourceCovers(held: readonly string[], resource: string): boolean {
  if (hasOrAll(held, resource)) return true;
  const slash = resource.indexOf("/");
  return slash >= 0 && held.includes(`*/${resource.slice(slash + 1)}`);
}

/** Merges rules that differ only in their verbs, to shorten error messages. */
export function compactRules(rules: readonly PolicyRule[]): PolicyRule[] {
  const simpleRules = new Map<string, PolicyRule & { verbs: string[] }>();
  const found: PolicyRule[] = [];
  for (const rule of rules) {
    const isSimple = rule.apiGroups.length === 1 && rule.resources.length === 1 && rule.resourceNames.length <= 1 &&
      rule.nonResourceURLs.length === 0;
    if (!isSimple) {
      found.push(rule);
      continue;
    }
    const key = JSON.stringify([rule.apiGroups, rule.resources, rule.resourceNames]);
    const existingRule = simpleRules.get(key);
    if (existingRule !== undefined) {
      for (const verb of rule.verbs) if (!existingRule.verbs.includes(verb)) existingRule.verbs.push(verb);
      continue;
    }
    const ruleCopy = { ...rule, verbs: [...rule.verbs] };
    simpleRules.set(key, ruleCopy);
    found.push(ruleCopy);
  }
  return found;
}

/** `{APIGroups:[""], Resources:["pods"], Verbs:["get" "list"]}`, as upstream prints a rule. */
function ruleText(rule: PolicyRule): string {
  const part = (name: string, list: readonly string[]) => list.length === 0 ? [] : [`${name}:${quotedList(list)}`];
  const parts = [
    ...part("APIGroups", rule.apiGroups),
    ...part("Resources", rule.resources),
    ...part("NonResourceURLs", rule.nonResourceURLs),
    ...part("ResourceNames", rule.resourceNames),
    ...part("Verbs", rule.verbs),
  ];
  return `{${parts.join(", ")}}`;
}

/** Formats a list like Go's `%q`. */
function quotedList(list: readonly string[]): string {
  return `[${list.map(quote).join(" ")}]`;
}

/** Formats upstream's privilege escalation error. `missing` must not be empty. */
export function escalationText(user: string, groups: readonly string[], missing: readonly PolicyRule[]): string {
  const lines = [...new Set(compactRules(missing).map(ruleText))].sort(compareStrings);
  return `user ${quote(user)} (groups=${quotedList(groups)}) is attempting to grant RBAC permissions not currently ` +
    `held:\n${lines.join("\n")}`;
}
