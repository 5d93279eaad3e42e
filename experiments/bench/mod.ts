/** The surface of `bench/`. A question about a cluster shares its input files, its schedulers and the files of `--out`. */
export { finishedRun } from "./analysis/run_result.ts";
export { type Contender, hasQueue, onPluginFailure, profilesFor, schedulerNameOf } from "./contenders.ts";
export { type InputFile, readInputFile } from "./input/files.ts";
export { casesOf, readSource } from "./input/mod.ts";
export { readNodeTable } from "./input/node_table.ts";
export { curveFlagOf, type InputOptions, refuse, withoutUnsetSwitches } from "./input/options.ts";
export { type CurveInput, readCurveInput } from "./input/points.ts";
export { arrivalPolicyOf, drawingFlags, isQuestion, questionFlagOf } from "./input/question.ts";
export type { BenchWorkload } from "./input/workload.ts";
export { measure } from "./pipeline.ts";
export { PodLog } from "./pod_log.ts";
export { labelOf } from "./report/labels.ts";
export { provenanceText, runText } from "./report/tables.ts";
export type { BenchReport } from "./report/types.ts";
export { RunResults } from "./results.ts";
export { interleaved } from "./run_plan.ts";
export {
  type BenchHooks,
  type BenchOptions,
  type BenchSetup,
  checkRunCount,
  needsJobsError,
  setupOf,
  virtualDepsOf,
} from "./setup.ts";
export type { VirtualDeps } from "./virtual/run.ts";
