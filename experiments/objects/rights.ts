import type { Role, RoleBinding } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { resources as builtInResources } from "../../api/resources.ts";
import { ofKind } from "./objects.ts";

/** Whether the manifests give anyone the right to create such objects, so that one of their pods may do it. */
export function mayCreate(objects: readonly KubeObject[], resource: string): boolean {
  return grants(objects, "create", resource);
}

/** Whether the manifests give anyone a right. */
export function grants(objects: readonly KubeObject[], verb: string, resource: string): boolean {
  const rules = ["Role", "ClusterRole"].flatMap((kind) => ofKind<Role>(objects, kind)).flatMap(({ rules = [] }) =>
    rules
  );
  const bindings = ["RoleBinding", "ClusterRoleBinding"].flatMap((kind) => ofKind<RoleBinding>(objects, kind));
  const lists = (list: readonly string[] = [], item: string) => list.includes(item) || list.includes("*");
  const group = builtInResources.find((each) => each.resource === resource)?.group ?? "";
  return rules.some(({ apiGroups, verbs, resources }) =>
    lists(apiGroups, group) && lists(verbs, verb) && lists(resources, resource)
  ) ||
    bindings.some(({ roleRef }) => /^(cluster-admin|admin|edit)$/.test(roleRef.name));
}
