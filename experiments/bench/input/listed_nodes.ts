/** Finds the nodes of a benchmark: those of `--nodes-file`, of the input, or of the flags. */
import type { Node } from "../../../api/gen/types.ts";
import { usageError } from "../../../cluster/system/mod.ts";
import { defaultNodeCount, generatedNodes, type TakenNode, takeNodes } from "../../objects/nodes.ts";
import { readInputFile } from "./files.ts";
import { readParts } from "./manifest_parts.ts";
import { readNodeTable } from "./node_table.ts";
import { type InputOptions, refuse } from "./options.ts";
import { podLimitFor } from "./trace_nodes.ts";

export interface ListedNodes {
  readonly listed: readonly Node[];
  /** The table that `--nodes-file` names, if it is one. */
  readonly table: ReturnType<typeof readNodeTable> | null;
}

/** Reads `--nodes-file`, or returns null without that flag. @throws CliError */
export async function readNodesFile(
  { nodesFile, columns: mapping, skipBadRows }: InputOptions,
  defaultPods: ReturnType<typeof podLimitFor>,
  notes: string[],
): Promise<ListedNodes | null> {
  if (nodesFile === undefined) return null;
  const read = await readInputFile(nodesFile);
  const table = read.format === "table"
    ? readNodeTable(read.text, { mapping, skipBadRows, file: read.file, defaultPods })
    : null;
  const listed = read.format === "manifests" ? readParts(read.file, read.cluster, notes).nodes : table?.nodes ?? [];
  if (listed.length === 0) throw usageError(`Cannot use ${read.file}: it has no Node`);
  return { listed, table };
}

/** @param mapped the fields for which some table has the column of `--columns` @throws CliError for any other */
export function requireMappedColumns({ columns = {} }: InputOptions, mapped: readonly string[]): void {
  for (const [field, { column }] of Object.entries(columns)) {
    if (column === "" || mapped.includes(field)) continue;
    throw usageError(`--columns: no file has a column ${column} for ${field}`);
  }
}

/** Returns the generated nodes, or `--nodes` of the listed ones. */
export function nodesOf(listed: readonly Node[], options: InputOptions): TakenNode[] {
  const { nodes: count = listed.length || defaultNodeCount, nodeShape, zones } = options;
  if (listed.length > 0) refuse(options, ["nodeShape", "zones"], "goes without a file's nodes");
  return takeNodes(listed.length > 0 ? listed : generatedNodes(count, nodeShape, zones), count);
}
