import { failedError } from "../../cluster/system/errors.ts";
import { mapLimit } from "../../platform/async/mod.ts";
import type { Platform } from "../../platform/mod.ts";
import { SecretMask } from "../report/secret_mask.ts";
import { apiFaults, crashPlans, type Fault, faultText, seededPlans, type StepActivity } from "./faults.ts";
import { differenceText, type ExploreFinding, type Report, type RunRecord } from "./report.ts";
import { type Baseline, type ExploreRunResult, runScenario, type RunSettings } from "./run.ts";
import { type ClusterState, diffStates, maskKeyOf, type StateDifference } from "./state.ts";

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
/** A busy machine makes a correct operator slow, so a failure counts only if it repeats with waits this much longer. */
const longerWait = { settle: 4, wait: 2 };
/** Two runs miss a race with even odds half of the time, and these make that less than once in a hundred. */
const controlRuns = 6;
/** controller-runtime starts its workers up to 100 ms after its caches are filled. */
const pauseMsMin = 130;

/**
 * Explores faults until the first failure and shrinks it. @throws CliError if the scenario cannot run without faults
 */
export async function explore(settings: ExploreSettings, platform: Platform, runOnce = runScenario): Promise<Report> {
  const { onProgress, replay, seed } = settings;
  const records: RunRecord[] = [];
  const secrets = new SecretMask();
  const longWaits = { settleMs: longerWait.settle * settings.settleMs, waitMs: longerWait.wait * settings.waitMs };
  /** The number of failures that did not repeat. After the first, every run waits longer. */
  let unconfirmed = 0;
  async function run(
    phase: RunRecord["phase"],
    faults: readonly Fault[],
    baseline: Baseline | null,
    waits: Partial<RunSettings> = {},
  ): Promise<ExploreRunResult> {
    const startedMs = platform.clock.monotonic();
    const result = await runOnce(
      { ...settings, secrets, ...unconfirmed > 0 && longWaits, ...waits },
      faults,
      baseline,
      platform,
    );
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
  const faultFreeRuns: ExploreRunResult[] = [];
  while (faultFreeRuns.length < 2) {
    let result = await run("quiet", [], null);
    if (result.failure !== null) {
      result = await run("quiet", [], null, longWaits);
      if (result.failure !== null) {
        return { records, seed, masked: [], untried: 0, finding: { faults: [], result, failed: 2, tried: 2 } };
      }
      unconfirmed++;
    }
    faultFreeRuns.push(result);
  }
  const { baseline, steps, masked } = baselineOf(
    faultFreeRuns as [ExploreRunResult, ExploreRunResult],
    settings.restMs,
  );
  function report(finding: ExploreFinding | null): Report {
    const tried = new Set(records.flatMap(({ faults }) => faults.map(faultText)));
    const untried = replay === null ? apiFaults(steps).filter((fault) => !tried.has(faultText(fault))).length : 0;
    return { records, seed, masked: [...baseline.masked], untried, unconfirmed, finding };
  }

  /** Reruns the faults to see how often they cause a failure. Returns null if they never do with the longer wait. */
  async function confirm(faults: readonly Fault[], failedBefore: number): Promise<ExploreFinding | null> {
    const all: ExploreRunResult[] = [];
    while (all.length < reruns && !all.at(-1)?.failure) all.push(await runPastRaces("rerun", faults, longWaits));
    const result = all.at(-1);
    if (!result?.failure) {
      if (replay === null || faults.length === 0 || all.some(({ injected }) => injected > 0)) return null;
      throw failedError("None of the saved faults took place: the operator no longer makes those requests", {
        hint: "explore again without --replay",
      });
    }
    if (result.failure.differences.some(({ field, actual }) => field === "" && actual !== undefined)) {
      // An object that should not exist may be one that the runs without faults did not wait for.
      const control = await run("quiet", [], null, { restMs: Math.max(settings.restMs, settings.settleMs) });
      if (control.failure === null) requireSameObjects(varyingBetween(baseline.states, control.states));
    }
    const rest = Array.from({ length: reruns - all.length });
    all.push(...await mapLimit(rest, settings.jobs, () => runPastRaces("rerun", faults)));
    const failed = all.filter(({ failure }) => failure !== null).length;
    return { faults, result, failed: failed + failedBefore, tried: reruns + failedBefore };
  }

  /** Returns the faults without those that the failure does not need. */
  async function shrink(faults: readonly Fault[]): Promise<readonly Fault[]> {
    for (const fault of faults) {
      const reducedFaults = faults.filter((each) => each !== fault);
      for (let tries = 0; tries < shrinkTries && reducedFaults.length > 0 && faults !== reducedFaults; tries++) {
        if ((await runPastRaces("shrink", reducedFaults)).failure !== null) faults = reducedFaults;
      }
    }
    return faults;
  }

  /** Masks the fields that vary in more runs without faults. */
  async function maskRaces(): Promise<void> {
    onProgress("Running the scenario again without faults, to look for races", true);
    // A run that ended before the operator had finished would mask real failures, so these wait as long as a failure does.
    const restMs = Math.max(settings.restMs, settings.settleMs);
    const control = () => run("quiet", [], null, { restMs }).catch(() => null);
    for (const result of await mapLimit(Array.from({ length: controlRuns }), settings.jobs, control)) {
      const varying = result?.failure === null ? varyingBetween(baseline.states, result.states) : [];
      if (varying.every(({ field }) => field !== "")) varying.forEach((each) => masked.add(maskKeyOf(each)));
    }
    settings.signal.throwIfAborted();
  }
  let masking: Promise<void> | undefined;
  /** Runs the faults, and once more if they failed only in fields that vary without faults too. */
  async function runPastRaces(
    phase: RunRecord["phase"],
    faults: readonly Fault[],
    waits?: Partial<RunSettings>,
  ): Promise<ExploreRunResult> {
    await masking;
    const result = await run(phase, faults, baseline, waits);
    const found = result.failure?.reason === "differs" ? result.failure.differences : [];
    if (found.length === 0 || found.some(({ field }) => field === "")) return result;
    await (masking ??= maskRaces());
    const isMasked = (each: StateDifference) =>
      [each, { ...each, actual: undefined }].some((it) => masked.has(maskKeyOf(it)));
    return found.every(isMasked) ? await run(phase, faults, baseline, waits) : result;
  }
  if (replay !== null) return report(await confirm(replay, 0));

  for (
    const [phase, plans] of [["crash", crashPlans(steps)], ["seeded", seededPlans(steps, seed, settings.runs)]] as const
  ) {
    const title = phase === "crash"
      ? "Killing the operator after each write and during each step"
      : `Injecting faults of seed ${seed}`;
    onProgress(`${title}: ${plans.length} runs`, true);
    const remaining = new Set(plans);
    while (remaining.size > 0) {
      const failing: (readonly Fault[])[] = [];
      await mapLimit([...remaining], settings.jobs, async (faults) => {
        if (failing.length > 0) return;
        const { failure } = await runPastRaces(phase, faults);
        if (failure !== null) failing.push(faults.filter(({ step }) => step <= failure.step));
        remaining.delete(faults);
        const done = plans.length - remaining.size;
        onProgress(`${done} of ${plans.length} runs`, done % 25 === 0);
      });
      for (const faults of failing) {
        onProgress("A run has failed; removing the faults that it does not need, and running it again", true);
        const fewer = await shrink(faults);
        const finding = await confirm(fewer, 1) ?? (fewer === faults ? null : await confirm(faults, 1));
        if (finding !== null) return report(finding);
        unconfirmed++;
      }
    }
  }
  return report(null);
}

/** Fields that differ between two runs without faults, such as generated passwords, are not compared later. */
function baselineOf(
  [first, second]: [ExploreRunResult, ExploreRunResult],
  restMs: number,
): { baseline: Baseline; steps: StepActivity[]; masked: Set<string> } {
  if (first.steps.every(({ writes }) => writes === 0)) {
    throw failedError("The operator wrote nothing during the scenario, so there is nothing to explore", {
      hint: `check that it watches the scenario's namespace and kinds, or raise --rest if it is slow\n${first.output}`
        .trimEnd(),
    });
  }
  const varying = varyingBetween(first.states, second.states);
  requireSameObjects(varying);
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

function requireSameObjects(varying: readonly StateDifference[]): void {
  const objects = varying.filter(({ field }) => field === "");
  if (objects.length > 0) {
    throw failedError(`Two runs without faults made different objects:\n${differenceText(objects)}`, {
      hint: "raise --rest if the operator had not finished, or list the kind under ignore in the scenario",
    });
  }
}

function varyingBetween(states: readonly ClusterState[], others: readonly ClusterState[]): StateDifference[] {
  return states.flatMap((state, step) => diffStates(state, others[step] ?? new Map()));
}
