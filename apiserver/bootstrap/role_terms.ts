import type { PolicyRule } from "../authz/policy_rule.ts";
import type { Subject } from "../authz/rbac.ts";

export interface DefaultRole {
  readonly name: string;
  /** "" for a ClusterRole. */
  readonly namespace: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly rules: readonly PolicyRule[];
  /** For an aggregated ClusterRole, the label that selects its source roles. A controller fills in the rules. */
  readonly aggregates?: string;
}

export interface DefaultBinding {
  readonly name: string;
  readonly namespace: string;
  readonly role: { readonly kind: "ClusterRole" | "Role"; readonly name: string };
  readonly subjects: readonly Subject[];
}

export const emptyRule = { verbs: [], apiGroups: [], resources: [], resourceNames: [], nonResourceURLs: [] } as const;

/** Builds a rule from space-separated lists. The group `core` stands for "". */
export function rule(verbs: string, groups: string, names: string, resourceNames: readonly string[] = []): PolicyRule {
  return {
    ...emptyRule,
    verbs: verbs.split(" "),
    apiGroups: groups.split(" ").map((group) => group === "core" ? "" : group),
    resources: names.split(" "),
    resourceNames,
  };
}

export function nonResourceRule(verbs: string, urls: string): PolicyRule {
  return { ...emptyRule, verbs: verbs.split(" "), nonResourceURLs: urls.split(" ") };
}

export const readVerbs = "get list watch";
export const writeVerbs = "create delete deletecollection patch update";
export const readWriteVerbs = "create delete deletecollection get list patch update watch";

export const eventRule = rule("create patch update", "core events.k8s.io", "events");
export const tokenReviewRule = rule("create", "authentication.k8s.io", "tokenreviews");
export const accessReviewRule = rule("create", "authorization.k8s.io", "subjectaccessreviews");

export function clusterRole(name: string, rules: readonly PolicyRule[], aggregateTo = ""): DefaultRole {
  return { name, namespace: "", labels: aggregateLabel(aggregateTo), rules };
}

export function aggregatedClusterRole(name: string, aggregateTo: string): DefaultRole {
  return { name, namespace: "", labels: aggregateLabel(aggregateTo), rules: [], aggregates: labelOf(name) };
}

function aggregateLabel(to: string): Record<string, string> {
  return to === "" ? {} : { [labelOf(to)]: "true" };
}

function labelOf(role: string): string {
  return `rbac.authorization.k8s.io/aggregate-to-${role}`;
}

export function user(name: string): Subject {
  return { kind: "User", name, namespace: "" };
}

export function group(name: string): Subject {
  return { kind: "Group", name, namespace: "" };
}

export function bind(role: string, subjects: readonly Subject[], name = role): DefaultBinding {
  return { name, namespace: "", role: { kind: "ClusterRole", name: role }, subjects };
}

export function bindRole(
  name: string,
  role: string,
  users: readonly string[],
  accounts: readonly string[],
): DefaultBinding {
  const subjects = [
    ...users.map(user),
    ...accounts.map((account) => ({ kind: "ServiceAccount", name: account, namespace: "kube-system" })),
  ];
  return { name, namespace: "kube-system", role: { kind: "Role", name: role }, subjects };
}
