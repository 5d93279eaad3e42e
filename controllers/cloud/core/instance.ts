/** This module copies a cloud's facts about a machine into its Node (KEP-2392). */
import { uninitializedTaint } from "../../../api/cloud.ts";
import type { Node, Taint } from "../../../api/gen/types.ts";
import { nodes } from "../../../api/resources.ts";
import { type Action, eventsFor } from "../../core/action.ts";

/** A machine's metadata. */
export interface Instance {
  /** The name of the instance's Node. */
  readonly name: string;
  /** Begins with the cloud's name and `://`. */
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

export function taintOf({ spec }: Readonly<Node>, key: string): Taint | undefined {
  return spec?.taints?.find((taint) => taint.key === key);
}

/** Once: labels that the node has already, or is given later, are its user's. */
export function initializeNode(node: Readonly<Node>, instance: Instance): Action[] {
  const { providerID, taints = [] } = node.spec ?? {};
  if (providerID && taintOf(node, uninitializedTaint.key) === undefined) return [];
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

/** For a node that is not ready and whose machine is gone. */
export function forgetNode(node: Readonly<Node>): Action[] {
  const message = "Deleting node {name} because it does not exist in the cloud provider";
  const done = eventsFor(nodes, node)("Normal", "DeletingNode", message);
  return [{ kind: "delete", info: nodes, objects: [node], done }];
}
