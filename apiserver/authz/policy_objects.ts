import { asRecord, asStrings, getPath, items, text } from "../../api/json_value.ts";
import type { PolicyRule } from "./policy_rule.ts";
import type { Binding } from "./rbac.ts";

export function rulesOf(object: unknown): PolicyRule[] {
  return items(getPath(object, "rules")).map((item) => {
    const rule = asRecord(item);
    return {
      verbs: asStrings(rule["verbs"]),
      apiGroups: asStrings(rule["apiGroups"]),
      resources: asStrings(rule["resources"]),
      resourceNames: asStrings(rule["resourceNames"]),
      nonResourceURLs: asStrings(rule["nonResourceURLs"]),
    };
  });
}

export function bindingOf(object: unknown): Binding {
  return {
    namespace: text(getPath(object, "metadata", "namespace")),
    name: text(getPath(object, "metadata", "name")),
    roleRef: { kind: text(getPath(object, "roleRef", "kind")), name: text(getPath(object, "roleRef", "name")) },
    subjects: items(getPath(object, "subjects")).map((item) => {
      const subject = asRecord(item);
      return { kind: text(subject["kind"]), name: text(subject["name"]), namespace: text(subject["namespace"]) };
    }),
  };
}

/** Converts a rule to its API representation, omitting empty lists other than `verbs`. */
export function ruleObject(rule: PolicyRule): Record<string, readonly string[]> {
  const { apiGroups, resources, resourceNames, nonResourceURLs, verbs } = rule;
  const lists = { apiGroups, nonResourceURLs, resourceNames, resources, verbs };
  return Object.fromEntries(Object.entries(lists).filter(([name, list]) => name === "verbs" || list.length > 0));
}
