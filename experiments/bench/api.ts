/** Scheduling benchmarks for programs. */
import { kebabCase } from "../../base/values/mod.ts";
import { reportOfVerb } from "../engine/run_cli.ts";
import type { SubjectChoice } from "../engine/subjects/choice.ts";
import type { BenchReport } from "./report/types.ts";

export type { BenchReport };

type Names = string | readonly string[];

/** The argument and the flags of `bench`, in camel case. Resources, columns and durations are written as in a flag. */
export interface BenchmarkOptions {
  /** A cluster's dump, manifests with pods, a trace, or a scheduler_perf file. */
  readonly input?: string;
  readonly kubeconfig?: string;
  readonly context?: string;
  readonly add?: Names;
  readonly withoutNodes?: Names;
  readonly fewestNodes?: boolean;
  readonly subject?: SubjectChoice;
  readonly cleanUp?: boolean;
  readonly virtual?: boolean;
  readonly policy?: Names;
  readonly schedulerConfig?: Names;
  readonly schedulerCommand?: Names;
  readonly schedulerFile?: Names;
  readonly schedulerName?: Names;
  readonly repeat?: number;
  readonly seed?: number;
  readonly pods?: number;
  readonly requests?: string;
  readonly rate?: number | "max";
  readonly rates?: readonly number[];
  readonly nodeCounts?: readonly number[];
  readonly slo?: string;
  readonly against?: "kubernetes";
  readonly arrivals?: "steady" | "poisson";
  readonly lifetime?: string;
  readonly nodes?: number;
  readonly nodeShape?: string;
  readonly zones?: number;
  readonly nodesFile?: string;
  readonly columns?: string;
  readonly format?: string;
  readonly header?: Names;
  readonly skipBadRows?: boolean;
  readonly speed?: number;
  readonly loadFactor?: number | readonly number[];
  readonly splitJobs?: boolean;
  readonly inflate?: number;
  readonly only?: Names;
  readonly labels?: Names;
  readonly warmUp?: number;
  readonly controlPlanes?: number;
  readonly allInOne?: boolean;
  readonly kubernetesVersion?: string;
  /** The codes of doubts that do not change the verdict. */
  readonly accept?: Names;
  readonly out?: string;
  /** Ends the benchmark early. It then cleans up, and reports what it has. */
  readonly signal?: AbortSignal;
}

/**
 * Runs a benchmark as `bench` does, and resolves with its report. It rejects if an option or a file is invalid.
 *
 * By default it makes one live run with seed 1, on a temporary cluster with one control plane, and writes no file. Without
 * `input`, it creates 1,500 pods at 100 a second, which each request `cpu=100m,memory=500Mi` and never end. They are
 * placed on 100 nodes of the shape `cpu=4,memory=32Gi`.
 * @example
 * ```ts
 * import { runBenchmark } from "sauropod";
 * const report = await runBenchmark({ virtual: true, policy: ["spread", "pack"], lifetime: "1s-10s", repeat: 5 });
 * console.log(report.comparisons.filter(({ isShown }) => isShown));
 * ```
 */
export function runBenchmark(options: BenchmarkOptions = {}): Promise<BenchReport> {
  const { input, signal, ...values } = options;
  const flags = Object.entries(values).flatMap(([name, value]) => {
    if (value === undefined || value === false) return [];
    if (value === true) return `--${kebabCase(name)}`;
    const items = /^(scheduler|add$|withoutNodes$|loadFactor$)/.test(name) ? [value].flat() : [[value].flat().join()];
    return items.map((each) => `--${kebabCase(name)}=${each}`);
  });
  const file = input === undefined ? [] : [input === "record" ? "./record" : input];
  return reportOfVerb(["bench", "--output=json", ...flags, "--", ...file], "", signal);
}
