/** Fits the flags for nodes and pods to a trace. */
import { usageError } from "../../../cluster/system/mod.ts";
import { defaultNodeCount, defaultShape } from "../../objects/nodes.ts";
import * as limits from "../limits.ts";
import type { InputOptions } from "./options.ts";
import type { Trace } from "./trace.ts";
import type { PodList } from "./workload.ts";

/** Returns the most pods on a node that does not say, if that is not Kubernetes's default. */
export function podLimitFor(trace: Trace | null): number | undefined {
  return trace?.format.isBatch ? limits.maxVirtualPods : undefined;
}

/** A default that the user did not think of can decide the whole replay, so the report names those that matter. */
function defaultsNotes(trace: Trace, { nodes, nodeShape }: InputOptions): string[] {
  const defaults = [
    nodes === undefined && `--nodes ${defaultNodeCount}`,
    nodeShape?.cpu === undefined && trace.has("cpu") && `cpu=${defaultShape.cpu / 1_000}`,
    nodeShape?.memory === undefined && trace.has("memory") && `memory=${defaultShape.memory / 2 ** 30}Gi`,
  ].filter((each) => typeof each === "string");
  return defaults.length === 0 ? [] : [`The nodes have these defaults: ${defaults.join(", ")}.`];
}

/** Returns the options with the nodes that a trace implies, and a note if they are its own machine. @throws CliError */
export function withNodesFor(trace: Trace, options: InputOptions): { options: InputOptions; notes: string[] } {
  const { nodesFile, nodes, nodeShape } = options;
  if (nodesFile !== undefined) return { options, notes: [] };
  const pods = podLimitFor(trace);
  const others = { ...pods && { pods: `${pods}` }, ...nodeShape?.others };
  if (trace.machineCpus !== undefined && (nodes === undefined) !== (nodeShape === undefined)) {
    throw usageError("--nodes and --node-shape together replace the machine that the file's header names: give both", {
      hint: `that machine is --nodes 1 --node-shape cpu=${trace.machineCpus}`,
    });
  }
  if ((nodes ?? nodeShape) !== undefined) {
    return { options: { ...options, nodeShape: { ...nodeShape, others } }, notes: defaultsNotes(trace, options) };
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

/** Returns the number of pods that the first jobs of a list have. */
export function podsOfFirstJobs({ count, continuesJobAt }: PodList, jobs: number): number {
  if (continuesJobAt === undefined || jobs >= count) return Math.min(count, jobs);
  let pods = 0;
  for (let left = jobs; pods < count && (continuesJobAt(pods) || left-- > 0);) pods++;
  return pods;
}
