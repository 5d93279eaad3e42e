/** Makes the cases of a benchmark from its nodes and its list of pods, whatever format those came in. */
import type { Node } from "../../../api/gen/types.ts";
import type { Assumption } from "../../input/mod.ts";
import type { Doubt } from "../../report/doubts.ts";
import type { ReplayLoad, TableReading } from "../report/reading_types.ts";
import { inflated, paced, podRateOf } from "./arrivals.ts";
import type { InputOptions } from "./options.ts";
import { incompleteGangNotes, podGroupsOf } from "./pod_groups.ts";
import { replayLoadOf } from "./replay_load.ts";
import { capacityOf } from "./trace_totals.ts";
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
  readonly doubts?: readonly Doubt[];
  readonly assumptions?: readonly Assumption[];
}

/** The pod is scheduler_perf's default. */
export const defaults = {
  pods: 1_500,
  rate: 100,
  pod: { cpu: 100, memory: 500 * 2 ** 20, gpuMilli: 0 },
};

const defaultNamespace = "bench";

export interface CaseParts extends Pick<BenchWorkload, "context" | "mayLeavePods"> {
  readonly name: string;
  readonly nodes: readonly Node[];
  /** The pods that are measured. */
  readonly list: PodList;
  /** The pods that are placed first, and are not measured. */
  readonly overhead?: readonly PodList[];
  /** The namespace of the pods that name none. */
  readonly namespace?: string | undefined;
  /** The pods or jobs a second. Without it, pods arrive when the list says. */
  readonly rate: number | undefined;
}

/** Returns a case for each load factor. */
export function casesFor(
  { name, nodes, list, overhead = [], namespace = defaultNamespace, rate, mayLeavePods, context }: CaseParts,
  options: InputOptions,
): BenchInput {
  const listedGroups = podGroupsOf(list, namespace);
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
    return {
      name,
      operations,
      mayLeavePods: mayLeavePods || options.inflate !== undefined,
      speed: options.speed,
      rate: podRateOf(chosen, rate),
      hasGangs: groups.length > 0,
      ...context && { context },
    };
  };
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
    notes: incompleteGangNotes(list, namespace),
  };
}
