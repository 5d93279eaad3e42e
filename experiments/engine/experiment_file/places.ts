import type { ConfigReader, DocumentNode } from "../../../cluster/compat/config/mod.ts";
import { parseObjectReference } from "./references.ts";
import type { Place } from "./types.ts";

/** Reads `cluster.place`, a mapping from workloads to the nodes or zones on which they start. */
export function readPlaces(reader: ConfigReader, tree: DocumentNode): Place[] {
  if (tree.kind !== "mapping") {
    reader.refuse(tree, "needs a mapping, such as { deployment/web: zone=zone-a }");
    return [];
  }
  return [...tree.entries].flatMap(([reference, value]) =>
    reader.value(value, (target) => ({
      object: parseObjectReference(reference, "default", ["deployments", "statefulsets", "replicasets"]),
      target,
    })) ?? []
  );
}
