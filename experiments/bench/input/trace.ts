/** Reads a trace: one table of pods and one of nodes. */
import type { Node, Pod } from "../../../api/gen/types.ts";
import { tryParseQuantity } from "../../../api/quantity.ts";
import { toDnsLabel, ValueError } from "../../../base/values/mod.ts";
import { usageError } from "../../../cluster/system/mod.ts";
import * as limits from "../limits.ts";
import { amountReader, textOf } from "./cells.ts";
import { nodeColumns, podColumns, type sharedColumns } from "./columns.ts";
import { type Amounts, gpuModelLabel, nodeWith, type PodConstraints, podWith, zoneLabel } from "./shapes.ts";
import { type Column, type ColumnMapping, openTable, type Table } from "./table.ts";
import { parseTaints, parseTolerations } from "./taint_cells.ts";
import type { PodList } from "./workload.ts";

const needed = ["cpu", "memory", "gpu"] as const;

export interface TraceReading {
  readonly file: string;
  readonly mapping: ColumnMapping;
  /** Receives the fields that the file has, and the titles of the columns that are ignored. */
  readonly onHeader: (fields: Readonly<Partial<Record<string, Column>>>, ignored: readonly string[]) => void;
  /** Receives the number of rows without a value, for each column of CPU or memory that has such rows. */
  readonly onMissing?: (title: string, rows: number) => void;
}

/** Returns the readers of the columns that pods and nodes share. A title such as `example.com/fpga` is a resource. */
function sharedReaders({ columns, others, delimiter }: Table<keyof typeof sharedColumns>, { onHeader }: TraceReading) {
  const resources = others.filter(({ title }) =>
    /^([a-z0-9.-]+\.[a-z]+\/[\w.-]+|ephemeral-storage|hugepages-\w+)$/.test(title)
  );
  onHeader(columns, others.filter((each) => !resources.includes(each)).map(({ title }) => title));
  const count = amountReader(columns.count, "count", delimiter);
  return {
    cpu: amountReader(columns.cpu, "cpu", delimiter),
    memory: amountReader(columns.memory, "memory", delimiter),
    gpu: amountReader(columns.gpu, "gpu", delimiter),
    model: (cells: readonly string[]) => textOf(cells[columns.gpu_model?.index ?? -1]),
    /** Returns the names of the pods or nodes that a row stands for. */
    names(cells: readonly string[], prefix: string, before: number, limit: number): string[] {
      const name = cells[columns.name?.index ?? -1]?.trim();
      const copies = count(cells) ?? 1;
      if (/^(grand )?totals?:?$/i.test(name ?? "")) throw new ValueError("this looks like a row of totals: remove it");
      if (copies < 0) throw new ValueError("the count is negative");
      if (before + copies > limit) throw new ValueError(`too many ${prefix}s: the limit is ${limit}`);
      if (copies === 1) return [name || `${prefix}-${before + 1}`];
      return Array.from({ length: copies }, (_, i) => name ? `${name}-${i + 1}` : `${prefix}-${before + i + 1}`);
    },
    others(cells: readonly string[]): Amounts["others"] {
      if (resources.length === 0) return undefined;
      return Object.fromEntries(resources.flatMap(({ index, title }) => {
        const text = textOf(cells[index]);
        if (text === "" || text === "0") return [];
        if (!text.startsWith("-") && tryParseQuantity(text) !== undefined) return [[title, text]];
        throw new ValueError(`${title} "${text.slice(0, 60)}" is not a quantity`);
      }));
    },
  };
}

/** Makes a text usable as a name or a label's value. */
function labelText(text: string): string {
  return /^[a-z\d]([\w.-]{0,61}[a-z\d])?$/i.test(text) ? text : toDnsLabel(text, 63);
}

function objectName(text: string): string {
  return /^[a-z\d]([a-z\d.-]{0,61}[a-z\d])?$/.test(text) ? text : toDnsLabel(text, 63);
}

/** Times from this one on are dates, in 2001 or later, and so count from the first arrival. */
const firstDateMs = 1e12;

/** Returns the pods in the order of the file. @throws CliError */
export function readPodTrace(text: string, reading: TraceReading): PodList {
  const table = openTable(text, reading.file, { names: podColumns, needed, mapping: reading.mapping });
  const { columns, delimiter } = table;
  const read = {
    ...sharedReaders(table, reading),
    share: amountReader(columns.gpu_milli, "count", delimiter),
    priority: amountReader(columns.priority, "count", delimiter),
    arrival: amountReader(columns.arrival, "time", delimiter),
    duration: amountReader(columns.duration, "time", delimiter),
    end: amountReader(columns.end, "time", delimiter),
  };
  // A million pods are kept as columns of numbers. Their rare properties are shared, by index.
  const names: string[] = [];
  const column = (): number[] => [];
  const cpus = column();
  const memories = column();
  const gpus = column();
  const kinds = column();
  const arrivals = column();
  const lifetimes = column();
  const kindIndexes = new Map<string, number>();
  const kindList: (PodConstraints & Pick<Amounts, "others">)[] = [];
  const missing = { cpu: 0, memory: 0 };
  table.forEach((cells) => {
    const gpu = read.gpu(cells);
    const share = read.share(cells);
    const gpuMilli = share === undefined ? gpu ?? 0 : Math.round((gpu ?? 1_000) * share / 1_000);
    if (gpuMilli < 0 || gpuMilli > 1_000 && gpuMilli % 1_000 !== 0) {
      throw new ValueError(`a pod takes whole GPUs or a share of one, not ${gpuMilli / 1_000}`);
    }
    const arrival = read.arrival(cells);
    const end = read.end(cells);
    if (arrival === undefined && columns.arrival) throw new ValueError(`${columns.arrival.title} is empty`);
    const lifetime = read.duration(cells) ?? (end ?? Infinity) - (arrival ?? 0);
    if (lifetime < 0) throw new ValueError("the pod ends before it arrives");
    const model = read.model(cells);
    const priority = read.priority(cells) ?? 0;
    const others = read.others(cells);
    if (priority > 1e9 || priority < -(2 ** 31)) throw new ValueError(`the priority ${priority} is out of range`);
    const group = textOf(cells[columns.group?.index ?? -1]);
    const node = textOf(cells[columns.pinned_node?.index ?? -1]);
    const tolerated = textOf(cells[columns.tolerations?.index ?? -1]);
    const key = `${model}\0${priority}\0${group}\0${node}\0${tolerated}\0${others ? JSON.stringify(others) : ""}`;
    const kind = kindIndexes.getOrInsertComputed(key, () => {
      const models = model.split(/[|,;]/).map((each) => labelText(each.trim())).filter((each) => each !== "");
      // The hash keeps apart groups whose names differ only in characters that an object's name cannot have.
      const groupName = objectName(group) === group ? group : `${objectName(group).slice(0, 40)}g${hashOf(group)}`;
      const tolerations = parseTolerations(tolerated);
      return kindList.push({ tolerations, models, priority, group: groupName, node: objectName(node), others }) - 1;
    });
    const cpu = read.cpu(cells);
    const memory = read.memory(cells);
    if (cpu === undefined) missing.cpu++;
    if (memory === undefined) missing.memory++;
    for (const name of read.names(cells, "pod", names.length, limits.maxVirtualPods)) {
      names.push(name);
      cpus.push(cpu ?? 0);
      memories.push(memory ?? 0);
      gpus.push(gpuMilli);
      kinds.push(kind);
      arrivals.push(arrival ?? 0);
      lifetimes.push(lifetime);
    }
  });
  if (names.length === 0) throw usageError(`Cannot use ${reading.file}: it has no pod`);
  for (const field of ["cpu", "memory"] as const) {
    if (columns[field] && missing[field] > 0) reading.onMissing?.(columns[field].title, missing[field]);
  }

  const first = arrivals.reduce((least, each) => Math.min(least, each));
  const originMs = first >= firstDateMs ? first : 0;
  const pods = new Map<string, Pod>();
  return {
    count: names.length,
    nameAt: (i) => names[i] ?? "",
    podAt(i) {
      if (pods.size >= limits.maxCachedShapes) pods.clear();
      const cpu = cpus[i] ?? 0;
      const memory = memories[i] ?? 0;
      const gpuMilli = gpus[i] ?? 0;
      const kind = kinds[i] ?? 0;
      return pods.getOrInsertComputed(
        // Mebibytes are mostly small integers, which V8 formats several times faster than large numbers.
        `${cpu} ${memory / 2 ** 20} ${gpuMilli} ${kind}`,
        () => podWith({ cpu, memory, gpuMilli, others: kindList[kind]?.others }, kindList[kind]),
      );
    },
    ...columns.arrival && { arrivalAt: (i: number) => (arrivals[i] ?? 0) - originMs },
    lifetimeAt: (i) => lifetimes[i] ?? Infinity,
  };
}

/** Returns the FNV-1a hash of a text, in base 36. */
function hashOf(text: string): string {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return (hash >>> 0).toString(36);
}

/** @throws CliError */
export function readNodeTable(text: string, reading: TraceReading): Node[] {
  const table = openTable(text, reading.file, { names: nodeColumns, needed, mapping: reading.mapping });
  const read = { ...sharedReaders(table, reading), pods: amountReader(table.columns.pods, "count", table.delimiter) };
  const nodes = new Map<string, Node>();
  table.forEach((cells) => {
    const cpu = read.cpu(cells) ?? 0;
    const memory = read.memory(cells) ?? 0;
    const gpuMilli = read.gpu(cells) ?? 0;
    if (gpuMilli % 1_000 !== 0) throw new ValueError(`a node has whole GPUs, not ${gpuMilli / 1_000}`);
    const others = { ...read.others(cells), pods: `${Math.max(0, read.pods(cells) ?? 110)}` };
    const model = read.model(cells);
    const zone = textOf(cells[table.columns.zone?.index ?? -1]);
    const labels = { ...model && { [gpuModelLabel]: labelText(model) }, ...zone && { [zoneLabel]: labelText(zone) } };
    const taints = parseTaints(textOf(cells[table.columns.taints?.index ?? -1]));
    for (const given of read.names(cells, "node", nodes.size, limits.maxNodes)) {
      const name = objectName(given) || `node-${nodes.size + 1}`;
      if (nodes.has(name)) throw new ValueError(`there is already a node named ${name}`);
      const node = nodeWith(name, { cpu, memory, gpuMilli, others }, labels);
      nodes.set(name, taints.length === 0 ? node : { ...node, spec: { taints } });
    }
  });
  if (nodes.size === 0) throw usageError(`Cannot use ${reading.file}: it has no node`);
  return [...nodes.values()];
}
