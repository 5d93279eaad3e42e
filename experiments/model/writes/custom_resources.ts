/** Checks an application's CRDs, and its custom resources against the CRDs that will be in force. */
import type { CustomResourceDefinition as Definition } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { groupOf, isBuiltIn, nameOf, ofKind } from "../../objects/objects.ts";
import { isHook } from "../helm/hooks.ts";
import type { Release } from "../helm/releases.ts";
import { type Mention, type Remark, remarkOn } from "../remark.ts";
import { CustomChecks } from "./custom_checks.ts";
import type { InMemoryApiServer } from "./in_memory_apiserver.ts";

export function definitionsIn(objects: readonly KubeObject[]): Map<string, Definition> {
  return new Map(
    ofKind<Definition>(objects, "CustomResourceDefinition").map((each) => [
      `${each.spec.names.kind}.${each.spec.group}`,
      each,
    ]),
  );
}

/** Returns the CRD of a custom resource. */
export function definitionOf(object: KubeObject, all: ReadonlyMap<string, Definition>): Definition | undefined {
  return all.get(`${object.kind}.${groupOf(object)}`);
}

/** Returns what CRDs add to a chart's `.Capabilities.APIVersions`. */
export function apiVersionsOf(objects: readonly KubeObject[]): string[] {
  const all = definitionsIn(objects).values().flatMap(({ spec: { group, names, versions } }) =>
    versions.filter(({ served }) => served).flatMap((
      { name },
    ) => [`${group}/${name}`, `${group}/${name}/${names.kind}`])
  );
  return [...new Set(all)];
}

/** Reports only the certain refusals. No custom resource is on the list of what is understood anyway. */
export async function customResourceRemarks(
  given: readonly KubeObject[],
  release: Release,
  cluster: readonly KubeObject[],
  server: InMemoryApiServer,
): Promise<Remark[]> {
  const api = new CustomChecks(server);
  const own = definitionsIn(given);
  const present = definitionsIn(cluster);
  const refusals: Mention[] = [];
  for (const [kind, definition] of own) {
    const old = isHook(definition) ? undefined : present.get(kind);
    if (old !== undefined && release.skippedIfPresent.has(definition)) continue;
    const reason = await api.definitionError(definition, old);
    if (reason !== undefined) refusals.push({ object: nameOf(definition), reason });
  }
  // An update may keep a value that its CRD no longer allows, and Helm may or may not replace the cluster's CRD.
  const kindsInUse = new Set(cluster.map(({ kind }) => kind));
  for (const object of given.filter((each) => !isBuiltIn(each) && !release.isUpgrade && !kindsInUse.has(each.kind))) {
    const definitions = [own, present].flatMap((all) => definitionOf(object, all) ?? []);
    const definition = definitions.length === 1 ? definitions[0] : undefined;
    const reason = definition === undefined ? undefined : await api.resourceError(object, definition);
    if (reason !== undefined) refusals.push({ object: nameOf(object), reason });
  }
  return remarkOn("custom-refused", refusals);
}
