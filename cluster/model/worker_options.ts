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
  const { nodeCpus, nodeMemory, evictionHard } = spec;
  return {
    ...nodeCpus !== undefined && { cpuMillis: nodeCpus },
    ...nodeMemory !== undefined && { memoryBytes: nodeMemory },
    ...evictionHard !== undefined && { evictionHard },
    ...spec.workerOptions?.[number],
  };
}

/** Whether a mount differs from what a node that shares the host's files has anyway. */
export function needsOwnRoot({ hostPath, nodePath, readOnly }: NodeMount): boolean {
  return readOnly || hostPath !== nodePath;
}
