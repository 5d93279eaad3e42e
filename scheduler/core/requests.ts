import { podRequests, withStatusResources } from "../../api/pods.ts";
import type { Container, Pod } from "../../api/gen/types.ts";
import { integerValue, milliValue, parseInteger, parseMilli, type Quantity } from "../../api/quantity.ts";

/** A pod's requests in millicores, bytes and counts. All are safe integers. */
export interface PodRequest {
  readonly cpu: number;
  readonly memory: number;
  readonly ephemeral: number;
  /** Extended resources and huge pages, including zero requests, sorted by name. */
  readonly extended: readonly (readonly [name: string, amount: number])[];
  /** Whether the pod requests any resource. If not, only the node's pod count is checked. */
  readonly any: boolean;
  /**
   * The requests with which NodeResourcesFit scores this pod. They default to 100m and 200 MiB for each container without
   * one. They leave out pod-level requests, because upstream's `NewFit` does not pass that feature gate to its scorer.
   */
  readonly nonZeroCpu: number;
  readonly nonZeroMemory: number;
  /** The requests with which the pod counts on its node when others are scored. They include pod-level requests. */
  readonly placedCpu: number;
  readonly placedMemory: number;
}

/** @see k8s.io/kubernetes pkg/scheduler/util/pod_resources.go */
const defaultMilliCpu = 100;
const defaultMemory = 200 * 1024 * 1024;

/** Match common quantities that need no rounding, so that they can be summed as plain numbers. */
const plainCpu = /^[0-9]{1,9}m?$/;
const plainBytes = /^[0-9]{1,6}(?:[0-9]{0,6}|Ki|Mi|Gi|k|M|G)$/;

interface Sum {
  cpu: number;
  memory: number;
  ephemeral: number;
  nonZeroCpu: number;
  nonZeroMemory: number;
}

/** A resource that upstream counts as scalar: extended, prefixed native, huge pages, attachable volumes. */
export function isScalarResource(name: string): boolean {
  return name.includes("/") || name.startsWith("hugepages-") || name.startsWith("attachable-volumes-");
}

/** Returns the requested amount of an extended resource, or 0. */
export function extendedRequest({ extended }: PodRequest, name: string): number {
  for (const each of extended) if (each[0] === name) return each[1];
  return 0;
}

/** Sums exactly and rounds up once, as kube-scheduler does. API validation ensures that quantities are valid. */
export function requestOf(given: Readonly<Pod>): PodRequest {
  const pod = withStatusResources(given);
  return plainRequest(pod) ?? exactRequest(pod);
}

/** The fast path for pods with only simple cpu, memory and storage requests and no init containers. Otherwise null. */
function plainRequest(pod: Readonly<Pod>): PodRequest | null {
  const spec = pod.spec;
  if (spec === undefined || spec.overhead !== undefined || spec.resources !== undefined) return null;
  if (spec.initContainers !== undefined && spec.initContainers.length > 0) return null;
  const sum: Sum = { cpu: 0, memory: 0, ephemeral: 0, nonZeroCpu: 0, nonZeroMemory: 0 };
  for (const container of spec.containers) {
    if (!addPlain(sum, container.resources?.requests)) return null;
  }
  const { cpu, memory, ephemeral, nonZeroCpu, nonZeroMemory } = sum;
  const any = cpu !== 0 || memory !== 0 || ephemeral !== 0;
  return {
    cpu,
    memory,
    ephemeral,
    extended: [],
    any,
    nonZeroCpu,
    nonZeroMemory,
    placedCpu: nonZeroCpu,
    placedMemory: nonZeroMemory,
  };
}

function addPlain(sum: Sum, requests: Readonly<Record<string, string>> | undefined): boolean {
  let cpu = defaultMilliCpu;
  let memory = defaultMemory;
  for (const name in requests) {
    const text = requests[name] as string;
    if (name === "cpu") {
      if (!plainCpu.test(text)) return false;
      cpu = parseMilli(text);
      sum.cpu += cpu;
    } else if (!plainBytes.test(text)) {
      return false;
    } else if (name === "memory") {
      memory = parseInteger(text);
      sum.memory += memory;
    } else if (name === "ephemeral-storage") {
      sum.ephemeral += parseInteger(text);
    } else {
      return false;
    }
  }
  sum.nonZeroCpu += cpu;
  sum.nonZeroMemory += memory;
  return true;
}

function exactRequest(pod: Readonly<Pod>): PodRequest {
  const requests = podRequests(pod);
  const scored = podRequests(containersWithDefaults(pod));
  // Beside pod-level requests, containers get a default only for a resource that nothing in the pod requests.
  const hasPodLevel = Object.keys(pod.spec?.resources?.requests ?? {}).length > 0;
  const placed = (name: string) => hasPodLevel && requests.has(name) ? requests : scored;
  const cpu = amountIn(requests, "cpu");
  const memory = amountIn(requests, "memory");
  const ephemeral = amountIn(requests, "ephemeral-storage");
  const extended = [...requests.keys()].sort().filter(isScalarResource)
    .map((name) => [name, amountIn(requests, name)] as const);
  return {
    cpu,
    memory,
    ephemeral,
    extended,
    any: cpu !== 0 || memory !== 0 || ephemeral !== 0 || extended.length > 0,
    nonZeroCpu: amountIn(scored, "cpu"),
    nonZeroMemory: amountIn(scored, "memory"),
    placedCpu: amountIn(placed("cpu"), "cpu"),
    placedMemory: amountIn(placed("memory"), "memory"),
  };
}

function amountIn(requests: ReadonlyMap<string, Quantity>, name: string): number {
  const quantity = requests.get(name);
  if (quantity === undefined) return 0;
  return name === "cpu" ? milliValue(quantity) : integerValue(quantity);
}

/** Returns the pod without its pod-level resources, and with the defaults for scoring in its containers. */
function containersWithDefaults(pod: Readonly<Pod>): Pod {
  if (pod.spec === undefined) return pod;
  const { resources: _podLevel, ...spec } = pod.spec;
  const fill = (container: Container): Container => ({
    ...container,
    resources: {
      ...container.resources,
      requests: { cpu: `${defaultMilliCpu}m`, memory: `${defaultMemory}`, ...container.resources?.requests },
    },
  });
  return {
    ...pod,
    spec: {
      ...spec,
      containers: spec.containers.map(fill),
      ...(spec.initContainers === undefined ? {} : { initContainers: spec.initContainers.map(fill) }),
    },
  };
}
