import { compareStrings, quote } from "../../api/go_text.ts";
import type { User } from "../authn/user.ts";
import type { Attributes, Decision } from "./attributes.ts";
import { type PolicyRule, ruleAllows } from "./policy_rule.ts";

export interface Subject {
  /** `User`, `Group` or `ServiceAccount`. Other kinds never match. */
  readonly kind: string;
  readonly name: string;
  /** The namespace of a ServiceAccount; "" means the binding's namespace. */
  readonly namespace: string;
}

export interface RoleRef {
  readonly kind: string;
  readonly name: string;
}

export interface Binding {
  /** "" for a ClusterRoleBinding. */
  readonly namespace: string;
  readonly name: string;
  readonly roleRef: RoleRef;
  readonly subjects: readonly Subject[];
}

/** An index entry that pairs a binding with one of its subjects. */
interface Grant {
  readonly order: number;
  readonly binding: Binding;
  readonly subject: Subject;
}

type Grants = ReadonlyMap<string, readonly Grant[]>;

/** Bindings of one kind by namespace ("" for cluster-wide ones), then by subject. */
export type BindingIndex = ReadonlyMap<string, Grants>;

/** Rules by `namespace/name` for Roles, by name for ClusterRoles. */
export type RuleTable = ReadonlyMap<string, readonly PolicyRule[]>;

/** The roles and bindings that RBAC evaluates. Each field is replaced independently when its objects change. */
export interface Policy {
  readonly roles: RuleTable;
  readonly clusterRoles: RuleTable;
  readonly roleBindings: BindingIndex;
  readonly clusterRoleBindings: BindingIndex;
}

export const emptyPolicy: Policy = {
  roles: new Map(),
  clusterRoles: new Map(),
  roleBindings: new Map(),
  clusterRoleBindings: new Map(),
};

/** Indexes bindings by namespace and subject. `bindings` must be in evaluation order. */
export function indexBindings(bindings: readonly Binding[]): BindingIndex {
  const index = new Map<string, Map<string, Grant[]>>();
  for (const [order, binding] of bindings.entries()) {
    const grants = index.getOrInsertComputed(binding.namespace, () => new Map());
    for (const subject of binding.subjects) {
      const key = keyOfSubject(subject, binding.namespace);
      if (key === null) continue;
      grants.getOrInsert(key, []).push({ order, binding, subject });
    }
  }
  return index;
}

function keyOfSubject(subject: Subject, bindingNamespace: string): string | null {
  switch (subject.kind) {
    case "User":
      return `u:${subject.name}`;
    case "Group":
      return `g:${subject.name}`;
    case "ServiceAccount": {
      const namespace = subject.namespace !== "" ? subject.namespace : bindingNamespace;
      return namespace === "" ? null : `u:system:serviceaccount:${namespace}:${subject.name}`;
    }
    default:
      return null;
  }
}

/** Checks ClusterRoleBindings, then the namespace's RoleBindings, and allows on the first matching rule. */
export function authorizeByRbac(policy: Policy, user: User, it: Attributes): Decision {
  const missing: string[] = [];
  for (const grant of grantsOf(policy, user, it.kind === "resource" ? it.namespace : "")) {
    const rules = rulesOfRoleRef(policy, grant.binding.roleRef, grant.binding.namespace);
    if (rules === null) missing.push(missingRoleText(grant.binding.roleRef));
    else if (rules.some((rule) => ruleAllows(rule, it))) {
      return { allowed: true, reason: `RBAC: allowed by ${describe(grant)}` };
    }
  }
  return { allowed: false, reason: missing.length === 0 ? "" : `RBAC: ${aggregate(missing)}` };
}

export interface ResolvedRules {
  readonly rules: readonly PolicyRule[];
  /** The error message for bound roles that do not exist, or "". */
  readonly error: string;
}

export function rulesFor(policy: Policy, user: User, namespace: string): ResolvedRules {
  const found: PolicyRule[] = [];
  const missing: string[] = [];
  for (const { binding } of grantsOf(policy, user, namespace)) {
    const rules = rulesOfRoleRef(policy, binding.roleRef, binding.namespace);
    if (rules === null) missing.push(missingRoleText(binding.roleRef));
    else found.push(...rules);
  }
  return { rules: found, error: missing.length === 0 ? "" : aggregate(missing) };
}

export function rulesOfRoleRef(policy: Policy, ref: RoleRef, namespace: string): readonly PolicyRule[] | null {
  const rules = ref.kind === "Role" ? policy.roles.get(`${namespace}/${ref.name}`) : policy.clusterRoles.get(ref.name);
  return rules ?? null;
}

function grantsOf(policy: Policy, user: User, namespace: string): Grant[] {
  const keys = [`u:${user.name}`, ...user.groups.map((group) => `g:${group}`)];
  const clusterWide = collect(policy.clusterRoleBindings.get(""), keys);
  return namespace === "" ? clusterWide : clusterWide.concat(collect(policy.roleBindings.get(namespace), keys));
}

/** Returns the grants for the subject `keys` in binding order, keeping each binding's first matching subject. */
function collect(grants: Grants | undefined, keys: readonly string[]): Grant[] {
  if (grants === undefined) return [];
  const byOrder = new Map<number, Grant>();
  for (const key of keys) {
    for (const grant of grants.get(key) ?? []) {
      const existingGrant = byOrder.get(grant.order);
      const { subjects } = grant.binding;
      if (existingGrant === undefined || subjects.indexOf(grant.subject) < subjects.indexOf(existingGrant.subject)) {
        byOrder.set(grant.order, grant);
      }
    }
  }
  return [...byOrder.values()].sort((a, b) => a.order - b.order);
}

function missingRoleText(ref: RoleRef): string {
  const resource = ref.kind === "Role" ? "role" : "clusterrole";
  return `${resource}.rbac.authorization.k8s.io ${quote(ref.name)} not found`;
}

/** Formats errors like Kubernetes' Aggregate: deduplicated, and in brackets if there are several. */
function aggregate(errors: readonly string[]): string {
  const unique = [...new Set(errors)];
  return unique.length === 1 ? unique[0] as string : `[${unique.join(", ")}]`;
}

function describe({ binding, subject }: Grant): string {
  const { kind, name } = binding.roleRef;
  const subjectText = subject.kind === "ServiceAccount"
    ? `${subject.name}/${subject.namespace !== "" ? subject.namespace : binding.namespace}`
    : subject.name;
  const bindingText = binding.namespace === ""
    ? `ClusterRoleBinding ${quote(binding.name)}`
    : `RoleBinding ${quote(`${binding.name}/${binding.namespace}`)}`;
  return `${bindingText} of ${kind} ${quote(name)} to ${subject.kind} ${quote(subjectText)}`;
}

export function byNamespaceAndName(a: Binding, b: Binding): number {
  return compareStrings(a.namespace, b.namespace) || compareStrings(a.name, b.name);
}
