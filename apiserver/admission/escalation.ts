import type { KubeObject } from "../../api/meta.ts";
import { clusterRoleBindings, clusterRoles, type ResourceInfo, roleBindings, roles } from "../../api/resources.ts";
import { forbidden, notFound } from "../../api/status.ts";
import type { User } from "../authn/user.ts";
import { resourceAttributes } from "../authz/attributes.ts";
import type { Authorizer } from "../authz/authorizer.ts";
import type { AdmissionPluginDefinition } from "./plugin.ts";
import { superuserGroup } from "../authz/decide.ts";
import { bindingOf, rulesOf } from "../authz/policy_objects.ts";
import { escalationText, missingRules, type PolicyRule } from "../authz/policy_rule.ts";
import { rulesFor, rulesOfRoleRef } from "../authz/rbac.ts";
import { asRecord, equalJson, getPath, items, type Json } from "../../api/json_value.ts";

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
    conclude({ info, object, old }, { user, request }) {
      if (object === null || info.group !== group) return;
      const nameInUrl = request?.kind === "resource" ? request.name : "";
      const write = { authorizer, user, info, nameInUrl, object, old };
      if (info === roles || info === clusterRoles) checkRole(write);
      if (info === roleBindings || info === clusterRoleBindings) checkBinding(write);
    },
  }),
};

interface RbacWrite {
  readonly authorizer: Authorizer;
  readonly user: User;
  readonly info: ResourceInfo;
  /** A POST has none, so a right to `escalate` that names roles does not cover it. */
  readonly nameInUrl: string;
  readonly object: KubeObject;
  /** Null for a new object. */
  readonly old: KubeObject | null;
}

function checkRole(write: RbacWrite): void {
  const { authorizer, user, info, nameInUrl, object, old } = write;
  // Even a label grants rights, because it can aggregate the role into another.
  if (old !== null && isForCollectorOnly(object, old)) return;
  const { name = "", namespace = "" } = object.metadata ?? {};
  if (user.groups.includes(superuserGroup) || isAllowed(write, "escalate", info, namespace, nameInUrl)) return;
  rejectEscalation(write, namespace, name, rulesOf(object));
  const isAggregated = [object, old].some((it) =>
    items(getPath(it, "aggregationRule", "clusterRoleSelectors")).length > 0
  );
  if (isAggregated && missingRules(rulesFor(authorizer.policy, user, "").rules, wildcardRules).length > 0) {
    throw forbidden(info, name, "must have cluster-admin privileges to use the aggregationRule");
  }
}

function checkBinding(write: RbacWrite): void {
  const { authorizer, user, object, old } = write;
  if (old !== null && isForCollectorOnly(object, old)) return;
  if (user.groups.includes(superuserGroup)) return;
  const { roleRef, name, namespace } = bindingOf(object);
  const roleResource = roleRef.kind === "Role" ? roles : clusterRoles;
  if (isAllowed(write, "bind", roleResource, namespace, roleRef.name)) return;
  const granted = rulesOfRoleRef(authorizer.policy, roleRef, namespace);
  if (granted === null) throw notFound(write.info, roleRef.name);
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

function isAllowed({ authorizer, user }: RbacWrite, ...action: Parameters<typeof resourceAttributes>): boolean {
  return authorizer.decide(user, resourceAttributes(...action)).allowed;
}

/** Returns whether only owner references and finalizers differ, as in a garbage collector's update. */
function isForCollectorOnly(object: KubeObject, old: KubeObject): boolean {
  return equalJson(withoutOwners(object), withoutOwners(old));
}

function withoutOwners(object: KubeObject): Json {
  const { ownerReferences: _owners, finalizers: _finalizers, managedFields: _fields, ...metadata } = asRecord(
    object.metadata,
  );
  return { ...object, metadata };
}
