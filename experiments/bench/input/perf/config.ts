/** Reads a `performance-config.yaml` of Kubernetes's scheduler_perf, and chooses among its workloads. */
import { basename, dirname, resolve } from "node:path";
import { checkGates } from "../../../../api/feature_gates.ts";
import type { GateName } from "../../../../api/versions/gates.ts";
import { gateState, type KubernetesVersion } from "../../../../api/versions/mod.ts";
import { boolean, ignored, list, map, object, type Shape, text } from "../../../../base/validation/shapes.ts";
import {
  configErrorOf,
  ConfigReader,
  DocumentError,
  type DocumentNode,
  readDocuments,
} from "../../../../cluster/compat/config/mod.ts";
import { readSchedulerProfiles } from "../../../../cluster/compat/scheduler/mod.ts";
import { resolveVersionSettings } from "../../../../cluster/options/mod.ts";
import { CliError, readUserFile, usageError } from "../../../../cluster/system/mod.ts";
import { maxNodes } from "../../../input/limits.ts";
import * as limits from "../../limits.ts";
import { paced, type Pacing } from "../arrivals.ts";
import { type BenchWorkload, type OperationOf, podListsOf, selects, type WorkloadOperation } from "../workload.ts";
import { type PerfStep, readStep } from "./operations.ts";
import { Templates, UnsupportedError } from "./templates.ts";

export interface PerfOptions extends Pacing {
  /** Selects workloads by their full name, or by a slash-separated part of it. */
  readonly only?: readonly string[] | undefined;
  /** The labels that a workload or its test case must have, or with a leading `-` must not have. */
  readonly labels?: readonly string[] | undefined;
  readonly kubernetesVersion?: string | undefined;
}

export interface PerfWorkloads {
  readonly workloads: BenchWorkload[];
  readonly skipped: { readonly name: string; readonly reason: string }[];
  readonly notes: string[];
}

/** A file with more workloads than this, some of them labelled `performance`, does not run whole by default. */
const maxDefaultWorkloads = 12;

const gangGates = ["GenericWorkload", "GangScheduling"];

const subtree: Shape<DocumentNode> = (tree) => tree;
const sharedFields = { labels: list(text), featureGates: map(boolean) };
const workloadFields = object({ name: text }, {
  ...sharedFields,
  params: map(subtree),
  threshold: subtree,
  thresholdMetricSelector: subtree,
});
const caseFields = object({ name: text, workloadTemplate: list(subtree), workloads: list(workloadFields) }, {
  ...sharedFields,
  defaultPodTemplatePath: text,
  schedulerConfigPath: text,
  metricsCollectorConfig: ignored,
  defaultThresholdMetricSelector: subtree,
});

/** One workload of a test case, before its operations are read. */
interface Entry {
  readonly name: string;
  readonly testCase: NonNullable<ReturnType<typeof caseFields>>;
  readonly own: NonNullable<ReturnType<typeof workloadFields>>;
  readonly labels: readonly string[];
  readonly gates: { readonly settings: readonly string[]; readonly ignored: readonly string[] };
}

export function isSelected(name: string, { only }: PerfOptions): boolean {
  return only?.some((each) => `/${name}/`.includes(`/${each}/`)) ?? true;
}

/** Returns the operations that create measured pods, judged by their first pod. */
function measuredSteps(operations: readonly WorkloadOperation[]): Set<WorkloadOperation> {
  const measured = new Set<WorkloadOperation>();
  let filter: OperationOf<"startCollectingMetrics"> | null = null;
  for (const each of operations) {
    if (each.opcode === "startCollectingMetrics") filter = each;
    if (each.opcode === "stopCollectingMetrics") filter = null;
    if (each.opcode !== "createPods" || each.pods.count === 0) continue;
    if (each.collectMetrics || filter && selects(filter, each.namespace, each.pods.podAt(0))) measured.add(each);
  }
  return measured;
}

/** Gives the measured pods a rate or lifetimes. */
export function withPacing(workload: BenchWorkload, pacing: Pacing, seed: number): BenchWorkload {
  const measured = measuredSteps(workload.operations);
  const operations = workload.operations.map((each, i) =>
    each.opcode === "createPods" && measured.has(each)
      ? { ...each, pods: paced(each.pods, pacing, 1_000 * seed + i) }
      : each
  );
  return { ...workload, operations, rate: Number.isFinite(pacing.rate) ? pacing.rate : undefined };
}

/** Reads the chosen workloads, named `TestCase/workload`. @throws CliError for a mistake in them, or an empty choice */
export async function readPerfConfig(file: string, options: PerfOptions): Promise<PerfWorkloads> {
  const reading = new ConfigReader();
  const refuseProblems = () => {
    // The workloads of a test case share its mistakes.
    reading.problems.splice(0, Infinity, ...new Set(reading.problems));
    if (reading.problems.length > 0) throw configErrorOf(file, reading, "docs/bench.md");
  };
  const entries = await readEntries(file, resolveVersionSettings(options).kubernetesVersion, reading);
  refuseProblems();
  const result: PerfWorkloads = { workloads: [], skipped: [], notes: [] };
  const note = (line: string) => void (result.notes.includes(line) || result.notes.push(line));
  const chosen = choose(file, entries, options, note).map((entry) => {
    const params = entry.own.params ?? new Map();
    return { entry, steps: entry.testCase.workloadTemplate.flatMap((each) => readStep(each, params, reading) ?? []) };
  });
  refuseProblems();
  const templates = new Templates(file);
  for (const { entry, steps } of chosen) {
    try {
      const workload = await workloadOf(file, entry, steps, templates, note);
      checkRunnable(workload, options);
      result.workloads.push(workload);
      for (const gate of entry.gates.ignored) note(`The feature gate ${gate} cannot be set here, and has no effect.`);
    } catch (error) {
      if (!(error instanceof UnsupportedError)) throw error;
      result.skipped.push({ name: entry.name, reason: error.message });
    }
  }
  return result;
}

async function readEntries(file: string, version: KubernetesVersion, reading: ConfigReader): Promise<Entry[]> {
  let documents: DocumentNode[];
  try {
    documents = readDocuments(await readUserFile(file));
  } catch (cause) {
    throw cause instanceof DocumentError ? usageError(`Cannot read ${file}: ${cause.message}`, { cause }) : cause;
  }
  const entries = documents.flatMap((each) => list(caseFields)(each, reading) ?? []).flatMap((testCase) =>
    testCase.workloads.map((own) => ({
      name: `${testCase.name}/${own.name}`,
      testCase,
      own,
      labels: [...testCase.labels ?? [], ...own.labels ?? []],
      gates: gatesOf(new Map([...testCase.featureGates ?? [], ...own.featureGates ?? []]), version),
    }))
  );
  for (const [name, { length }] of Map.groupBy(entries, ({ name }) => name)) {
    if (length > 1) reading.problems.push(`there are ${length} workloads named ${name}`);
  }
  return entries;
}

/** Sorts the gates that differ from a version's defaults into those that take effect and those that cannot. */
function gatesOf(values: ReadonlyMap<string, boolean>, version: KubernetesVersion): Entry["gates"] {
  const settings: string[] = [];
  const ignored: string[] = [];
  for (const [name, isOn] of values) {
    const checked = checkGates(version, [isOn ? name : `${name}=false`]);
    // The cast is safe, because `checkGates` returns only known gates.
    const gate = checked.settings[0]?.replace("=false", "") as GateName | undefined;
    if (gate === undefined || checked.warnings.length > 0) ignored.push(`${name}=${isOn}`);
    else if (gateState(gate, version)?.isOnByDefault !== isOn) settings.push(...checked.settings);
  }
  return { settings, ignored };
}

function choose(file: string, entries: readonly Entry[], options: PerfOptions, note: (line: string) => void): Entry[] {
  const { only, labels } = options;
  const namesOf = (names: readonly string[]) => [...new Set(names)].join(", ") || "none";
  if (entries.length === 0) throw usageError(`${file} has no workloads`);
  const unmatched = only?.find((each) => !entries.some(({ name }) => isSelected(name, { only: [each] })));
  const byCase = [...Map.groupBy(entries, ({ testCase }) => testCase)];
  if (unmatched !== undefined) {
    const lines = byCase.map(([{ name }, own]) => `${name}: ${namesOf(own.map(({ own }) => own.name))}`);
    throw usageError([`No such workload: ${unmatched}. ${file} has:`, ...lines].join("\n   "));
  }
  const named = entries.filter(({ name }) => isSelected(name, options));
  const chosen = named.filter((entry) =>
    (labels ?? []).every((each) => entry.labels.includes(each.replace(/^[-+]/, "")) !== each.startsWith("-"))
  );
  if (chosen.length === 0) {
    throw usageError(
      `No workload matches --labels ${labels}; the labels are ${namesOf(named.flatMap((each) => each.labels))}`,
    );
  }
  const isLarge = entries.length > maxDefaultWorkloads && entries.some(({ labels }) => labels.includes("performance"));
  if ((only ?? labels) !== undefined || !isLarge) return chosen;
  note(
    `${file} has ${entries.length} workloads, so only the smallest of each test case was chosen. --labels performance,short or --only chooses others.`,
  );
  const sizeOf = ({ own }: Entry) =>
    [...own.params?.values() ?? []].reduce((sum, each) => sum + (each.kind === "scalar" && Number(each.text) || 0), 0);
  return byCase.flatMap(([, own]) =>
    own.toSorted((a, b) => sizeOf(a) - sizeOf(b) || a.gates.ignored.length - b.gates.ignored.length).slice(0, 1)
  );
}

async function workloadOf(
  file: string,
  { name, testCase, own, gates }: Entry,
  steps: readonly PerfStep[],
  templates: Templates,
  note: (line: string) => void,
): Promise<BenchWorkload> {
  const { defaultPodTemplatePath: defaultPod, schedulerConfigPath: configPath } = testCase;
  const parts: WorkloadOperation[][] = [];
  for (const [index, step] of steps.entries()) parts.push(await step({ templates, defaultPod, index, note }));
  const operations = parts.flat();
  const [measurement] = operations.flatMap((each) =>
    each.opcode === "startCollectingMetrics"
      ? each.name ?? each.namespaces[0] ?? ""
      : each.opcode === "createPods" && each.collectMetrics
      ? each.namespace
      : []
  );
  if (measurement === undefined) {
    throw usageError(`${name} of ${file} measures nothing: it needs collectMetrics: true, or startCollectingMetrics`);
  }
  const profiles = configPath === undefined
    ? undefined
    : await readSchedulerProfiles(templates.resolve(configPath), note).catch((cause) => {
      throw cause instanceof CliError ? new UnsupportedError(cause.message, { cause }) : cause;
    });
  if (profiles) {
    note(`${configPath} configures only the scheduler "default"; a policy or configuration of yours replaces it.`);
  }
  // A map of thresholds has one for each topic, which is the name of the file's directory.
  const floor = own.threshold?.kind === "mapping"
    ? own.threshold.entries.get(basename(dirname(resolve(file))))
    : own.threshold;
  const isOfThroughput = (own.thresholdMetricSelector ?? testCase.defaultThresholdMetricSelector) === undefined;
  const hasGangs = operations.some((each) => each.opcode === "createAny" && each.template(0).kind === "PodGroup");
  return {
    name,
    operations,
    profiles,
    // A workload with gangs gets their gates anyway, also in virtual time, which takes no other gates.
    featureGates: gates.settings.filter((gate) => !(hasGangs && gangGates.includes(gate))),
    resultName: ["BenchmarkPerfScheduling", name, measurement].filter(Boolean).join("/"),
    threshold: isOfThroughput && floor?.kind === "scalar" && Number(floor.text) || undefined,
    hasGangs,
  };
}

/** @throws UnsupportedError */
function checkRunnable(workload: BenchWorkload, { rate, lifetime }: Pacing): void {
  const { operations } = workload;
  const countOf = (opcode: WorkloadOperation["opcode"]) => operations.filter((each) => each.opcode === opcode).length;
  const pods = podListsOf(workload).reduce((sum, { count }) => sum + count, 0);
  const nodes = operations.reduce((sum, each) => sum + (each.opcode === "createNodes" ? each.count : 0), 0);
  if (pods === 0) throw new UnsupportedError("it creates no pods, and only pods are measured");
  if (pods > limits.maxVirtualPods || nodes > maxNodes) {
    throw new UnsupportedError(`the limits are ${limits.maxVirtualPods} pods and ${maxNodes} nodes`);
  }
  if ((rate ?? lifetime) !== undefined && operations.some((each) => each.opcode === "createPods" && each.steadyMs)) {
    throw new UnsupportedError("steadyState sets its own pace, so it goes without --rate and --lifetime");
  }
  if (countOf("allocResourceClaims") > 0 && countOf("createResourceDriver") !== 1) {
    throw new UnsupportedError("allocResourceClaims needs the devices of exactly one createResourceDriver");
  }
}
