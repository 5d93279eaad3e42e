/** Fits the flags for nodes and pods to a trace. */
import { usageError } from "../../../cluster/system/mod.ts";
import * as limits from "../limits.ts";
import type { InputOptions } from "./options.ts";
import type { Trace } from "./trace.ts";
import type { PodList } from "./workload.ts";

/** Returns the most pods on a node that does not say, if that is not Kubernetes's default. */
export function podLimitFor(trace: Trace | null): number | undefined {
  return trace?.format.isBatch ? limits.maxVirtualPods : undefined;
}

/** Returns the options with the nodes that a trace implies, and a note if they are its own machine. @throws CliError */
export function withNodesFor(trace: Trace, options: InputOptions): { options: InputOptions; notes: string[] } {
  const { nodesFile, nodes, nodeShape } = options;
  if (nodesFile !== undefined) return { options, notes: [] };
  const pods = podLimitFor(trace);
  const others = { ...pods && { pods: `${pods}` }, ...nodeShape?.others };
  if ((nodes ?? nodeShape) !== undefined) {
    return { options: { ...options, nodeShape: { ...nodeShape, others } }, notes: [] };
  }
  if (trace.machineCpus === undefined) {
    throw usageError("A trace needs nodes", {
      hint: "give --nodes-file FILE, or --nodes N --node-shape cpu=32,memory=128Gi",
    });
  }
  return {
    options: { ...options, nodes: 1, nodeShape: { cpu: 1_000 * trace.machineCpus, memory: 0, gpuMilli: 0, others } },
    notes: [`The machine is one node with the ${trace.machineCpus} CPUs that the file's header names.`],
  };
}

/** Returns the greatest number of pods, up to `count`, that cuts no job in two, unless that would be none. */
export function countOfWholeJobs({ count: all, podAt }: PodList, count: number): number {
  const gangAt = (i: number) => podAt(i).spec?.schedulingGroup?.podGroupName;
  if (count >= all || gangAt(count) === undefined) return Math.min(count, all);
  let whole = count;
  while (whole > 0 && gangAt(whole - 1) === gangAt(count)) whole--;
  return whole || count;
}
