/** The nodes of a survey's cluster. */
import type { Node } from "../../../api/gen/types.ts";
import { nodesOf } from "../../input/configured_nodes.ts";
import { isNodeUnready } from "../../model/contents.ts";
import { isControlPlane, zoneOf } from "../../objects/nodes.ts";
import { ofKind } from "../../objects/objects.ts";
import type { SurveySubject } from "./input.ts";

export interface SurveyNode {
  readonly name: string;
  /** It is "" for a node without a zone. */
  readonly zone: string;
  readonly object: Node;
  /** Whether it is ready and not cordoned. */
  readonly isOpen: boolean;
}

export function surveyNodesOf({ contents, cluster: { request, restored } }: SurveySubject): SurveyNode[] {
  const dumped = contents?.nodes ?? ofKind<Node>(restored.map(({ object }) => object), "Node");
  const closed = new Set(
    dumped.filter((node) => node.spec?.unschedulable || isNodeUnready(node)).map(({ metadata }) => metadata?.name),
  );
  return (contents?.nodes ?? nodesOf(request)).map((object) => {
    const { name = "" } = object.metadata ?? {};
    return { name, zone: zoneOf(object), object, isOpen: !closed.has(name) };
  });
}

export function zonesOf(nodes: readonly SurveyNode[]): string[] {
  return [...new Set(nodes.map(({ zone }) => zone))].filter((zone) => zone !== "").sort();
}

export interface LabelFacts {
  /** The number of different values. */
  readonly values: number;
  /** Whether every node but those of the control plane has the label, and whether each zone has one value. */
  readonly isOnAll: boolean;
  readonly isPerZone: boolean;
}

/** Every workload asks about the same few labels of the same nodes. */
const labelFacts = new WeakMap<readonly SurveyNode[], Map<string, LabelFacts>>();

export function factsOfLabel(key: string, nodes: readonly SurveyNode[]): LabelFacts {
  return labelFacts.getOrInsert(nodes, new Map()).getOrInsertComputed(key, () => {
    const valueOf = ({ object }: SurveyNode) => object.metadata?.labels?.[key];
    const pairs = new Set(nodes.filter(({ zone }) => zone !== "").map((node) => `${node.zone} ${valueOf(node)}`));
    const values = new Set(nodes.flatMap((node) => valueOf(node) ?? [])).size;
    return {
      values,
      isOnAll: values > 0 && nodes.every((node) => valueOf(node) !== undefined || isControlPlane(node.object)),
      isPerZone: pairs.size === zonesOf(nodes).length,
    };
  });
}
