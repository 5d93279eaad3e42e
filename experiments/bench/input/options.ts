import { kebabCase } from "../../../base/values/mod.ts";
import type { ManifestOptions } from "../../engine/input/mod.ts";
import type { Pacing } from "./arrivals.ts";
import type { ColumnMapping } from "./columns.ts";
import type { Amounts } from "./shapes.ts";

/** The options for manifests are those of `add`, or without it those of the input. */
export interface QuestionOptions extends ManifestOptions {
  /** Files, directories, kustomizations or charts, or `-`. */
  readonly add?: readonly string[] | undefined;
  /** Whether an upgrade without values has the chart's defaults, and not the values of the release. */
  readonly resetValues?: boolean | undefined;
  /** Label selectors, or lists of names. */
  readonly withoutNodes?: readonly string[] | undefined;
  readonly fewestNodes?: boolean | undefined;
  /** The resources of a generated node, or of each worker in the search for the fewest nodes. */
  readonly nodeShape?: Partial<Amounts> | undefined;
}

export interface InputOptions extends Omit<Pacing, "loadFactor">, QuestionOptions {
  /** Each factor gives a workload of its own. */
  readonly loadFactor?: number | readonly number[] | undefined;
  /** A scheduler_perf file, a trace or manifests. Without it or `kubeconfig`, the pods are those of `requests`. */
  readonly input?: string | undefined;
  /** The kubeconfig of a cluster whose objects are the input. */
  readonly kubeconfig?: string | undefined;
  readonly context?: string | undefined;
  readonly seed?: number | undefined;
  readonly virtual?: boolean | undefined;
  /** The policies, in any spelling that `parsePolicy` takes. */
  readonly policy?: readonly string[] | undefined;
  /** With one of these, a pod keeps the name of its scheduler. */
  readonly schedulerConfig?: readonly string[] | undefined;
  readonly schedulerCommand?: readonly string[] | undefined;
  readonly nodesFile?: string | undefined;
  readonly nodes?: number | undefined;
  readonly zones?: number | undefined;
  readonly pods?: number | undefined;
  readonly requests?: Partial<Amounts> | undefined;
  readonly inflate?: number | undefined;
  readonly columns?: ColumnMapping | undefined;
  /** The name of the trace's format, if it is not to be recognised. */
  readonly format?: string | undefined;
  /** The titles of a trace that has no header. */
  readonly header?: readonly string[] | undefined;
  readonly skipBadRows?: boolean | undefined;
  /** Whether a job that is larger than any node becomes a gang, as it always does in the format of a batch system. */
  readonly splitJobs?: boolean | undefined;
  readonly only?: readonly string[] | undefined;
  readonly labels?: readonly string[] | undefined;
}

export interface CurveOptions {
  readonly rates?: readonly number[] | undefined;
  readonly nodeCounts?: readonly number[] | undefined;
  /** The limit of the 99th percentile, in milliseconds. */
  readonly slo?: number | undefined;
}

/** Returns the first of the flags that ask for a curve, or undefined. */
export function curveFlagOf(options: { readonly [Name in keyof CurveOptions]?: unknown }): string | undefined {
  const name = (["rates", "nodeCounts", "slo"] as const).find((each) => options[each] !== undefined);
  return name && `--${kebabCase(name)}`;
}
