/** The command `bench` either measures schedulers (`bench/`) or answers a question about a cluster (`capacity/`). */
import {
  type BenchHooks,
  type BenchOptions,
  type BenchReport,
  casesOf,
  curveFlagOf,
  type CurveInput,
  type InputFile,
  isQuestion,
  measure,
  readCurveInput,
  readSource,
  setupOf,
} from "./bench/mod.ts";

/** @throws CliError for bad input, before any run */
export async function runBench(given: BenchOptions, hooks: BenchHooks): Promise<BenchReport> {
  const setup = { ...await setupOf(given), saver: hooks.saver };
  const input = await readCasesOrQuestion(setup.options);
  if ("cases" in input) return await measure(input, setup, hooks);
  // The import is lazy, because only a question needs the code of the controllers and of admission.
  return await (await import("./capacity/mod.ts")).answer(input.source, setup, hooks);
}

/** This is a function of its own, so that the text of a large trace is freed before the runs begin. */
async function readCasesOrQuestion(options: BenchOptions): Promise<CurveInput | { readonly source: InputFile | null }> {
  const curveFlag = curveFlagOf(options);
  if (curveFlag !== undefined) return await readCurveInput(options, curveFlag);
  const source = await readSource(options);
  return isQuestion(source, options) ? { source } : await casesOf(source, options);
}
