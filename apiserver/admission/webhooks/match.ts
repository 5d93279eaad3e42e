import type { MutatingWebhook } from "../../../api/gen/types.ts";
import { matchesSelector, trySelectorFromObject } from "../../../api/labels.ts";
import { namespaces, type ResourceInfo } from "../../../api/resources.ts";
import type { AdmissionAttributes } from "../plugin.ts";

type Labels = Readonly<Record<string, string>>;
/** Only the rules of policies have `resourceNames`. */
type Rule = NonNullable<MutatingWebhook["rules"]>[number] & { readonly resourceNames?: readonly string[] };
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
  return (matcher.rules ?? []).some((rule) => ruleMatches(rule, it)) &&
    selectorsMatch(matcher, it, labelsOf(it.namespace));
}

/** @param namespaceLabels are those of the write's namespace */
export function selectorsMatch(matcher: Matcher, it: MatchedFields, namespaceLabels: Labels): boolean {
  return namespaceMatches(matcher, it, namespaceLabels) && objectMatches(matcher, it);
}

/**
 * Returns the version of the resource in which rules match a write: the request's if possible, otherwise an equivalent
 * one unless `matchPolicy` is Exact. Returns null if none matches.
 */
export function matchedAs(
  { rules = [], matchPolicy }: Matcher,
  it: AdmissionAttributes,
  equivalents: () => readonly ResourceInfo[],
): ResourceInfo | null {
  const named = rules.filter(({ resourceNames = [] }) => resourceNames.length === 0 || resourceNames.includes(it.name));
  if (named.some((rule) => ruleMatches(rule, it))) return it.info;
  if (matchPolicy === "Exact" || named.length === 0) return null;
  const others = equivalents().filter((info) => it.subresource === "" || info.subresources.includes(it.subresource));
  return named.flatMap((rule) => others.filter((info) => ruleMatches(rule, { ...it, info })))[0] ?? null;
}

function has(list: readonly string[] | undefined, value: string): boolean {
  return list?.some((each) => each === "*" || each === value) === true;
}

function ruleMatches(rule: Rule, it: MatchedFields): boolean {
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

function namespaceMatches(matcher: Matcher, it: MatchedFields, labels: Labels): boolean {
  const selector = trySelectorFromObject(matcher.namespaceSelector ?? {});
  if (selector === undefined || selector.length === 0) return true;
  if (it.info !== namespaces) return it.namespace === "" || matchesSelector(selector, labels);
  // Only a write of the Namespace itself is judged by its new labels.
  return matchesSelector(selector, (it.subresource === "" ? it.object ?? it.old : it.old)?.metadata?.labels ?? {});
}

function objectMatches(matcher: Matcher, it: MatchedFields): boolean {
  const selector = trySelectorFromObject(matcher.objectSelector ?? {});
  if (selector === undefined || selector.length === 0) return true;
  // The options of a CONNECT have no metadata, so not even a selector for absent labels matches them.
  return it.operation !== "CONNECT" &&
    [it.object, it.old].some((object) => object !== null && matchesSelector(selector, object.metadata?.labels ?? {}));
}
