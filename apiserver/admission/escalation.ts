import type { KubeObject } from "../../api/meta.ts";
import { clusterRoleBindings, clusterRoles, type ResourceInfo, roleBindings, roles } from "../../api/resources.ts";
import { forbidden, notFound } from "../../api/status.ts";
import type { User } from "../authn/user.ts";
import { attributesOn } from "../authz/attributes.ts";
import type { Authorizer } from "../authz/authorizer.ts";
import type { AdmissionPluginDefinition } from "./plugin.ts";
import { superusers } from "../authz/decide.ts";
import { bindingOf, rulesOf } from "../authz/policy_objects.ts";
import { escalationText, missingRules, type PolicyRule } from "../authz/policy_rule.ts";
import { rulesFor, rulesOfRef } from "../authz/rbac.ts";
import { dig, equalJson, type Json, record } from "../../api/json_value.ts";

const group = "rbac.authorization.k8s.io";

/** Wildcard rules for all permissions. An aggregated ClusterRole could end up granting any of them. */
const wildcardRules: readonly PolicyRule[] = [
  { verbs: ["*"], apiGroups: ["*"], resources: ["*"], resourceNames: [], nonResourceURLs: [] },
  { verbs: ["*"], apiGroups: [], resources: [], resourceNames: [], nonResourceURLs: ["*"] },
];

/**
 * Prevents users from granting permissions that they lack, unless they have `escalate` on the role or `bind` on the
 * referenced role.
 * @see kubernetes pkg/registry/rbac, the policybased storages
 */
export const roleEscalation: AdmissionPluginDefinition = {
  name: "RoleEscalation",
  takesPart: "always",
  make: ({ authorizer }) => ({
    mutate({ info, object, old }, { user }) {
      if (object === null || info.group !== group) return;
      const write = { authorizer, user, info, object, old };
      if (info === roles || info === clusterRoles) checkRole(write);
      if (info === roleBindings || info === clusterRoleBindings) checkBinding(write);
    },
  }),
};

interface RbacWrite {
  readonly authorizer: Authorizer;
  readonly user: User;
  readonly info: ResourceInfo;
  readonly object: KubeObject;
  /** Null for a new object. */
  readonly old: KubeObject | null;
}

function checkRole(write: RbacWrite): void {
  const { user, info, object, old } = write;
  if (old !== null && (sameGrant(object, old) || isForCollectorOnly(object, old))) return;
  const { name = "", namespace = "" } = object.metadata ?? {};
  if (user.groups.includes(superusers) || isAllowed(write, "escalate", info, namespace, name)) return;
  const isAggregated = [object, old].some((it) => dig(it, "aggregationRule") !== undefined);
  const grantedRules = isAggregated ? wildcardRules : rulesOf(object);
  rejectEscalation(write, namespace, name, grantedRules);
}

function checkBinding(write: RbacWrite): void {
  const { authorizer, user, object, old } = write;
  if (old !== null && isForCollectorOnly(object, old)) return;
  if (user.groups.includes(superusers)) return;
  const { roleRef, name, namespace } = bindingOf(object);
  const roleResource = roleRef.kind === "Role" ? roles : clusterRoles;
  if (isAllowed(write, "bind", roleResource, namespace, roleRef.name)) return;
  const granted = rulesOfRef(authorizer.policy, roleRef, namespace);
  if (granted === null) throw notFound({ group, resource: roleResource.singular }, roleRef.name);
  rejectEscalation(write, namespace, name, granted);
}

function rejectEscalation(write: RbacWrite, namespace: string, name: string, granted: readonly PolicyRule[]): void {
  const { authorizer, user, info } = write;
  const { rules, error } = rulesFor(authorizer.policy, user, namespace);
  const missing = missingRules(rules, granted);
  if (missing.length === 0) return;
  const why = escalationText(user.name, user.groups, missing);
  throw forbidden(info, name, error === "" ? why : `${why}; resolution errors: [${error}]`);
}

function isAllowed({ authorizer, user }: RbacWrite, ...action: Parameters<typeof attributesOn>): boolean {
  return authorizer.decide(user, attributesOn(...action)).allowed;
}

function sameGrant(object: KubeObject, old: KubeObject): boolean {
  return equalJson(dig(object, "rules") ?? [], dig(old, "rules") ?? []) &&
    equalJson(dig(object, "aggregationRule") ?? null, dig(old, "aggregationRule") ?? null);
}

/** Returns whether only owner references and finalizers differ, as in a garbage collector's update. */
function isForCollectorOnly(object: KubeObject, old: KubeObject): boolean {
  return equalJson(withoutOwners(object), withoutOwners(old));
}

function withoutOwners(object: KubeObject): Json {
  const { ownerReferences: _owners, finalizers: _finalizers, managedFields: _fields, ...metadata } = record(
    object.metadata,
  );
  return { ...object, metadata };
}
