import { defineResource, isReview, type ResourceInfo } from "../api/resources.ts";

/** The legacy top-level equivalent of `pods/binding`. */
export const bindings: ResourceInfo = defineResource("", "v1", "Binding", "bindings");

export const componentStatuses: ResourceInfo = defineResource("", "v1", "ComponentStatus", "componentstatuses", {
  namespaced: false,
  shortNames: ["cs"],
});

export function isCreateOnly(info: ResourceInfo): boolean {
  return info === bindings || isReview(info);
}

export function isStored(info: ResourceInfo): boolean {
  return info !== componentStatuses && !isCreateOnly(info);
}
