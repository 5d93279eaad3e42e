/** Sums the capacity of a member's nodes and the requests of its pods, and computes how many more replicas fit. */
import { hasCondition } from "../../api/conditions.ts";
import type { Node } from "../../api/gen/types.ts";
import {
  addQuantities,
  formatQuantity,
  type Quantity,
  quantityFromInteger,
  tryParseQuantity,
} from "../../api/quantity.ts";
import type { ClusterStatus } from "../types.ts";

export type ResourceRequests = ReadonlyMap<string, Quantity>;

const onePod: readonly [string, Quantity] = ["pods", quantityFromInteger(1)];

/** @param pods the requests of each pod that has not ended */
export function summarizeCapacity(
  nodes: readonly Readonly<Node>[],
  pods: readonly ResourceRequests[],
): Required<Pick<ClusterStatus, "nodeSummary" | "resourceSummary">> {
  const ready = nodes.filter((node) => hasCondition(node, "Ready"));
  const schedulable = ready.filter(({ spec }) => spec?.unschedulable !== true)
    .flatMap(({ status }) => Object.entries(status?.allocatable ?? {}))
    .map(([name, text]) => [name, tryParseQuantity(String(text)) ?? quantityFromInteger(0)] as const);
  return {
    nodeSummary: { totalNum: nodes.length, readyNum: ready.length },
    resourceSummary: { allocatable: total(schedulable), allocated: total(pods.flatMap((each) => [...each, onePod])) },
  };
}

function total(amounts: readonly (readonly [string, Quantity])[]): Record<string, string> {
  const sums = new Map<string, Quantity>();
  for (const [name, amount] of amounts) {
    const sum = sums.get(name);
    sums.set(name, sum === undefined ? amount : addQuantities(sum, amount));
  }
  return Object.fromEntries([...sums].map(([name, sum]) => [name, formatQuantity(sum)]));
}

/** Returns an upper bound on the replicas that fit. Like Karmada without an estimator, it ignores per-node limits. */
export function availableReplicas(status: Readonly<ClusterStatus> | undefined, requests: ResourceRequests): number {
  const { allocatable = {}, allocated = {} } = status?.resourceSummary ?? {};
  const nanos = (text = "0") => tryParseQuantity(text)?.nanos ?? 0n;
  const fits = [...requests, onePod].filter(([, each]) => each.nanos > 0n)
    .map(([name, each]) => Number((nanos(allocatable[name]) - nanos(allocated[name])) / each.nanos));
  return Math.max(0, Math.min(...fits));
}
