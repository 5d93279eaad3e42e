import type { Container, Pod } from "../../api/gen/types.ts";
import { isSidecar, podLimits, podRequests } from "../../api/pods.ts";
import { podQosClass } from "../../api/qos.ts";
import { integerValue, milliValue, parseInteger, parseMilli, type Quantity } from "../../api/quantity.ts";
import type { Resources } from "./isolation_types.ts";

const hugePagesPrefix = "hugepages-";
const guaranteedScore = -997;
const bestEffortScore = 1000;
const nodeCritical = "system-node-critical";

/** Returns the pod-level requests and limits. @param pidsLimit the node's per-pod PID limit, if any */
export function podResources(pod: Readonly<Pod>, pidsLimit?: number): Resources {
  const requests = podRequests(pod);
  const limits = podLimits(pod);
  const qosClass = podQosClass(pod);
  // A pod is unlimited if any of its containers has no limit.
  const limited = (name: "cpu" | "memory") => qosClass !== "BestEffort" && isLimited(pod, name);
  const bytes = new Map<string, number>();
  for (const [name, amount] of limits) if (name.startsWith(hugePagesPrefix)) bytes.set(name, integerValue(amount));
  return resources({
    cpuRequestMillis: positive(requests.get("cpu"), milliValue),
    cpuLimitMillis: limited("cpu") ? positive(limits.get("cpu"), milliValue) : undefined,
    memoryRequestBytes: positive(requests.get("memory"), integerValue),
    memoryLimitBytes: limited("memory") ? positive(limits.get("memory"), integerValue) : undefined,
    pidsLimit,
  }, bytes);
}

function isLimited(pod: Readonly<Pod>, name: "cpu" | "memory"): boolean {
  const { spec } = pod;
  if (spec?.resources?.limits?.[name] !== undefined) return true;
  const all = [...spec?.initContainers ?? [], ...spec?.containers ?? []];
  return all.every((each) => parseMilli(each.resources?.limits?.[name] ?? "0") > 0);
}

/** Returns the limits of one container. Where it sets none, the pod's own limit applies. */
export function containerResources(pod: Readonly<Pod>, container: Readonly<Container>): Resources {
  const { limits = {}, requests = {} } = container.resources ?? {};
  const podLevelLimits = pod.spec?.resources?.limits ?? {};
  const cpuLimit = parseMilli(limits.cpu ?? "0") || parseMilli(podLevelLimits.cpu ?? "0");
  const memoryLimit = parseInteger(limits.memory ?? "0") || parseInteger(podLevelLimits.memory ?? "0");
  const bytes = new Map<string, number>();
  for (const [name, text] of Object.entries(limits)) {
    if (name.startsWith(hugePagesPrefix)) bytes.set(name, parseInteger(text));
  }
  return resources({
    cpuRequestMillis: requests.cpu === undefined ? cpuLimit || undefined : parseMilli(requests.cpu) || undefined,
    cpuLimitMillis: cpuLimit || undefined,
    memoryRequestBytes: parseInteger(requests.memory ?? "0") || undefined,
    memoryLimitBytes: memoryLimit || undefined,
  }, bytes);
}

function positive(amount: Quantity | undefined, value: (quantity: Quantity) => number): number | undefined {
  return amount === undefined ? undefined : value(amount) || undefined;
}

function resources(
  amounts: { readonly [K in keyof Omit<Resources, "hugePages">]: number | undefined },
  hugePages: ReadonlyMap<string, number>,
): Resources {
  const given = Object.entries(amounts).filter(([, amount]) => amount !== undefined);
  const pages = [...hugePages].map(([name, bytes]) => [name.slice(hugePagesPrefix.length), bytes] as const);
  return {
    ...Object.fromEntries(given),
    ...(pages.length === 0 ? {} : { hugePages: Object.fromEntries(pages) }),
  };
}

/**
 * Returns a container's oom_score_adj. The larger its request's share of node memory, the later it is OOM-killed.
 * @see kubernetes.io/docs/concepts/scheduling-eviction/node-pressure-eviction
 */
export function oomScoreOf(pod: Readonly<Pod>, container: Readonly<Container>, nodeMemoryBytes: number): number {
  if (pod.spec?.priorityClassName === nodeCritical) return guaranteedScore;
  const qosClass = podQosClass(pod);
  if (qosClass === "Guaranteed") return guaranteedScore;
  if (qosClass === "BestEffort") return bestEffortScore;
  const share = unclaimedShare(pod);
  let requestBytes = memoryRequest(container) + share;
  // A sidecar must not be OOM-killed before the pod's regular containers.
  if (isSidecar(container)) {
    requestBytes = Math.max(requestBytes, Math.min(...(pod.spec?.containers ?? []).map(memoryRequest)) + share);
  }
  const score = 1000 - Math.floor(1000 * requestBytes / nodeMemoryBytes);
  return Math.max(1000 + guaranteedScore, Math.min(score, bestEffortScore - 1));
}

function memoryRequest(container: Readonly<Container>): number {
  return parseInteger(container.resources?.requests?.memory ?? "0");
}

/** Returns each container's equal share of the memory that the pod requests beyond its containers' requests. */
function unclaimedShare(pod: Readonly<Pod>): number {
  const podRequest = pod.spec?.resources?.requests?.memory;
  if (podRequest === undefined) return 0;
  const all = [...(pod.spec?.initContainers ?? []).filter(isSidecar), ...pod.spec?.containers ?? []];
  const claimed = all.reduce((sum, each) => sum + memoryRequest(each), 0);
  return Math.max(0, Math.floor((parseInteger(podRequest) - claimed) / Math.max(1, all.length)));
}
