import { hasCondition } from "./conditions.ts";
import type { CustomResourceDefinition, CustomResourceDefinitionVersion } from "./gen/types.ts";
import type { ResourceInfo } from "./resources.ts";

export function versionInfo(
  definition: CustomResourceDefinition,
  version: CustomResourceDefinitionVersion,
): ResourceInfo {
  const { group, scope } = definition.spec;
  const names = definition.status?.acceptedNames ?? definition.spec.names;
  const { status, scale } = version.subresources ?? {};
  return {
    group,
    version: version.name,
    resource: names.plural,
    singular: names.singular ?? names.kind.toLowerCase(),
    kind: names.kind,
    listKind: names.listKind ?? `${names.kind}List`,
    namespaced: scope === "Namespaced",
    shortNames: names.shortNames ?? [],
    categories: names.categories ?? [],
    subresources: [...(scale === undefined ? [] : ["scale"]), ...(status === undefined ? [] : ["status"])],
    type: `${group.split(".").reverse().join(".")}.${version.name}.${names.kind}`,
  };
}

/** Returns the version to list a CRD's objects by: the storage version if served, else the first served, or null. */
export function preferredVersionInfo(definition: CustomResourceDefinition): ResourceInfo | null {
  if (!hasCondition(definition, "Established")) return null;
  const servedVersions = definition.spec.versions.filter((version) => version.served);
  const version = servedVersions.find((each) => each.storage) ?? servedVersions[0];
  return version === undefined ? null : versionInfo(definition, version);
}
