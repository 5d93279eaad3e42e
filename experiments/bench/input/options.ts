import { kebabCase } from "../../../base/values/mod.ts";
import { usageError } from "../../../cluster/system/mod.ts";
import type { QuestionOptions } from "../../model/question_options.ts";
import type { Amounts } from "../../objects/shapes.ts";
import type { Pacing } from "./arrivals.ts";
import type { ColumnMapping } from "./columns.ts";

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

/** @throws CliError if one of these flags was given */
export function refuse(options: InputOptions, names: readonly (keyof InputOptions)[], why: string): void {
  const given = names.find((name) => options[name] !== undefined);
  if (given !== undefined) throw usageError(`--${kebabCase(given)} ${why}`);
}

/** The CLI passes false for a switch that was not given, and only a flag that was given may be refused. */
export function withoutUnsetSwitches(given: InputOptions): InputOptions {
  return {
    ...given,
    skipBadRows: given.skipBadRows || undefined,
    splitJobs: given.splitJobs || undefined,
    recursive: given.recursive || undefined,
  };
}
