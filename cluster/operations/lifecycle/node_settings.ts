import { nodes as nodeResource } from "../../../api/resources.ts";
import type { Node } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import type { RestClient } from "../../../client/types.ts";
import { type ClusterSpec, type NodeSettings, settingsByNodeName } from "../../model/mod.ts";

/** Gives the nodes the labels and taints of a configuration file. */
export async function applyNodeSettings(
  spec: ClusterSpec,
  nodes: readonly NodeSettings[],
  client: RestClient,
): Promise<void> {
  await Promise.all(
    [...settingsByNodeName(nodes, spec)].map(([name, { labels, taints }]) =>
      client.patch<Node & KubeObject>(nodeResource, { name }, "strategic", {
        metadata: { labels },
        ...(taints.length === 0 ? {} : { spec: { taints } }),
      })
    ),
  );
}
