/** Reads a table of nodes. */
import type { Node } from "../../../api/gen/types.ts";
import { ValueError } from "../../../base/values/mod.ts";
import { maxNodes } from "../../input/limits.ts";
import { gpuModelLabel, nodeWith, zoneLabel } from "../../objects/shapes.ts";
import type { TableReading } from "../report/reading_types.ts";
import { nodeFields } from "./columns.ts";
import { nodeFormats } from "./formats/mod.ts";
import { isColumnNumber } from "./header.ts";
import { emptyTableError, labelText, objectName, sharedReaders } from "./shared_fields.ts";
import { FatalRowError, openTable, type TableOptions } from "./table.ts";
import { parseTaints } from "./taint_cells.ts";

export interface NodeTableOptions extends TableOptions {
  /** The most pods on a node whose row does not say. */
  readonly defaultPods?: number | undefined;
}

export interface NodeTable {
  readonly nodes: Node[];
  readonly reading: TableReading;
  readonly mappedFields: readonly string[];
}

/** @throws CliError */
export function readNodeTable(text: string, options: NodeTableOptions): NodeTable {
  // The numbers in --columns count the columns of the trace.
  const titled = Object.entries(options.mapping ?? {}).filter(([, { column }]) => !isColumnNumber(column));
  const kind = { fields: nodeFields, formats: nodeFormats };
  const table = openTable(text, { ...options, mapping: Object.fromEntries(titled) }, kind);
  const read = {
    ...sharedReaders(table),
    pods: table.field("pods"),
    zone: table.field("zone"),
    taints: table.field("taints"),
  };
  const nodes = new Map<string, Node>();
  table.forEach((cells) => {
    const cpu = read.cpu.amount(cells) ?? 0;
    const memory = read.memory.amount(cells) ?? 0;
    const gpuMilli = read.gpu.amount(cells) ?? 0;
    if (gpuMilli % 1_000 !== 0) throw new ValueError(`a node has whole GPUs, not ${gpuMilli / 1_000}`);
    const pods = Math.max(0, read.pods.amount(cells) ?? options.defaultPods ?? 110);
    const others = { ...read.others(cells), pods: `${pods}` };
    const model = read.model.text(cells);
    const zone = read.zone.text(cells);
    const labels = { ...model && { [gpuModelLabel]: labelText(model) }, ...zone && { [zoneLabel]: labelText(zone) } };
    const taints = parseTaints(read.taints.text(cells));
    const given = read.name(cells);
    const copies = read.copies(cells);
    if (nodes.size + copies > maxNodes) {
      throw new FatalRowError(`too many nodes: the limit is ${maxNodes}`);
    }
    const names = new Set(Array.from({ length: copies }, (_, i) => {
      return objectName(given !== "" && copies > 1 ? `${given}-${i + 1}` : given) || `node-${nodes.size + i + 1}`;
    }));
    const repeated = names.size < copies ? [...names][0] : [...names].find((name) => nodes.has(name));
    if (repeated !== undefined && table.format.repeatsNodes) return "later states of a machine";
    if (repeated !== undefined) throw new ValueError(`there is already a node named ${repeated}`);
    for (const name of names) {
      const node = nodeWith(name, { cpu, memory, gpuMilli, others }, labels);
      nodes.set(name, taints.length === 0 ? node : { ...node, spec: { taints } });
    }
    return undefined;
  });
  if (nodes.size === 0) throw emptyTableError(table.reading(), "node");
  return {
    nodes: [...nodes.values()],
    mappedFields: table.mappedFields,
    reading: { ...table.reading(), holds: "nodes", jobs: null, nodes: nodes.size },
  };
}
