/** Turns the input of `bench`, a file or flags, into workloads. */
import type { Node } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { kebabCase, ValueError } from "../../../base/values/mod.ts";
import { decodeUserText, readUserBytes, usageError } from "../../../cluster/system/mod.ts";
import { allocatableOf } from "../../../scheduler/core/node_info.ts";
import * as limits from "../limits.ts";
import { inflated, inOrderOfArrival, paced, type Pacing } from "./arrivals.ts";
import { type ManifestParts, partsOf, type PodTemplate } from "./manifests.ts";
import { type Amounts, gpuMilliIn, nodeWith, podWith, zoneLabel } from "./shapes.ts";
import type { ColumnMapping } from "./table.ts";
import { readNodeTable, readPodTrace, type TraceReading } from "./trace.ts";
import type { Operation, PodList, Workload } from "./workload.ts";

export interface InputOptions extends Pacing {
  /** A scheduler_perf file, a trace or manifests. Without it, the pods are those of `requests`. */
  readonly input?: string | undefined;
  readonly nodesFile?: string | undefined;
  readonly nodes?: number | undefined;
  readonly nodeShape?: Partial<Amounts> | undefined;
  readonly zones?: number | undefined;
  readonly pods?: number | undefined;
  readonly requests?: Partial<Amounts> | undefined;
  readonly inflate?: number | undefined;
  readonly columns?: ColumnMapping | undefined;
  readonly only?: readonly string[] | undefined;
  readonly labels?: readonly string[] | undefined;
}

export interface BenchCase {
  readonly name: string;
  workloadFor(seed: number): Workload;
}

export interface BenchInput {
  readonly cases: readonly BenchCase[];
  readonly skipped: readonly { readonly name: string; readonly reason: string }[];
  readonly notes: readonly string[];
}

/** The node and the pod are scheduler_perf's defaults. */
const defaults = {
  nodes: 100,
  pods: 1_500,
  rate: 100,
  node: { cpu: 4_000, memory: 32 * 2 ** 30, gpuMilli: 0 },
  pod: { cpu: 100, memory: 500 * 2 ** 20, gpuMilli: 0 },
};
const namespace = "bench";

function refuse(options: InputOptions, names: readonly (keyof InputOptions)[], why: string): void {
  const given = names.find((name) => options[name] !== undefined);
  if (given !== undefined) throw usageError(`--${kebabCase(given)} ${why}`);
}

interface InputFile {
  readonly file: string;
  readonly text: string;
  readonly format: "table" | "manifests" | "scheduler_perf";
}

async function readInputFile(file: string): Promise<InputFile> {
  const text = decodeUserText(await readUserBytes(file, limits.maxTraceBytes), file);
  const head = /\.[ct]sv$/i.test(file) ? "" : text.slice(0, 2 ** 16);
  if (/\bworkloadTemplate"?\s*:/.test(head)) return { file, text, format: "scheduler_perf" };
  return {
    file,
    text,
    format: /\.(ya?ml|json)$/i.test(file) || /\bapiVersion"?\s*:/.test(head) ? "manifests" : "table",
  };
}

async function readParts({ file, text }: InputFile, notes: string[]): Promise<ManifestParts> {
  // The import is lazy, because the replay of a trace should not wait for the code that starts clusters.
  const { readManifests } = await import("../../../cluster/operations/lifecycle/mod.ts");
  const objects: KubeObject[] = (await readManifests([{ name: file, text }])).map(({ object }) => object);
  try {
    const parts = partsOf(objects);
    if (parts.ignoredKinds.length > 0) notes.push(`Left out of ${file}: ${parts.ignoredKinds.join(", ")}.`);
    return parts;
  } catch (cause) {
    throw cause instanceof ValueError ? usageError(`Cannot use ${file}: ${cause.message}`, { cause }) : cause;
  }
}

/** @throws CliError for a bad file, or a flag that does not apply to it */
export async function readInput(options: InputOptions): Promise<BenchInput> {
  const input = options.input === undefined ? null : await readInputFile(options.input);
  if (input?.format === "scheduler_perf") return await readPerfCases(input.file, options);
  refuse(options, ["only", "labels"], "chooses among the cases of a scheduler_perf file");
  if (input !== null) refuse(options, ["requests"], `goes without a file: ${input.file} has the pods`);
  if (options.inflate !== undefined) {
    refuse(options, ["lifetime", "speed"], "goes without --inflate, where no pod ends");
  }

  const notes: string[] = [];
  const unmapped = new Map(Object.entries(options.columns ?? {}));
  const readingOf = (file: string): TraceReading => ({
    file,
    mapping: options.columns ?? {},
    onHeader(fields, ignored) {
      for (const field of Object.keys(fields)) if (fields[field]?.isMapped) unmapped.delete(field);
      if (ignored.length > 0) notes.push(`Columns of ${file} that are not used: ${ignored.join(", ")}.`);
    },
    onMissing: (title, rows) => notes.push(`Rows of ${file} with no value for ${title}, which counts as 0: ${rows}.`),
  });
  const isTrace = input?.format === "table";
  const parts = input?.format === "manifests" ? await readParts(input, notes) : null;
  if (parts?.templates.length === 0) {
    throw usageError(
      [`Cannot use ${input?.file}: it has no pod and no pod template with replicas`, ...notes].join("\n   "),
    );
  }
  const templates = parts?.templates ??
    [{ name: "pod", pod: podWith({ ...defaults.pod, ...options.requests }), replicas: 1 }];
  const whole = input !== null && isTrace
    ? inOrderOfArrival(readPodTrace(input.text, readingOf(input.file)))
    : repeating(templates, options.pods ?? defaults.pods);
  const list = { ...whole, count: Math.min(whole.count, options.pods ?? Infinity) };

  const nodesFile = options.nodesFile === undefined ? null : await readInputFile(options.nodesFile);
  const listed = nodesFile === null
    ? parts?.nodes ?? []
    : nodesFile.format === "table"
    ? readNodeTable(nodesFile.text, readingOf(nodesFile.file))
    : (await readParts(nodesFile, notes)).nodes;
  if (nodesFile !== null && listed.length === 0) throw usageError(`Cannot use ${nodesFile.file}: it has no Node`);
  for (const [field, { column }] of unmapped) {
    throw usageError(`--columns: no file has a column ${column} for ${field}`);
  }
  if (isTrace && (options.nodesFile ?? options.nodes ?? options.nodeShape) === undefined) {
    throw usageError("A trace needs nodes", {
      hint: "give --nodes-file FILE, or --nodes N --node-shape cpu=32,memory=128Gi",
    });
  }
  const nodes = nodesOf(listed, options);

  const rate = options.rate ?? (isTrace || options.inflate !== undefined ? undefined : defaults.rate);
  if (rate === undefined || rate === Infinity) refuse(options, ["arrivals"], "needs a --rate");
  if (!isTrace) refuse(options, ["speed"], "is for a trace");
  const groups = podGroupsOf(list);
  if (groups.length > 0) refuse(options, ["inflate"], "cannot copy the pods of gangs");
  const workloadFor = (seed: number): Workload => {
    const chosen = options.inflate === undefined ? list : inflated(list, options.inflate, capacityOf(nodes), seed);
    const operations: Operation[] = [
      { opcode: "createNodes", count: nodes.length, template: (i) => nodes[i] ?? {} },
      { opcode: "createAny", count: groups.length, namespace, template: (i) => groups[i] ?? {} },
      { opcode: "createPods", namespace, pods: paced(chosen, { ...options, rate }, seed), collectMetrics: true },
    ];
    return { name, operations, mayLeavePods: isTrace || options.inflate !== undefined, hasGangs: groups.length > 0 };
  };
  const name = input?.file ?? "plain pods";
  return { cases: [{ name, workloadFor }], skipped: [], notes };
}

async function readPerfCases(file: string, options: InputOptions): Promise<BenchInput> {
  refuse(
    options,
    ["nodesFile", "nodes", "nodeShape", "zones", "pods", "requests", "inflate", "columns", "speed"],
    `goes without a scheduler_perf file: ${file} has its own nodes and pods`,
  );
  if (options.rate === undefined) refuse(options, ["arrivals"], "needs a --rate");
  const { readPerfConfig, withPacing } = await import("./perf/config.ts");
  const { workloads, skipped, notes } = await readPerfConfig(file, options);
  const cases = workloads.map((each) => ({
    name: each.name,
    workloadFor: (seed: number) => withPacing(each, options, seed),
  }));
  return { cases, skipped, notes };
}

/** Takes each replica once in a round. A stride in the golden ratio mixes the templates in every part of the round. */
function repeating(templates: readonly PodTemplate[], count: number): PodList {
  let total = 0;
  const ends = templates.map(({ replicas }) => total += replicas);
  const gcd = (a: number, b: number): number => b === 0 ? a : gcd(b, a % b);
  let stride = Math.ceil(total * (Math.sqrt(5) - 1) / 2);
  while (gcd(stride, total) > 1) stride++;
  const templateAt = (i: number) => {
    const replica = i * stride % total;
    let low = 0;
    let high = ends.length - 1;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (replica < (ends[middle] ?? 0)) high = middle;
      else low = middle + 1;
    }
    return templates[low];
  };
  return { count, podAt: (i) => templateAt(i)?.pod ?? {}, nameAt: (i) => `${templateAt(i)?.name}-${i + 1}` };
}

/** Returns the generated nodes, or `--nodes` of the listed ones at even distances, which keeps their mix. */
function nodesOf(listed: readonly Node[], options: InputOptions): Node[] {
  const { nodes: count = listed.length || defaults.nodes, nodeShape, zones } = options;
  if (listed.length > 0) refuse(options, ["nodeShape", "zones"], "goes without a file's nodes");
  return Array.from({ length: count }, (_, i): Node => {
    const node = listed[count <= listed.length ? Math.floor(i * listed.length / count) : i % listed.length];
    if (node !== undefined && i < listed.length) return node;
    const name = `${node?.metadata?.name?.slice(0, 57).replace(/[.-]+$/, "") ?? "node"}-${
      String(i + 1).padStart(5, "0")
    }`;
    const zone = zones === undefined ? {} : { [zoneLabel]: `zone-${String.fromCharCode(97 + i % zones)}` };
    const made = nodeWith(name, { ...defaults.node, ...nodeShape }, zone);
    if (node === undefined) return made;
    return { ...node, metadata: { name, labels: { ...node.metadata?.labels, ...made.metadata?.labels } } };
  });
}

function capacityOf(nodes: readonly Node[]): { cpu: number; gpuMilli: number } {
  return nodes.map(allocatableOf).reduce(
    (sum, { cpu, extended }) => ({ cpu: sum.cpu + cpu, gpuMilli: sum.gpuMilli + gpuMilliIn(extended) }),
    { cpu: 0, gpuMilli: 0 },
  );
}

/** Returns a PodGroup for each gang, which needs all of its pods. */
function podGroupsOf({ count, podAt }: PodList): KubeObject[] {
  const sizes = new Map<string, number>();
  for (let i = 0; i < count; i++) {
    const name = podAt(i).spec?.schedulingGroup?.podGroupName;
    if (name !== undefined) sizes.set(name, (sizes.get(name) ?? 0) + 1);
  }
  return [...sizes].map(([name, minCount]) => ({
    apiVersion: "scheduling.k8s.io/v1alpha2",
    kind: "PodGroup",
    metadata: { name },
    spec: { schedulingPolicy: { gang: { minCount } } },
  }));
}
