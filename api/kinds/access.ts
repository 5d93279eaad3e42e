/** Defines the RBAC kinds. @see kubernetes pkg/apis/rbac/v1/defaults.go and validation */
import { type FieldError, invalid, notSupported, required } from "../field_errors.ts";
import type {
  AggregationRule,
  ClusterRole,
  ClusterRoleBinding,
  PolicyRule,
  RbacV1Subject,
  Role,
  RoleBinding,
} from "../gen/types.ts";
import { asRecord, equalJson, getPath, items, type Json, text } from "../json_value.ts";
import { validateLabelSelector } from "../labels.ts";
import { clusterRoleBindings, clusterRoles, roleBindings, roles } from "../resources.ts";
import {
  unset,
  validateDnsSubdomain,
  validateEach,
  validateOptionalOneOf,
  validateRequired,
  validateRequiredFields,
} from "../rules/common.ts";
import { pathSegmentNameProblems, type SchemaRuleOptions, validatePathSegment } from "../rules/schema_rules.ts";
import { age, nameOf } from "../table/cells.ts";
import { columns, type Printer } from "../table/columns.ts";
import { defineKind } from "./kind.ts";

const rbacGroup = "rbac.authorization.k8s.io";

const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "r" } as const;

export const role = defineKind<Role>(roles, {
  createsOnUpdate: true,
  example: { rules: [{ apiGroups: [""], resources: ["pods"], verbs: ["get"] }] },
  rules: {
    name: pathSegmentNameProblems,
    check: (object) => (object.rules ?? []).flatMap((rule, at) => validateRule(rule, true, `rules[${at}]`)),
  },
});

export const clusterRole = defineKind<ClusterRole>(clusterRoles, {
  createsOnUpdate: true,
  rules: {
    name: pathSegmentNameProblems,
    check: ({ rules, aggregationRule }) => [
      ...validateEach(rules, "rules", (rule, at) => validateRule(rule, false, at)),
      ...aggregationRule === undefined ? [] : validateAggregation(aggregationRule),
    ],
  },
});

export const roleBinding = defineKind<RoleBinding>(roleBindings, {
  createsOnUpdate: true,
  example: { roleRef },
  rules: bindingRules(["Role", "ClusterRole"]),
  printer: bindingPrinter(),
});

export const clusterRoleBinding = defineKind<ClusterRoleBinding>(clusterRoleBindings, {
  createsOnUpdate: true,
  example: { roleRef },
  rules: bindingRules(["ClusterRole"]),
  printer: bindingPrinter(),
});

/** @param kinds the kinds that `roleRef` may refer to */
function bindingRules(kinds: readonly string[]): SchemaRuleOptions<ClusterRoleBinding> {
  return {
    name: pathSegmentNameProblems,
    setDefaults(binding) {
      if (binding.roleRef !== undefined && unset(binding.roleRef.apiGroup)) binding.roleRef.apiGroup = rbacGroup;
      for (const subject of binding.subjects ?? []) {
        if (unset(subject.apiGroup) && (subject.kind === "User" || subject.kind === "Group")) {
          subject.apiGroup = rbacGroup;
        }
      }
    },
    check(object) {
      const { roleRef, subjects } = object;
      return [
        ...validateOptionalOneOf(roleRef.apiGroup, "roleRef.apiGroup", [rbacGroup]),
        ...validateOptionalOneOf(roleRef.kind, "roleRef.kind", kinds),
        ...validateRequired(roleRef.name, "roleRef.name", validatePathSegment),
        ...validateEach(subjects, "subjects", (subject, at) => [
          ...validateRequiredFields(subject, at, "name"),
          ...validateSubject(subject, kinds.includes("Role"), at),
        ]),
      ];
    },
    checkUpdate({ roleRef }, old) {
      if (equalJson(roleRef, old.roleRef)) return [];
      // Upstream prints its internal type, whose fields have no JSON names.
      const printedRoleRef = { APIGroup: roleRef.apiGroup, Kind: roleRef.kind, Name: roleRef.name };
      return [invalid("roleRef", printedRoleRef, "cannot change roleRef")];
    },
  };
}

function bindingPrinter(): Printer {
  return {
    columns: columns("Name", "Role", "Age", "Users*", "Groups*", "ServiceAccounts*"),
    cells: (it, now) => {
      const subjects = items(it["subjects"]).map(asRecord);
      const names = (kind: string, show: (subject: Json) => string) =>
        subjects.filter((subject) => subject["kind"] === kind).map(show).join(", ");
      const nameIn = (subject: Json) => text(subject["name"]);
      return [
        nameOf(it),
        `${text(getPath(it, "roleRef", "kind"))}/${text(getPath(it, "roleRef", "name"))}`,
        age(it, now),
        names("User", nameIn),
        names("Group", nameIn),
        names("ServiceAccount", (subject) => `${text(subject["namespace"])}/${nameIn(subject)}`),
      ];
    },
  };
}

function validateAggregation({ clusterRoleSelectors: selectors }: AggregationRule): FieldError[] {
  const path = "aggregationRule.clusterRoleSelectors";
  if (selectors === undefined) {
    return [required(path, "at least one clusterRoleSelector required if aggregationRule is non-nil")];
  }
  return validateEach(selectors, path, (selector, at) => {
    const errors = validateLabelSelector(selector, at);
    return errors.length === 0 ? errors : [...errors, invalid(at, null, "invalid label selector.")];
  });
}

function validateSubject(subject: RbacV1Subject, namespaced: boolean, path: string): FieldError[] {
  switch (subject.kind) {
    case "ServiceAccount": {
      const errors = unset(subject.name) ? [] : validateDnsSubdomain(subject.name, `${path}.name`);
      if (!namespaced && unset(subject.namespace)) errors.push(required(`${path}.namespace`));
      if (!unset(subject.apiGroup)) errors.push(notSupported(`${path}.apiGroup`, subject.apiGroup, [""]));
      return errors;
    }
    case "User":
    case "Group":
      if (subject.apiGroup === rbacGroup) return [];
      return [notSupported(`${path}.apiGroup`, subject.apiGroup ?? "", [rbacGroup])];
    default:
      return [notSupported(`${path}.kind`, subject.kind ?? "", ["ServiceAccount", "User", "Group"])];
  }
}

function validateRule(rule: PolicyRule, namespaced: boolean, path: string): FieldError[] {
  const errors: FieldError[] = [];
  if ((rule.verbs ?? []).length === 0) {
    errors.push(required(`${path}.verbs`, "verbs must contain at least one value"));
  }
  if ((rule.nonResourceURLs ?? []).length > 0) {
    const at = `${path}.nonResourceURLs`;
    if (namespaced) {
      errors.push(invalid(at, rule.nonResourceURLs, "namespaced rules cannot apply to non-resource URLs"));
    }
    if ([rule.apiGroups, rule.resources, rule.resourceNames].some((list) => (list ?? []).length > 0)) {
      const text = "rules cannot apply to both regular resources and non-resource URLs";
      errors.push(invalid(at, rule.nonResourceURLs, text));
    }
    return errors;
  }
  if ((rule.apiGroups ?? []).length === 0) {
    errors.push(required(`${path}.apiGroups`, "resource rules must supply at least one api group"));
  }
  if ((rule.resources ?? []).length === 0) {
    errors.push(required(`${path}.resources`, "resource rules must supply at least one resource"));
  }
  return errors;
}
