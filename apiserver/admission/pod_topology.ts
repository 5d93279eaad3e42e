import type { ObjectMeta } from "../../api/gen/types.ts";
import { getPath, text } from "../../api/json_value.ts";
import { nodes, pods } from "../../api/resources.ts";
import type { ObjectDeps } from "../registry/context.ts";
import type { AdmissionPluginDefinition } from "./plugin.ts";
import type { Features } from "../../api/versions/mod.ts";

const topologyLabels = ["topology.kubernetes.io/region", "topology.kubernetes.io/zone"];

/** Copies the node's zone and region labels to the pod, for use with the downward API (KEP-4742). */
export const podTopologyLabels: AdmissionPluginDefinition = {
  name: "PodTopologyLabels",
  takesPart: "by default",
  make: (objects) => ({
    mutate({ operation, info, subresource, object }) {
      if (operation !== "CREATE" || info !== pods || subresource !== "" || object === null) return;
      const node = text(getPath(object, "spec", "nodeName"));
      // Mutate in place, because the caller holds a reference to this metadata object.
      if (node !== "" && object.metadata !== undefined) {
        Object.assign(object.metadata, withTopologyLabels(objects, object.metadata, node));
      }
    },
  }),
};

/** Returns `metadata` with the node's topology labels. Also used by bindings, which built-in plug-ins do not see. */
export function withTopologyLabels(
  objects: ObjectDeps & { readonly features: Features },
  metadata: ObjectMeta,
  node: string,
): ObjectMeta {
  if (!objects.features.has("PodTopologyLabelsAdmission")) return metadata;
  const labels = objects.strategy(nodes).cache.get("", node)?.labels ?? {};
  const found = topologyLabels.flatMap((key) => labels[key] === undefined ? [] : [[key, labels[key]]]);
  return found.length === 0 ? metadata : { ...metadata, labels: { ...metadata.labels, ...Object.fromEntries(found) } };
}
