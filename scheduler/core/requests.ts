import { podRequests } from "../../api/pods.ts";
import type { Container, Pod } from "../../api/gen/types.ts";
import { integerValue, milliValue, parseInteger, parseMilli } from "../../api/quantity.ts";

/** A pod's requests in millicores, bytes and counts. All are safe integers. */
export interface PodRequest {
  readonly cpu: number;
  readonly memory: number;
  readonly ephemeral: number;
  /** Extended resources and huge pages, including zero requests, sorted by name. */
  readonly extended: readonly (readonly [name: string, amount: number])[];
  /** Whether the pod requests any resource. If not, only the node's pod count is checked. */
  readonly any: boolean;
  /** The requests used for scoring, which default to 100m and 200 MiB for each container without one. */
  readonly nonZeroCpu: number;
  readonly nonZeroMemory: number;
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
export function requestOf(pod: Readonly<Pod>): PodRequest {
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
  return { ...sum, extended: [], any: sum.cpu !== 0 || sum.memory !== 0 || sum.ephemeral !== 0 };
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
  const defaultedRequests = podRequests(withDefaults(pod));
  const amount = (name: string) => {
    const quantity = requests.get(name);
    return quantity === undefined ? 0 : integerValue(quantity);
  };
  const cpu = requests.get("cpu");
  const nonZeroCpu = defaultedRequests.get("cpu");
  const nonZeroMemory = defaultedRequests.get("memory");
  const extended: [string, number][] = [];
  for (const name of [...requests.keys()].sort()) if (isScalarResource(name)) extended.push([name, amount(name)]);
  const plain = {
    cpu: cpu === undefined ? 0 : milliValue(cpu),
    memory: amount("memory"),
    ephemeral: amount("ephemeral-storage"),
  };
  return {
    ...plain,
    extended,
    any: plain.cpu !== 0 || plain.memory !== 0 || plain.ephemeral !== 0 || extended.length > 0,
    nonZeroCpu: nonZeroCpu === undefined ? 0 : milliValue(nonZeroCpu),
    nonZeroMemory: nonZeroMemory === undefined ? 0 : integerValue(nonZeroMemory),
  };
}

function withDefaults(pod: Readonly<Pod>): Pod {
  const spec = pod.spec;
  if (spec === undefined) return pod;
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
