import type { MutatingWebhook } from "../../../api/gen/types.ts";
import { matchesSelector, trySelectorFromObject } from "../../../api/labels.ts";
import { namespaces, type ResourceInfo } from "../../../api/resources.ts";
import type { AdmissionAttributes } from "../plugin.ts";

type Labels = Readonly<Record<string, string>>;
type Rule = NonNullable<MutatingWebhook["rules"]>[number];
/** The request-matching fields common to webhooks and policies. */
export type Matcher = Pick<MutatingWebhook, "matchPolicy" | "namespaceSelector" | "objectSelector"> & {
  readonly rules?: readonly Rule[];
};

type MatchedFields = Pick<AdmissionAttributes, "operation" | "info" | "subresource" | "namespace" | "object" | "old">;

/** Returns whether the resource configures admission. Those are exempt so that a broken one can be repaired. */
export function isAdmissionConfigResource({ group, resource }: ResourceInfo): boolean {
  return group === "admissionregistration.k8s.io" &&
    /^(mutating|validating)(webhookconfigurations|admissionpolic)/.test(resource);
}

/** Returns whether the rules and selectors match the write. `labelsOf` returns a namespace's labels. */
export function isMatched(matcher: Matcher, it: MatchedFields, labelsOf: (namespace: string) => Labels): boolean {
  return (matcher.rules ?? []).some((rule) => ruleMatches(rule, it)) && namespaceMatches(matcher, it, labelsOf) &&
    objectMatches(matcher, it);
}

/**
 * Returns the resource version to send to a webhook: the request's if a rule matches it, otherwise an equivalent one
 * unless `matchPolicy` is Exact. Returns null if the webhook does not match.
 */
export function matchedAs(
  matcher: Matcher,
  it: AdmissionAttributes,
  labelsOf: (namespace: string) => Labels,
  equivalents: (info: ResourceInfo) => readonly ResourceInfo[],
): ResourceInfo | null {
  if (isMatched(matcher, it, labelsOf)) return it.info;
  if (matcher.matchPolicy === "Exact") return null;
  return equivalents(it.info).find((info) => isMatched(matcher, { ...it, info }, labelsOf)) ?? null;
}

function has(list: readonly string[] | undefined, value: string): boolean {
  return list?.some((each) => each === "*" || each === value) === true;
}

export function ruleMatches(rule: Rule, it: MatchedFields): boolean {
  const { info, subresource } = it;
  const scope = rule.scope ?? "*";
  const ownScope = info.namespaced ? "Namespaced" : "Cluster";
  return has(rule.operations, it.operation) && has(rule.apiGroups, info.group) && has(rule.apiVersions, info.version) &&
    (scope === "*" || scope === ownScope) &&
    (rule.resources ?? []).some((each) => resourceMatches(each, info.resource, subresource));
}

/** Matches a pattern such as `pods` or `pods/status`. Either part may be the wildcard `*`. */
function resourceMatches(pattern: string, resource: string, subresource: string): boolean {
  const [name, sub = ""] = pattern.split("/");
  return (name === "*" || name === resource) && (sub === "*" || sub === subresource);
}

function namespaceMatches(matcher: Matcher, it: MatchedFields, labelsOf: (namespace: string) => Labels): boolean {
  const selector = trySelectorFromObject(matcher.namespaceSelector ?? {});
  if (selector === undefined || selector.length === 0) return true;
  if (it.info === namespaces) return matchesSelector(selector, (it.object ?? it.old)?.metadata?.labels ?? {});
  return it.namespace === "" || matchesSelector(selector, labelsOf(it.namespace));
}

function objectMatches(matcher: Matcher, it: MatchedFields): boolean {
  const selector = trySelectorFromObject(matcher.objectSelector ?? {});
  if (selector === undefined || selector.length === 0) return true;
  return [it.object, it.old].some((object) =>
    object !== null && matchesSelector(selector, object.metadata?.labels ?? {})
  );
}
