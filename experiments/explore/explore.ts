import { failedError } from "../../cluster/system/errors.ts";
import { mapLimit } from "../../platform/async/mod.ts";
import type { Platform } from "../../platform/mod.ts";
import { apiFaults, crashPlans, type Fault, faultText, seededPlans, type StepActivity } from "./faults.ts";
import { differenceText, type Finding, type Report, type RunRecord } from "./report.ts";
import { type Baseline, type RunResult, runScenario, type RunSettings } from "./run.ts";
import { type ClusterState, type Difference, diffStates, maskKeyOf } from "./state.ts";

export interface ExploreSettings extends RunSettings {
  /** The number of runs with seeded faults. */
  readonly runs: number;
  readonly seed: number;
  /** The number of concurrent runs. */
  readonly jobs: number;
  /** If set, only these faults are run. */
  readonly replay: readonly Fault[] | null;
  /** @param isMilestone whether the message deserves its own line */
  readonly onProgress: (text: string, isMilestone: boolean) => void;
}

/** A failure is rerun, because the seed determines the faults but not the operator's thread scheduling. */
const reruns = 5;
const shrinkTries = 2;
/** Two runs miss a race with even odds half of the time, and these make that less than once in a hundred. */
const controlRuns = 6;
/** controller-runtime starts its workers up to 100 ms after its caches are filled. */
const pauseMsMin = 130;

/**
 * Explores faults until the first failure and shrinks it. @throws CliError if the scenario cannot run without faults
 */
export async function explore(settings: ExploreSettings, platform: Platform): Promise<Report> {
  const { onProgress, replay, seed } = settings;
  const records: RunRecord[] = [];
  async function run(
    phase: RunRecord["phase"],
    faults: readonly Fault[],
    baseline: Baseline | null,
    restMs = settings.restMs,
  ): Promise<RunResult> {
    const startedMs = platform.clock.monotonic();
    const result = await runScenario({ ...settings, restMs }, faults, baseline, platform);
    records.push({
      phase,
      faults,
      injected: result.injected,
      crashes: result.crashes,
      hasFailed: result.failure !== null,
      seconds: (platform.clock.monotonic() - startedMs) / 1000,
    });
    return result;
  }

  onProgress("Running the scenario twice without faults", true);
  const faultFreeRuns: RunResult[] = [];
  while (faultFreeRuns.length < 2) {
    const result = await run("quiet", [], null);
    if (result.failure !== null) {
      return { records, seed, masked: [], untried: 0, finding: { faults: [], result, failed: 1, tried: 1 } };
    }
    faultFreeRuns.push(result);
  }
  const { baseline, steps, masked } = baselineOf(faultFreeRuns as [RunResult, RunResult], settings.restMs);
  function report(finding: Finding | null): Report {
    const tried = new Set(records.flatMap(({ faults }) => faults.map(faultText)));
    const untried = replay === null ? apiFaults(steps).filter((fault) => !tried.has(faultText(fault))).length : 0;
    return { records, seed, masked: [...baseline.masked], untried, finding };
  }

  /** Reruns the faults to see how often they cause a failure. Returns null if they never did. */
  async function confirm(faults: readonly Fault[], known: RunResult | null): Promise<Finding | null> {
    const all = await mapLimit(Array.from({ length: reruns }), settings.jobs, () => runPastRaces("rerun", faults));
    if (known === null && faults.length > 0 && all.every(({ injected }) => injected === 0)) {
      throw failedError("None of the saved faults took place: the operator no longer makes those requests", {
        hint: "explore again without --replay",
      });
    }
    const failed = all.filter(({ failure }) => failure !== null);
    const result = failed[0] ?? known;
    return result && { faults, result, failed: failed.length + (known ? 1 : 0), tried: reruns + (known ? 1 : 0) };
  }

  /** Masks the fields that vary in more runs without faults. */
  async function maskRaces(): Promise<void> {
    onProgress("Running the scenario again without faults, to look for races", true);
    // A run that ended before the operator had finished would mask real failures, so these wait as long as a failure does.
    const control = () => run("quiet", [], null, Math.max(settings.restMs, settings.settleMs)).catch(() => null);
    for (const result of await mapLimit(Array.from({ length: controlRuns }), settings.jobs, control)) {
      const varying = result?.failure === null ? varyingBetween(baseline.states, result.states) : [];
      if (varying.every(({ field }) => field !== "")) varying.forEach((each) => masked.add(maskKeyOf(each)));
    }
    settings.signal.throwIfAborted();
  }
  let masking: Promise<void> | undefined;
  /** Runs the faults, and once more if they failed only in fields that vary without faults too. */
  async function runPastRaces(phase: RunRecord["phase"], faults: readonly Fault[]): Promise<RunResult> {
    await masking;
    const result = await run(phase, faults, baseline);
    const found = result.failure?.reason === "differs" ? result.failure.differences : [];
    if (found.length === 0 || found.some(({ field }) => field === "")) return result;
    await (masking ??= maskRaces());
    const isMasked = (each: Difference) =>
      [each, { ...each, actual: undefined }].some((it) => masked.has(maskKeyOf(it)));
    return found.every(isMasked) ? await run(phase, faults, baseline) : result;
  }
  if (replay !== null) return report(await confirm(replay, null));

  for (
    const [phase, plans] of [["crash", crashPlans(steps)], ["seeded", seededPlans(steps, seed, settings.runs)]] as const
  ) {
    const title = phase === "crash"
      ? "Killing the operator after each write and during each step"
      : `Injecting faults of seed ${seed}`;
    onProgress(`${title}: ${plans.length} runs`, true);
    const found: { faults: readonly Fault[]; result: RunResult }[] = [];
    let done = 0;
    await mapLimit(plans, settings.jobs, async (faults) => {
      if (found.length > 0) return;
      const result = await runPastRaces(phase, faults);
      if (result.failure !== null) found.push({ faults, result });
      onProgress(`${++done} of ${plans.length} runs`, done % 25 === 0);
    });
    if (found[0] === undefined) continue;
    let { faults, result } = found[0];
    onProgress("Found a failure; removing the faults that it does not need, and running it again", true);
    faults = faults.filter(({ step }) => step <= (result.failure?.step ?? 0));
    for (const fault of faults) {
      const reducedFaults = faults.filter((each) => each !== fault);
      for (let tries = 0; tries < shrinkTries && reducedFaults.length > 0 && faults !== reducedFaults; tries++) {
        const shrunkResult = await runPastRaces("shrink", reducedFaults);
        if (shrunkResult.failure !== null) [faults, result] = [reducedFaults, shrunkResult];
      }
    }
    return report(await confirm(faults, result));
  }
  return report(null);
}

/** Fields that differ between two runs without faults, such as generated passwords, are not compared later. */
function baselineOf(
  [first, second]: [RunResult, RunResult],
  restMs: number,
): { baseline: Baseline; steps: StepActivity[]; masked: Set<string> } {
  if (first.steps.every(({ writes }) => writes === 0)) {
    throw failedError("The operator wrote nothing during the scenario, so there is nothing to explore", {
      hint: `check that it watches the scenario's namespace and kinds, or raise --rest if it is slow\n${first.output}`
        .trimEnd(),
    });
  }
  const varying = varyingBetween(first.states, second.states);
  const objects = varying.filter(({ field }) => field === "");
  if (objects.length > 0) {
    throw failedError(`Two runs without faults made different objects:\n${differenceText(objects)}`, {
      hint: "raise --rest if the operator had not finished, or list the kind under ignore in the scenario",
    });
  }
  const masked = new Set(varying.map(maskKeyOf));
  return {
    masked,
    baseline: {
      states: first.states,
      masked,
      watched: new Set(first.watched).intersection(second.watched),
      pauseMs: Math.min(restMs, Math.max(pauseMsMin, 1.25 * Math.min(first.pauseMs, second.pauseMs))),
    },
    steps: first.steps.map(({ writes, notified }, step) => ({
      writes: Math.max(writes, second.steps[step]?.writes ?? 0),
      notified,
    })),
  };
}

function varyingBetween(states: readonly ClusterState[], others: readonly ClusterState[]): Difference[] {
  return states.flatMap((state, step) => diffStates(state, others[step] ?? new Map()));
}
