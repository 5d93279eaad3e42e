import { csiMetadataKeys } from "../../../api/csi.ts";
import type { CSINode, Node } from "../../../api/gen/types.ts";
import { csiNodes, nodes } from "../../../api/resources.ts";
import type { RestClient } from "../../../client/mod.ts";
import { getOrNull } from "../sources.ts";
import type { Plugin } from "./plugins.ts";

/** Publishes the node's CSI drivers: first their topology as Node labels, then the CSINode object. */
export async function publishPlugins(client: RestClient, name: string, plugins: readonly Plugin[]): Promise<void> {
  const { uid = "", labels: present = {}, annotations: marks = {} } = (await client.get<Node>(nodes, name)).metadata ??
    {};
  const labels: Record<string, string> = {};
  for (const [key, value] of plugins.flatMap(({ topology }) => Object.entries(topology))) {
    const existing = labels[key] ?? present[key] ?? value;
    if (existing !== value) {
      throw new Error(
        `detected topology value collision: driver reported "${key}":"${value}" but existing label is "${key}":"${existing}"`,
      );
    }
    labels[key] = value;
  }
  if (plugins.length > 0 || marks[csiMetadataKeys.nodeIds] !== undefined) {
    const ids = JSON.stringify(Object.fromEntries(plugins.map((plugin) => [plugin.name, plugin.nodeId])));
    const annotations = {
      [csiMetadataKeys.managedNode]: "true",
      [csiMetadataKeys.nodeIds]: plugins.length > 0 ? ids : null,
    };
    await client.patch(nodes, { name }, "merge", { metadata: { labels, annotations } });
  }
  const drivers = plugins.map((plugin) => ({
    name: plugin.name,
    nodeID: plugin.nodeId,
    topologyKeys: Object.keys(plugin.topology),
    ...(plugin.maxVolumes > 0 ? { allocatable: { count: Math.min(plugin.maxVolumes, 2 ** 31 - 1) } } : {}),
  }));
  const object: CSINode = {
    metadata: { name, ownerReferences: [{ apiVersion: "v1", kind: "Node", name, uid }] },
    spec: { drivers },
  };
  if (await getOrNull(() => client.patch(csiNodes, { name }, "merge", object)) === null) {
    await client.create(csiNodes, object);
  }
}
