import { parseObjectName } from "../../../base/values/mod.ts";
import type { ConfigBuilder, DocumentNode } from "../../../cluster/compat/config/mod.ts";
import { parseAssignments, parseNamespace } from "../../input/option_values.ts";
import type { ManifestOptions } from "../../input/types.ts";

/**
 * Reads the fields of `cluster` that say how its manifests are installed, and removes them from `entries`. The flags'
 * namespace replaces the file's, and their values come after the file's, so that they win.
 */
export function takeManifestOptions(
  builder: ConfigBuilder,
  entries: Map<string, DocumentNode>,
  flags: ManifestOptions,
): ManifestOptions {
  function take<T>(name: keyof ManifestOptions, read: (tree: DocumentNode) => T): T | undefined {
    const tree = entries.get(name);
    entries.delete(name);
    return tree && read(tree);
  }
  const listOf = (parse: (text: string) => string) => (tree: DocumentNode) =>
    builder.items(tree).flatMap((item) => builder.value(item, parse) ?? []);
  const namespace = take("namespace", (tree) => builder.value(tree, parseNamespace));
  const releaseName = take("releaseName", (tree) => builder.value(tree, parseObjectName));
  const recursive = take("recursive", (tree) => builder.isTrue(tree));
  return {
    namespace: flags.namespace ?? namespace,
    ...releaseName !== undefined && { releaseName },
    values: [...take("values", listOf((text) => builder.pathOf(text))) ?? [], ...flags.values ?? []],
    set: [...take("set", listOf(parseAssignments)) ?? [], ...flags.set ?? []],
    recursive: flags.recursive || recursive,
  };
}
