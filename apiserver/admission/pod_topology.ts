import type { ObjectMeta } from "../../api/gen/types.ts";
import { dig, text } from "../../api/json_value.ts";
import { nodes, pods } from "../../api/resources.ts";
import type { Objects } from "../registry/context.ts";
import type { AdmissionPluginDefinition } from "./plugin.ts";

const copied = ["topology.kubernetes.io/region", "topology.kubernetes.io/zone"];

/** A pod gets its node's zone and region as labels, which the downward API can show it (KEP-4742). */
export const podTopologyLabels: AdmissionPluginDefinition = {
  name: "PodTopologyLabels",
  takesPart: "by default",
  make: (objects) => ({
    mutate({ operation, info, subresource, object }) {
      if (operation !== "CREATE" || info !== pods || subresource !== "" || object === null) return;
      const node = text(dig(object, "spec", "nodeName"));
      // In place: the write under way holds on to this metadata.
      if (node !== "" && object.metadata !== undefined) {
        Object.assign(object.metadata, withTopology(objects, object.metadata, node));
      }
    },
  }),
};

/** Also for bindings, which pass no admission. */
export function withTopology(objects: Objects, metadata: ObjectMeta, node: string): ObjectMeta {
  const labels = objects.strategy(nodes).cache.get("", node)?.labels ?? {};
  const found = copied.flatMap((key) => labels[key] === undefined ? [] : [[key, labels[key]]]);
  return found.length === 0 ? metadata : { ...metadata, labels: { ...metadata.labels, ...Object.fromEntries(found) } };
}
