/** The settings in which one worker may differ from the others. */
import type { StoredOptions } from "./stored_options.ts";

/** A directory or file of the host that a node has under a path of its own. */
export interface NodeMount {
  readonly hostPath: string;
  readonly nodePath: string;
  readonly readOnly: boolean;
}

/** An absent field has the cluster's value, or the kubelet's default. */
export interface WorkerOptions {
  readonly cpuMillis?: number;
  readonly memoryBytes?: number;
  /** The part of the capacity that pods cannot request. */
  readonly reservedCpuMillis?: number;
  readonly reservedMemoryBytes?: number;
  readonly mounts?: readonly NodeMount[];
  readonly maxPods?: number;
  /** Further quantities of the capacity, such as `nvidia.com/gpu`. They are only advertised. */
  readonly resources?: Readonly<Record<string, string>>;
  /** Replaces the zone that `--zones` deals the node to. */
  readonly zone?: string;
  readonly podPidsLimit?: number;
  readonly evictionHard?: string;
  readonly seccompDefault?: boolean;
}

/** A worker's /24 has this many addresses for pods. */
export const maxPodsLimit = 253;

/** Returns a worker's effective options. */
export function optionsOfWorker(
  spec: StoredOptions & { readonly workerOptions?: Readonly<Record<number, WorkerOptions>> },
  number: number,
): WorkerOptions {
  const { nodeCpus, nodeMemory, nodePods, nodeResources, evictionHard } = spec;
  return {
    ...nodeCpus !== undefined && { cpuMillis: nodeCpus },
    ...nodeMemory !== undefined && { memoryBytes: nodeMemory },
    ...nodePods !== undefined && { maxPods: nodePods },
    ...nodeResources !== undefined && { resources: resourcesOf(nodeResources) },
    ...evictionHard !== undefined && { evictionHard },
    ...spec.workerOptions?.[number],
  };
}

/** Converts a list of `NAME=QUANTITY`. */
export function resourcesOf(list: readonly string[]): Record<string, string> {
  return Object.fromEntries(list.map((each) => each.split("=")));
}

/** Returns the quantities of a node's capacity that its options set, besides CPU and memory. */
export function overriddenCapacity({ maxPods, resources }: WorkerOptions): Record<string, string> {
  return { ...resources, ...maxPods !== undefined && { pods: String(maxPods) } };
}

const kubeletSettings = [
  "reservedCpuMillis",
  "reservedMemoryBytes",
  "maxPods",
  "podPidsLimit",
  "evictionHard",
  "seccompDefault",
] as const;

/** Returns the kubelet settings in which all these workers agree. An added worker gets them too. */
export function commonKubeletSettings(
  { workerOptions }: { readonly workerOptions?: Readonly<Record<number, WorkerOptions>> },
  numbers: readonly number[],
): WorkerOptions {
  const all = numbers.map((number) => workerOptions?.[number] ?? {});
  return Object.fromEntries(kubeletSettings.flatMap((name) => {
    const value = all[0]?.[name];
    return value !== undefined && all.every((each) => each[name] === value) ? [[name, value]] : [];
  }));
}

/** Explains why a worker with these effective options could run no pod, or returns null. */
export function reservationProblem(
  { cpuMillis = Infinity, memoryBytes = Infinity, reservedCpuMillis = 0, reservedMemoryBytes = 0 }: WorkerOptions,
): string | null {
  const resource = reservedCpuMillis >= cpuMillis ? "CPU" : reservedMemoryBytes >= memoryBytes ? "memory" : null;
  return resource && `A node would reserve all of its ${resource}, and leave none for pods`;
}

/** A read-only or relocated mount needs a private root. Any other is already visible in the host's filesystem. */
export function needsPrivateNodeRoot({ hostPath, nodePath, readOnly }: NodeMount): boolean {
  return readOnly || hostPath !== nodePath;
}
