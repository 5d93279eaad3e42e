/** The nodes of a survey's cluster, and the room on them. */
import type { Node, Pod } from "../../api/gen/types.ts";
import { podRequests } from "../../api/pods.ts";
import { parseQuantity } from "../../api/quantity.ts";
import { zoneOfLabels } from "../../cluster/model/mod.ts";
import type { ClusterDescription } from "../engine/file/types.ts";
import { nodesOf } from "../engine/input/configured_nodes.ts";
import { ofKind } from "../engine/input/objects.ts";

/** The amount of each resource, in thousandths of its unit. `pods` is one of them. */
export type Amounts = ReadonlyMap<string, number>;

export interface SurveyNode {
  readonly name: string;
  /** It is "" for a node without a zone. */
  readonly zone: string;
  readonly object: Node;
  readonly isCordoned: boolean;
  readonly allocatable: Amounts;
}

export function surveyNodesOf({ request, restored }: ClusterDescription): SurveyNode[] {
  const dumped = ofKind<Node>(restored.map(({ object }) => object), "Node");
  const cordoned = new Set(dumped.filter(({ spec }) => spec?.unschedulable).map(({ metadata }) => metadata?.name));
  return nodesOf(request).map((object) => ({
    name: object.metadata?.name ?? "",
    zone: zoneOfLabels(object.metadata?.labels),
    object,
    isCordoned: cordoned.has(object.metadata?.name),
    allocatable: new Map(
      Object.entries(object.status?.allocatable ?? {}).map(([name, text]) => [
        name,
        Number(parseQuantity(`${text}`).nanos) / 1e6,
      ]),
    ),
  }));
}

export function zonesOf(nodes: readonly SurveyNode[]): string[] {
  return [...new Set(nodes.map(({ zone }) => zone))].filter((zone) => zone !== "").sort();
}

export function requestsOf(pods: readonly Pod[]): Amounts {
  return sum(pods.map((pod) => {
    const requests = [...podRequests(pod)].map(([name, { nanos }]) => [name, Number(nanos) / 1e6] as const);
    return new Map([...requests, ["pods", 1_000]]);
  }));
}

export function sum(list: readonly Amounts[]): Amounts {
  const total = new Map<string, number>();
  for (const amounts of list) for (const [name, amount] of amounts) total.set(name, (total.get(name) ?? 0) + amount);
  return total;
}

/** Returns what is left of the room, which is never less than nothing. */
export function less(room: Amounts, taken: Amounts): Amounts {
  return new Map([...room].map(([name, amount]) => [name, Math.max(0, amount - (taken.get(name) ?? 0))]));
}

export function fits(needed: Amounts, room: Amounts): boolean {
  return [...needed].every(([name, amount]) => amount <= (room.get(name) ?? Infinity));
}
