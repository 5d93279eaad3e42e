/** Gathers the cluster that a question is asked of, from the files and the flags. */
import type { KubeObject } from "../../api/meta.ts";
import { usageError } from "../../cluster/system/mod.ts";
import {
  arrivalPolicyOf,
  drawingFlags,
  type InputFile,
  type InputOptions,
  questionFlagOf,
  readInputFile,
  readNodeTable,
  refuse,
  withoutUnsetSwitches,
} from "../bench/mod.ts";
import type { Input } from "../input/mod.ts";
import { generatedNodes } from "../objects/nodes.ts";
import { ofKind } from "../objects/objects.ts";
import { isDump } from "../objects/owners.ts";

/** Returns the input's objects, with the nodes of `--nodes-file` or of the flags if it has none. @throws CliError */
export async function clusterOf(input: InputFile | null, given: InputOptions): Promise<Input> {
  const options = withoutUnsetSwitches(given);
  if (input?.format !== "manifests" && !options.add?.length) {
    refuse(options, ["namespace", "recursive"], "is for manifests");
  }
  const flag = questionFlagOf(options);
  refuse(options, [...drawingFlags, "only", "labels"], `goes without ${flag}, which takes the pods as they are`);
  if (arrivalPolicyOf(options) !== undefined) {
    throw usageError(`--policy ${arrivalPolicyOf(options)} goes without ${flag}`);
  }
  if (input !== null && input.format !== "manifests") {
    throw usageError(`${flag} needs a cluster's dump or manifests, and ${input.file} is neither`, {
      hint: "bench record writes a dump as cluster.yaml",
    });
  }
  const cluster = input?.cluster ?? { objects: [], assumptions: [] };
  const hasNodes = nodesIn(cluster).length > 0;
  if (options.namespace !== undefined && !options.add?.length && isDump(cluster.objects.map(({ object }) => object))) {
    throw usageError("--namespace is for the manifests of --add, and does not select a part of a cluster");
  }
  if (hasNodes) refuse(options, ["nodesFile"], `goes without the Nodes of ${input?.file}`);
  if (hasNodes || options.nodesFile !== undefined) {
    refuse(options, ["nodes", "zones"], `goes without a file's nodes when ${flag} is given`);
    if (!options.fewestNodes) refuse(options, ["nodeShape"], "changes a file's nodes only with --fewest-nodes");
  }
  if (hasNodes) return cluster;
  const nodes = await nodesFromFlags(options);
  if (nodes.length > 0) {
    const file = options.nodesFile ?? "the generated nodes";
    return { ...cluster, objects: [...cluster.objects, ...nodes.map((object) => ({ object, file }))] };
  }
  const lacking = options.nodesFile ?? input?.file;
  throw usageError(`${flag} needs a cluster${lacking === undefined ? "" : `, and ${lacking} has no Node`}`, {
    hint: "give a dump with nodes, --kubeconfig FILE, or --nodes N --node-shape cpu=8,memory=32Gi",
  });
}

async function nodesFromFlags(
  { nodesFile, nodes, nodeShape, zones, fewestNodes }: InputOptions,
): Promise<KubeObject[]> {
  if (nodesFile === undefined) {
    // The search adds the nodes that it needs.
    const count = nodes ?? (fewestNodes && nodeShape !== undefined ? zones ?? 1 : 0);
    return generatedNodes(count, nodeShape, zones);
  }
  const read = await readInputFile(nodesFile);
  if (read.format === "table") return readNodeTable(read.text, { file: read.file }).nodes;
  return read.format === "manifests" ? nodesIn(read.cluster) : [];
}

function nodesIn({ objects }: Input): KubeObject[] {
  return ofKind(objects.map(({ object }) => object), "Node");
}
