/** Makes a workload for each point of `--rates`, `--node-counts` and `--slo`. */
import { must } from "../../../base/assert.ts";
import { usageError } from "../../../cluster/system/mod.ts";
import { allocatableOf } from "../../../scheduler/core/node_info.ts";
import { demandOf, gpuMilliIn } from "../../objects/shapes.ts";
import { mean } from "../../report/statistics.ts";
import { counted } from "../../report/text.ts";
import * as limits from "../limits.ts";
import { type BenchCase, type BenchInput, defaults } from "./cases.ts";
import { casesOf, readSource } from "./mod.ts";
import type { CurveOptions, InputOptions } from "./options.ts";
import { type BenchWorkload, nodesOfWorkload, podListsOf, samplePods } from "./workload.ts";

/** The workloads of one number of nodes, at any rate of pods. */
export interface RateSeries {
  readonly firstRate: number;
  podsAt(rate: number): number;
  caseAt(rate: number): Promise<BenchCase>;
}

export interface CurveInput extends BenchInput {
  /** With these, `cases` has only the points at which the searches begin. */
  readonly searches?: readonly RateSeries[] | undefined;
}

/** @throws CliError */
function checkFlags(options: InputOptions & CurveOptions, flag: string): void {
  const { rates, nodeCounts, slo, rate, nodes, loadFactor, inflate } = options;
  const conflict = [
    rates && rate !== undefined && "--rates goes without --rate",
    nodeCounts && nodes !== undefined && "--node-counts goes without --nodes",
    slo !== undefined && rate === Infinity && "--slo goes without --rate max",
    slo === 0 && "--slo needs a time above 0",
    loadFactor !== undefined && `${flag} goes without --load-factor`,
    inflate !== undefined && `${flag} goes without --inflate`,
  ].find((each) => typeof each === "string");
  if (conflict !== undefined) throw usageError(conflict);
}

/** Estimates how many of the workload's pods its nodes hold, from their mean requests alone. */
function roomIn(workload: BenchWorkload): number {
  const demands = samplePods(workload, 1_000).map(demandOf);
  const meanOf = (name: "cpu" | "memory" | "gpuMilli") => mean(demands.map((each) => each[name]));
  const cpuEach = meanOf("cpu");
  const memoryEach = meanOf("memory");
  const gpuEach = meanOf("gpuMilli");
  const fitting = (amount: number, each: number) => each > 0 ? Math.floor(amount / each) : Infinity;
  const open = nodesOfWorkload(workload).filter(({ spec }) => !spec?.unschedulable && !spec?.taints?.length);
  const slots = open.map(allocatableOf).reduce(
    (sum, { cpu, memory, extended, pods }) =>
      sum + Math.min(pods, fitting(cpu, cpuEach), fitting(memory, memoryEach), fitting(gpuMilliIn(extended), gpuEach)),
    0,
  );
  const residents = podListsOf(workload).slice(0, -1).reduce((sum, { count }) => sum + count, 0);
  return Math.floor(limits.point.filledShare * (slots - residents));
}

/** A point needs enough pods for a 99th percentile, and enough time for a backlog to show. */
function podsWantedAt(rate: number, sloMs = 0): number {
  const { pods, seconds, longestSeconds, fewestPods } = limits.point;
  const enough = Math.max(Math.min(pods, rate * longestSeconds), rate * Math.max(seconds, 10 * sloMs / 1_000));
  return Math.min(limits.maxLivePods / 2, Math.ceil(Math.max(fewestPods, enough)));
}

/** @throws CliError for a bad file, or flags that do not go together */
export async function readCurveInput(options: InputOptions & CurveOptions, flag: string): Promise<CurveInput> {
  checkFlags(options, flag);
  const { rates, nodeCounts, slo } = options;
  const source = await readSource(options);
  if (source?.format === "scheduler_perf") {
    throw usageError(`${flag} goes without a scheduler_perf file: ${source.file} has its own nodes and pods`);
  }
  const variesRate = (rates ?? slo) !== undefined;
  const firstRates = rates ?? [variesRate ? options.rate ?? defaults.rate : options.rate];
  const inputs: BenchInput[] = [];
  const searches: RateSeries[] = [];
  for (const nodes of nodeCounts ?? [options.nodes]) {
    const [sample] = (await casesOf(source, { ...options, nodes, rate: firstRates[0] })).cases;
    const workload = sample?.workloadFor(0) ?? { name: "", operations: [] };
    const isSized = options.pods !== undefined || source?.format === "table";
    const room = options.lifetime === undefined && roomIn(workload) > 0 ? roomIn(workload) : Infinity;
    const podsAt = (rate: number | undefined) =>
      isSized
        ? podListsOf(workload).at(-1)?.count ?? 0
        : Math.min(room, variesRate && rate !== undefined ? podsWantedAt(rate, slo) : defaults.pods);
    const inputAt = async (rate: number | undefined): Promise<BenchInput> => {
      const input = await casesOf(source, { ...options, nodes, rate, pods: isSized ? options.pods : podsAt(rate) });
      const suffix = (variesRate ? ` at ${rate} a second` : "") +
        (nodeCounts && nodes ? ` on ${counted(nodes, "node")}` : "");
      const cases = input.cases.map(({ name, workloadFor }) => ({
        name: name + suffix,
        workloadFor: (seed: number) => ({ ...workloadFor(seed), name: name + suffix }),
      }));
      return { ...input, cases };
    };
    for (const rate of firstRates) inputs.push(await inputAt(rate));
    // The flags count jobs, of which a trace's may have several pods.
    const firstRate = workload.rate ?? defaults.rate;
    const podsPerJob = firstRate / (firstRates[0] ?? firstRate);
    const caseAt = async (rate: number) =>
      must((await inputAt(Number((rate / podsPerJob).toPrecision(6)))).cases[0], "a point has one workload");
    searches.push({ firstRate, podsAt, caseAt });
  }
  return {
    ...must(inputs[0], "a list has a value"),
    cases: inputs.flatMap(({ cases }) => cases),
    doubts: inputs.flatMap(({ doubts = [] }) => doubts),
    notes: inputs.flatMap(({ notes }) => notes),
    searches: slo !== undefined && rates === undefined ? searches : undefined,
  };
}
