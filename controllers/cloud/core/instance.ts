/** Copies a cloud instance's metadata to its Node (KEP-2392). */
import { uninitializedTaint } from "../../../api/cloud.ts";
import type { Node, Taint } from "../../../api/gen/types.ts";
import { nodes } from "../../../api/resources.ts";
import { type Action, eventsFor } from "../../core/action.ts";

export interface Instance {
  readonly name: string;
  /** The provider ID, which starts with the cloud's name and `://`. */
  readonly providerId: string;
  readonly type: string;
  readonly region: string;
  readonly zone: string;
}

export function labelsOf({ type, region, zone }: Instance): Record<string, string> {
  return {
    "node.kubernetes.io/instance-type": type,
    "topology.kubernetes.io/region": region,
    "topology.kubernetes.io/zone": zone,
  };
}

export function findTaint({ spec }: Readonly<Node>, key: string): Taint | undefined {
  return spec?.taints?.find((taint) => taint.key === key);
}

/** Initializes a node once. Labels that it already has, or gets later, belong to the user and are kept. */
export function initializeNode(node: Readonly<Node>, instance: Instance): Action[] {
  const { providerID, taints = [] } = node.spec ?? {};
  if (providerID && findTaint(node, uninitializedTaint.key) === undefined) return [];
  const patch = {
    metadata: { labels: { ...labelsOf(instance), ...node.metadata?.labels } },
    spec: {
      providerID: providerID || instance.providerId,
      taints: taints.filter(({ key }) => key !== uninitializedTaint.key),
    },
  };
  const done = eventsFor(nodes, node)("Normal", "Synced", "Node synced successfully");
  return [{ kind: "patch", info: nodes, object: node, patch, done }];
}

/** Deletes a node that is not ready and whose instance no longer exists. */
export function deleteOrphanedNode(node: Readonly<Node>): Action[] {
  const message = "Deleting node {name} because it does not exist in the cloud provider";
  const done = eventsFor(nodes, node)("Normal", "DeletingNode", message);
  return [{ kind: "delete", info: nodes, objects: [node], done }];
}
