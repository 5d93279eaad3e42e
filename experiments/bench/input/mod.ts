/** Turns the input of `bench`, a file or flags, into workloads. */
import type { Node } from "../../../api/gen/types.ts";
import { kebabCase, ValueError } from "../../../base/values/mod.ts";
import { usageError } from "../../../cluster/system/mod.ts";
import { kubeconfigFlagOf } from "../../input/kubeconfig_source.ts";
import type { Assumption, Input, ManifestOptions } from "../../input/mod.ts";
import { defaultNodeCount, generatedNodes, type TakenNode, takeNodes } from "../../objects/nodes.ts";
import { hostLabel, podWith } from "../../objects/shapes.ts";
import { suspensionsOf } from "../../objects/workloads.ts";
import type { ReplayLoad, TableReading } from "../report/reading_types.ts";
import { filtered, inflated, inOrderOfArrival, paced, podRateOf } from "./arrivals.ts";
import { forSchedulerUnderTest, repeating } from "./drawing.ts";
import { type InputFile, readInputFile, readKubeconfigCluster } from "./files.ts";
import { type ManifestParts, partsOf } from "./manifests.ts";
import { nodePodList } from "./node_pods.ts";
import { readNodeTable } from "./node_table.ts";
import type { InputOptions } from "./options.ts";
import { incompleteGangNotes, podGroupsOf } from "./pod_groups.ts";
import { clusterOf, isReplay, questionFlagOf } from "./question.ts";
import { notesOfReading } from "./reading_notes.ts";
import { replayLoadOf } from "./replay_load.ts";
import { openTrace } from "./trace.ts";
import { podLimitFor, podsOfFirstJobs, withNodesFor } from "./trace_nodes.ts";
import { capacityOf } from "./trace_totals.ts";
import { choiceFor } from "./unread_columns.ts";
import type { BenchWorkload, PodList, WorkloadOperation } from "./workload.ts";

export interface BenchCase {
  readonly name: string;
  workloadFor(seed: number): BenchWorkload;
}

export interface BenchInput {
  readonly cases: readonly BenchCase[];
  readonly skipped: readonly { readonly name: string; readonly reason: string }[];
  readonly notes: readonly string[];
  readonly tables?: readonly TableReading[];
  readonly loads?: readonly ReplayLoad[];
  readonly assumptions?: readonly Assumption[];
  /** The cluster that is replayed as itself, or that a question is asked of. There are no cases then. */
  readonly asked?: { readonly name: string; readonly cluster: Input };
}

/** The pod is scheduler_perf's default. */
export const defaults = {
  pods: 1_500,
  rate: 100,
  pod: { cpu: 100, memory: 500 * 2 ** 20, gpuMilli: 0 },
};
const defaultNamespace = "bench";

function refuse(options: InputOptions, names: readonly (keyof InputOptions)[], why: string): void {
  const given = names.find((name) => options[name] !== undefined);
  if (given !== undefined) throw usageError(`--${kebabCase(given)} ${why}`);
}

function readParts(file: string, { objects: read }: Input, notes: string[]): ManifestParts {
  const objects = read.map(({ object }) => object);
  try {
    const parts = partsOf(objects);
    if (parts.ignoredKinds.length > 0) notes.push(`Left out of ${file}: ${parts.ignoredKinds.join(", ")}.`);
    notes.push(...suspensionsOf(objects).map(({ object, assumed }) => `${object}: ${assumed}`), ...parts.gangNotes);
    return parts;
  } catch (cause) {
    throw cause instanceof ValueError ? usageError(`Cannot use ${file}: ${cause.message}`, { cause }) : cause;
  }
}

/** @throws CliError for a bad file, or a flag that does not apply to it */
export async function readInput(options: InputOptions): Promise<BenchInput> {
  return await casesOf(await readSource(options), options);
}

/** The CLI passes false for a switch that was not given, and only a flag that was given may be refused. */
function withoutUnsetSwitches(given: InputOptions): InputOptions {
  return {
    ...given,
    skipBadRows: given.skipBadRows || undefined,
    splitJobs: given.splitJobs || undefined,
    recursive: given.recursive || undefined,
  };
}

/** Reads the file or the cluster that is the input, or returns null if there is none. @throws CliError */
export async function readSource(given: InputOptions): Promise<InputFile | null> {
  const options = withoutUnsetSwitches(given);
  const { kubeconfig, context } = options;
  const clusterFlag = kubeconfigFlagOf(options);
  if (clusterFlag !== undefined && options.input !== undefined) {
    throw usageError(`${clusterFlag} goes without a file: either it or ${options.input} is the input`, {
      hint: `to add an application to the cluster, give --add ${options.input}`,
    });
  }
  const manifestOptions = await manifestOptionsOfInput(options);
  return clusterFlag !== undefined
    ? await readKubeconfigCluster(kubeconfig, context, Boolean(options.add?.length))
    : options.input === undefined
    ? null
    : await readInputFile(options.input, (options.format ?? options.header) !== undefined, manifestOptions);
}

/** @throws CliError for a bad file, or a flag that does not apply to it */
export async function casesOf(input: InputFile | null, given: InputOptions): Promise<BenchInput> {
  const options = withoutUnsetSwitches(given);
  if (input?.format !== "manifests" && !options.add?.length) {
    const keepsNamespaces = input?.format === "scheduler_perf" || questionFlagOf(options) !== undefined;
    refuse(options, keepsNamespaces ? ["namespace", "recursive"] : ["recursive"], "is for manifests");
  }
  const gaps = input?.format === "manifests" ? input.cluster.gaps ?? [] : [];
  if (questionFlagOf(options) !== undefined || isReplay(input, options)) {
    const cluster = await clusterOf(input, options);
    // The answer itself says where pods may be missing.
    const notes = gaps.filter(({ resource }) => resource !== "pods").map(({ text }) => text);
    return { cases: [], skipped: [], notes, asked: { name: input?.file ?? "generated nodes", cluster } };
  }
  if (input?.format === "scheduler_perf") return await readPerfCases(input.file, options);
  refuse(options, ["only", "labels"], "chooses among the cases of a scheduler_perf file");
  if (input !== null) refuse(options, ["requests"], `goes without a file: ${input.file} has the pods`);
  if (options.inflate !== undefined) {
    refuse(options, ["lifetime", "speed", "loadFactor"], "goes without --inflate, where no pod ends");
  }

  const notes = gaps.filter(({ resource }) => resource === "pods").map(({ text }) => text);
  const isTrace = input?.format === "table";
  if (!isTrace) refuse(options, ["format", "header", "splitJobs"], "is for a trace");
  const tableOptions = { mapping: options.columns, skipBadRows: options.skipBadRows };
  const trace = isTrace
    ? openTrace(input.text, { ...tableOptions, file: input.file, format: options.format, titles: options.header })
    : null;
  const parts = input?.format === "manifests" ? readParts(input.file, input.cluster, notes) : null;
  if (parts?.templates.length === 0 && parts.daemons.length === 0) {
    throw usageError(
      [`Cannot use ${input?.file}: it has no pod and no pod template with replicas`, ...notes].join("\n   "),
    );
  }
  const keepsSchedulers = options.schedulerConfig?.length || options.schedulerCommand?.length;
  const templates = (parts && (keepsSchedulers ? parts.templates : forSchedulerUnderTest(parts.templates, notes))) ??
    [{ name: "pod", pod: podWith({ ...defaults.pod, ...options.requests }), replicas: 1 }];

  const nodesFile = options.nodesFile === undefined ? null : await readInputFile(options.nodesFile);
  const nodeTable = nodesFile?.format === "table"
    ? readNodeTable(nodesFile.text, { ...tableOptions, file: nodesFile.file, defaultPods: podLimitFor(trace) })
    : null;
  const listed = nodesFile === null
    ? parts?.nodes ?? []
    : nodesFile.format === "manifests"
    ? readParts(nodesFile.file, nodesFile.cluster, notes).nodes
    : nodeTable?.nodes ?? [];
  if (nodesFile !== null && listed.length === 0) throw usageError(`Cannot use ${nodesFile.file}: it has no Node`);
  if (trace === null && nodeTable === null) refuse(options, ["skipBadRows"], "is for a table of pods or nodes");
  const mapped = [...trace?.mappedFields ?? [], ...nodeTable?.mappedFields ?? []];
  for (const [field, { column }] of Object.entries(options.columns ?? {})) {
    if (column === "" || mapped.includes(field)) continue;
    throw usageError(`--columns: no file has a column ${column} for ${field}`);
  }
  const implied = trace && withNodesFor(trace, options);
  const taken = nodesOf(listed, implied?.options ?? options);
  const nodes = taken.map(({ node }) => node);
  const jobs = trace?.read(nodes, options.splitJobs);
  const isBurstOfJobs = jobs?.pods.arrivalAt === undefined && (trace?.has("duration") || trace?.has("end"));
  if (jobs && isBurstOfJobs && (options.rate ?? options.inflate) === undefined) refuseUnreadArrivals(jobs.reading);
  const tables = [
    ...jobs
      ? [{ ...jobs.reading, notes: [...jobs.reading.notes, ...implied?.notes ?? [], ...changeNotes(options)] }]
      : [],
    ...nodeTable ? [nodeTable.reading] : [],
  ];
  const whole = jobs
    ? inOrderOfArrival(jobs.pods)
    : repeating(templates, templates.length === 0 ? 0 : options.pods ?? defaults.pods);
  const kept = isTrace && nodes.length < listed.length ? withoutPodsOfLeftNodes(whole, listed, nodes, notes) : whole;
  const drawn = { ...kept, count: podsOfFirstJobs(kept, options.pods ?? Infinity) };
  const nodePods = nodePodList(parts?.daemons ?? [], parts?.podsByNode ?? new Map(), taken);
  // A file with nothing but DaemonSets is a benchmark of their pods.
  const list = templates.length === 0 ? nodePods : drawn;
  const overhead = list === nodePods || nodePods.count === 0 ? [] : [nodePods];
  if (parts !== null && input !== null) notes.push(...drawingNotes(input.file, parts, drawn.count, nodePods.count));

  const rate = options.rate ?? (isTrace || options.inflate !== undefined ? undefined : defaults.rate);
  if (rate === undefined || rate === Infinity) refuse(options, ["arrivals"], "needs a --rate");
  if (!isTrace) refuse(options, ["speed", "loadFactor"], "is for a trace");
  if (rate !== undefined) refuse(options, ["loadFactor"], "goes without --rate, which replaces the arrivals");
  if (whole.arrivalAt === undefined) refuse(options, ["loadFactor"], "needs a trace with arrivals");
  const namespace = (input?.format === "manifests" ? undefined : options.namespace) ?? defaultNamespace;
  const listedGroups = podGroupsOf(list, namespace);
  notes.push(...incompleteGangNotes(list, namespace));
  const creation = { opcode: "createPods", namespace, keepsNamespaces: true } as const;
  const workloadFor = (name: string, loadFactor: number, seed: number): BenchWorkload => {
    const chosen = options.inflate === undefined
      ? list
      : inflated(list, options.inflate, capacityOf(nodes).total, seed);
    const groups = chosen === list ? listedGroups : podGroupsOf(chosen, namespace);
    const operations: WorkloadOperation[] = [
      { opcode: "createNodes", count: nodes.length, template: (i) => nodes[i] ?? {} },
      ...[...Map.groupBy(groups, ({ metadata }) => metadata?.namespace ?? namespace)].map(([namespace, own]) => (
        { opcode: "createAny", count: own.length, namespace, template: (i: number) => own[i] ?? {} } as const
      )),
      ...overhead.map((pods) => ({ ...creation, pods })),
      { ...creation, pods: paced(chosen, { ...options, rate, loadFactor }, seed), collectMetrics: true },
    ];
    const mayLeavePods = isTrace || options.inflate !== undefined;
    return {
      name,
      operations,
      mayLeavePods,
      speed: options.speed,
      rate: podRateOf(chosen, rate),
      hasGangs: groups.length > 0,
      ...parts && { context: parts.context },
    };
  };
  const name = input?.file ?? "plain pods";
  const factors = [...new Set([options.loadFactor ?? 1].flat())].sort((a, b) => a - b);
  const nameFor = (factor: number) => factors.length === 1 ? name : `${name} at load factor ${factor}`;
  return {
    cases: factors.map((factor) => ({
      name: nameFor(factor),
      workloadFor: (seed) => workloadFor(nameFor(factor), factor, seed),
    })),
    loads: options.loadFactor === undefined ? [] : factors.map((factor) => ({
      workload: nameFor(factor),
      factor,
      load: replayLoadOf(paced(list, { ...options, loadFactor: factor }, options.seed ?? 1), capacityOf(nodes)),
    })),
    skipped: [],
    notes: [...tables.flatMap(notesOfReading), ...notes],
    tables,
    ...input?.format === "manifests" && { assumptions: input.cluster.assumptions },
  };
}

/** Every wait would be wrong if jobs that came over months arrived at once, so a warning is not enough. */
function refuseUnreadArrivals({ file, lookalikes }: TableReading): void {
  // A title such as `time` or `date` may mean something else, and keeps its warning.
  const found = lookalikes.find(({ field, by, title }) =>
    field === "arrival" && by === "title" && /submi|arriv|creat|queue|release/i.test(title)
  );
  if (found === undefined) return;
  throw usageError(
    `Cannot use ${file}: ${found.title} looks like the arrival, and without it all jobs arrive at once`,
    {
      hint: choiceFor(found),
    },
  );
}

/** Returns the options that apply to the input rather than to `--add`. @throws CliError if they apply to neither */
async function manifestOptionsOfInput(options: InputOptions): Promise<ManifestOptions> {
  const { add = [], input, values, set, setString, releaseName, resetValues, recursive } = options;
  if ((values ?? set ?? setString ?? releaseName) !== undefined || resetValues) {
    const { requireChartForValues } = await import("../../input/mod.ts");
    await requireChartForValues(add.length > 0 || input === undefined ? add : [input], options);
  }
  return add.length > 0 ? { recursive, isForInstallation: true } : options;
}

async function readPerfCases(file: string, options: InputOptions): Promise<BenchInput> {
  refuse(
    options,
    [
      "nodesFile",
      "nodes",
      "nodeShape",
      "zones",
      "pods",
      "requests",
      "inflate",
      "columns",
      "speed",
      "skipBadRows",
      "loadFactor",
      "splitJobs",
    ],
    `goes without a scheduler_perf file: ${file} has its own nodes and pods`,
  );
  if (options.rate === undefined) refuse(options, ["arrivals"], "needs a --rate");
  const { readPerfConfig, withPacing } = await import("./perf/config.ts");
  const { loadFactor: _refused, ...perfOptions } = options;
  const { workloads, skipped, notes } = await readPerfConfig(file, perfOptions);
  const cases = workloads.map((each) => ({
    name: each.name,
    workloadFor: (seed: number) => withPacing(each, perfOptions, seed),
  }));
  return { cases, skipped, notes };
}

/** Returns the generated nodes, or `--nodes` of the listed ones. */
function nodesOf(listed: readonly Node[], options: InputOptions): TakenNode[] {
  const { nodes: count = listed.length || defaultNodeCount, nodeShape, zones } = options;
  if (listed.length > 0) refuse(options, ["nodeShape", "zones"], "goes without a file's nodes");
  return takeNodes(listed.length > 0 ? listed : generatedNodes(count, nodeShape, zones), count);
}

/** A recording pins the pods of DaemonSets to their nodes, and such a pod goes when `--nodes` leaves its node out. */
function withoutPodsOfLeftNodes(
  list: PodList,
  listed: readonly Node[],
  taken: readonly Node[],
  notes: string[],
): PodList {
  const left = new Set([...new Set(listed).difference(new Set(taken))].map(({ metadata }) => metadata?.name));
  const kept = filtered(list, ({ spec }) => !left.has(spec?.nodeSelector?.[hostLabel]));
  if (kept.count < list.count) {
    notes.push(`Pods that are left out with the node that they are pinned to: ${list.count - kept.count}.`);
  }
  return kept;
}

function drawingNotes(file: string, { withoutClaims }: ManifestParts, drawn: number, nodePods: number): string[] {
  const names = `${withoutClaims.slice(0, 5).join(", ")}${withoutClaims.length > 5 ? " and others" : ""}`;
  const notes = [
    drawn > 0 &&
    `The ${drawn} pods are drawn from the workloads of ${file}, in proportion to their replicas, and placed anew.`,
    drawn > 0 && nodePods > 0 &&
    `Pods of DaemonSets and static pods, which are placed first and not measured: ${nodePods}.`,
    withoutClaims.length > 0 && `The pods of ${names} are drawn without their claims of volumes and devices.`,
  ];
  return notes.filter((note) => typeof note === "string");
}

/** Returns a note if flags make the run's work or load differ from those of the trace. */
function changeNotes(options: InputOptions): string[] {
  const flags = (["pods", "rate", "lifetime", "speed", "loadFactor", "inflate"] as const)
    .filter((name) => options[name] !== undefined).map(kebabCase);
  return [
    ...flags.length === 0 ? [] : [`The work and the load are the file's, before --${flags.join(" and --")}.`],
    ...options.speed === undefined
      ? []
      : ["--speed shortens the durations too, so the load stays the same. --load-factor changes it."],
  ];
}
