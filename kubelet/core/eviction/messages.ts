import type { Container, Pod } from "../../../api/gen/types.ts";
import { isCriticalPod, tolerates } from "../../../api/pods.ts";
import { podQosClass } from "../../../api/qos.ts";
import { formatQuantity, parseInteger, quantityFromInteger } from "../../../api/quantity.ts";
import type { PodUsage } from "./rank.ts";
import {
  type Observations,
  type Pressure,
  signals,
  type StarvedResource,
  type Threshold,
  thresholdAmount,
} from "./thresholds.ts";

/** Builds the eviction message. Tools parse it, so it matches upstream, including each sentence's trailing space. */
export function evictionMessage(
  pod: Readonly<Pod>,
  usage: PodUsage | null,
  resource: StarvedResource,
  met: readonly Threshold[],
  observations: Observations,
): string {
  const sentences = [`The node was low on resource: ${resource}. `];
  const threshold = met.find(({ signal }) => signals[signal].resource === resource);
  const observation = threshold === undefined ? undefined : observations.get(threshold.signal);
  if (threshold !== undefined && observation !== undefined) {
    const quantity = amountText(thresholdAmount(threshold, observation), resource);
    sentences.push(`Threshold quantity: ${quantity}, available: ${amountText(observation.available, resource)}. `);
  }
  const podRequest = pod.spec?.resources?.requests?.[resource];
  if (resource === "memory" && podRequest !== undefined && usage?.memoryBytes !== undefined) {
    sentences.push(excessText("Pod", pod.metadata?.name ?? "", usage.memoryBytes, podRequest, resource));
  }
  const { containers = [], initContainers = [] } = pod.spec ?? {};
  for (const { name, memoryBytes, diskBytes } of usage?.containers ?? []) {
    const container = [...containers, ...initContainers].find((each) => each.name === name);
    const used = resource === "memory" ? memoryBytes : resource === "ephemeral-storage" ? diskBytes : undefined;
    if (container === undefined || used === undefined) continue;
    const request = requestOf(container, resource);
    if (used > parseInteger(request)) sentences.push(excessText("Container", name, used, request, resource));
  }
  return sentences.join("");
}

function requestOf({ resources }: Readonly<Container>, resource: StarvedResource): string {
  return resources?.requests?.[resource] ?? "0";
}

function excessText(
  what: "Pod" | "Container",
  name: string,
  used: number,
  request: string,
  resource: StarvedResource,
): string {
  const usage = amountText(used, resource);
  return `${what} ${name} was using ${usage}, request is ${request}, has larger consumption of ${resource}. `;
}

function amountText(amount: number, resource: StarvedResource): string {
  const isCount = resource === "inodes" || resource === "pids";
  return formatQuantity(quantityFromInteger(amount, isCount ? "DecimalSI" : "BinarySI"));
}

const memoryTaint = { key: "node.kubernetes.io/memory-pressure", effect: "NoSchedule" };

/**
 * Returns why a node under pressure rejects a pod, or null to admit it. Critical pods are always admitted, and memory
 * pressure alone rejects only BestEffort pods.
 */
export function pressureRejection(
  pod: Readonly<Pod>,
  pressures: readonly Pressure[],
): { readonly reason: string; readonly message: string } | null {
  if (pressures.length === 0 || isCriticalPod(pod)) return null;
  if (pressures.length === 1 && pressures[0] === "MemoryPressure") {
    if (podQosClass(pod) !== "BestEffort") return null;
    if ((pod.spec?.tolerations ?? []).some((each) => tolerates(each, memoryTaint))) return null;
  }
  return { reason: "Evicted", message: `The node had condition: [${pressures.join(" ")}]. ` };
}
