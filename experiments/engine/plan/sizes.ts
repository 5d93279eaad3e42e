/** Refuses an experiment that could only end at one of the limits of a run. */
import { timerText } from "../analysis/causes.ts";
import type { Experiment, Step, Traffic } from "../experiment_file/types.ts";
import * as limits from "../limits.ts";

export function sizeProblems({ variants, seed, repeat }: Pick<Experiment, "variants" | "seed" | "repeat">): string[] {
  const problems = variants.flatMap(({ setup = [], steps, traffic }) => {
    const ms = leastMsOf(steps);
    const line = steps[0]?.line ?? 1;
    if (leastMsOf(setup) + ms > limits.maxRunDays * 86_400_000) {
      return `line ${line}: the steps would last longer than ${limits.maxRunDays} days, which is the limit of a run`;
    }
    const rate = traffic.reduce((sum, each) => sum + keptRateOf(each), 0);
    if (rate * ms / 1_000 <= limits.maxRequests) return [];
    return `line ${line}: ${rate} requests a second for ${timerText(ms)} exceed the limit of ` +
      `${limits.maxRequests} requests in a run; lower the rate, or shorten the steps`;
  });
  return [...new Set(problems), ...seed + repeat - 1 > limits.maxSeed ? [`a seed is at most ${limits.maxSeed}`] : []];
}

function leastMsOf(steps: readonly Step[]): number {
  const lengths = steps.map((step) => step.kind === "fault" ? step.request.options.for : "ms" in step ? step.ms : 0);
  return lengths.reduce((sum: number, ms) => sum + (typeof ms === "number" ? ms : 0), 0);
}

/** A client pod sets its own pace, and traffic that is checked in windows keeps only a sample. */
function keptRateOf(traffic: Traffic): number {
  return traffic.kind === "pod" || "windowMs" in traffic && traffic.windowMs !== undefined ? 0 : traffic.rate;
}
