/** Adds up the requests of pods and the resources of nodes, in the scheduler's units. */
import type { Node, Pod } from "../../api/gen/types.ts";
import { allocatableOf } from "../../scheduler/core/node_info.ts";
import { requestOf } from "../../scheduler/core/requests.ts";
import type { ResourceAmounts } from "./answer_types.ts";

const requests = new WeakMap<object, ResourceAmounts>();

export function requestsOf(pod: Readonly<Pod>): ResourceAmounts {
  return requests.getOrInsertComputed(pod.spec ?? pod, () => {
    const { cpu, memory, ephemeral, extended } = requestOf(pod);
    return { cpu, memory, pods: 1, "ephemeral-storage": ephemeral, ...Object.fromEntries(extended) };
  });
}

export function resourcesOf(node: Readonly<Node>): ResourceAmounts {
  const { cpu, memory, pods, ephemeral, extended } = allocatableOf(node);
  return { cpu, memory, pods, "ephemeral-storage": ephemeral, ...Object.fromEntries(extended) };
}

export function sumOf(all: Iterable<ResourceAmounts>): ResourceAmounts {
  const sum: Record<string, number> = {};
  for (const amounts of all) for (const name in amounts) sum[name] = (sum[name] ?? 0) + (amounts[name] ?? 0);
  return sum;
}

/** Returns what is left of each resource, which is never less than nothing. */
export function remainderOf(whole: ResourceAmounts, taken: ResourceAmounts): ResourceAmounts {
  return Object.fromEntries(
    Object.entries(whole).map(([name, amount]) => [name, Math.max(0, amount - (taken[name] ?? 0))]),
  );
}

/** The disk is left out, because a node may not state it. */
export function exceeds(requests: ResourceAmounts, size: ResourceAmounts): boolean {
  return Object.entries(requests).some(([name, amount]) => name !== "ephemeral-storage" && amount > (size[name] ?? 0));
}
