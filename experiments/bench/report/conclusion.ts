/** Says what a benchmark has shown. Each claim rests on one of the report's comparisons, which the audit has allowed. */
import { mean } from "../../report/statistics.ts";
import { counted } from "../../report/text.ts";
import { overloadText } from "./overload_text.ts";
import { haveSameWork } from "./same_work.ts";
import { isPlainReplay, signedText, valueText } from "./tables.ts";
import type { BenchComparison, BenchReport, BenchRun, Unit } from "./types.ts";

interface Headline {
  /** The name of the figure in `comparisons`. */
  readonly figure: string;
  readonly words: string;
  readonly unit: Unit;
  readonly of: (run: BenchRun) => number | null;
}

/** A scheduler that gains in the headline may lose in one of these, in each of which less is better. */
const tradeOffs = ["longest wait", "mean bounded slowdown", "makespan", "p99 to bound", "pods preempted"];

/** The kind of workload decides the figure, and not the size of a difference, so that the most flattering is not picked. */
function headlineOf(runs: readonly BenchRun[]): Headline {
  const headline = (figure: string, words: string, unit: Unit, of: Headline["of"]) => ({ figure, words, unit, of });
  // A scheduler could start each gang's minimum at once, and starve the rest.
  if (runs.some(({ jobs }) => jobs?.elastic)) {
    return headline("mean completion time", "mean completion time", "ms", ({ jobs }) => jobs && jobs.completionMs.mean);
  }
  if (runs.some(({ jobs }) => jobs)) {
    return headline("mean wait", "mean wait", "ms", ({ jobs }) => jobs && jobs.waitMs.mean);
  }
  if (runs.some(({ unbound }) => unbound > 0)) {
    return headline("pods without a node", "number of pods without a node", "count", ({ unbound }) => unbound);
  }
  if (runs.some(({ live, isBurst }) => live && isBurst)) {
    return headline("pods bound a second", "number of pods bound a second", "perSecond", (run) => run.podsPerSecond);
  }
  if (runs.some(({ live }) => live)) {
    return headline("p50 to bound", "median time to binding", "ms", ({ waitMs }) => waitMs.p50);
  }
  if (runs.some(({ ended }) => ended > 0)) return headline("mean wait", "mean wait", "ms", ({ waitMs }) => waitMs.mean);
  return headline("nodes in use, at the end", "number of nodes in use", "count", ({ usage }) => usage.nodes_in_use.end);
}

function meanText(runs: readonly BenchRun[], { of, unit }: Pick<Headline, "of" | "unit">): string {
  return valueText(mean(runs.flatMap((run) => of(run) ?? [])), unit);
}

/** Describes one scheduler's runs without a comparison. */
function outcomeOf(name: string, runs: readonly BenchRun[]): string {
  const count = (of: Headline["of"]) => meanText(runs, { of, unit: "count" });
  const done = runs.every(({ jobs }) => jobs)
    ? `finished ${count(({ jobs }) => jobs && jobs.completionMs.count)} of ${
      count(({ jobs }) => jobs && jobs.jobs)
    } jobs`
    : `bound ${count(({ bound }) => bound)} of ${count(({ pods }) => pods)} pods`;
  return `${name} ${done}`;
}

function comparisonOf(report: BenchReport, own: readonly BenchRun[], base: readonly BenchRun[]): string {
  const { scheduler: name = "", workload } = own[0] ?? {};
  const baseline = base[0]?.scheduler ?? "";
  const headline = headlineOf([...own, ...base]);
  const all = report.comparisons.filter((each) => each.workload === workload && each.scheduler === name);
  const found = all.find(({ figure }) => figure === headline.figure);
  if (found === undefined) {
    const why = haveSameWork([...own, ...base]) ? "" : ", because they did not both finish all the work";
    return `${outcomeOf(name, own)}, and ${outcomeOf(baseline, base)}. They are not ranked${why}.`;
  }
  const { words, unit } = headline;
  const values = `${meanText(own, headline)} against ${meanText(base, headline)}`;
  // A replay in virtual time is exact for its trace and seed, so it needs no interval to speak of those.
  const isExact = isPlainReplay(report);
  const holds = (each: BenchComparison) => each.interval === null ? isExact && each.mean !== 0 : each.isShown;
  if (!holds(found)) {
    return found.interval === null && !isExact
      ? `One run cannot rank ${name} and ${baseline}: the ${words} is ${values}. --repeat gives an interval.`
      : `No difference is shown between ${name} and ${baseline} in the ${words}: ${values}.`;
  }
  const [direction, opposite] = found.mean < 0 ? ["lower", "higher"] : ["higher", "lower"];
  const interval = found.interval?.map((value) => signedText(value, unit)).join(" to ");
  const against = all
    .filter((each) =>
      unit !== "perSecond" && tradeOffs.includes(each.figure) && holds(each) && each.mean * found.mean < 0
    )
    .map(({ figure, mean, unit }) => `${figure} (${signedText(mean, unit)})`);
  return `${isExact ? "In this replay, " : ""}${name} has a ${direction} ${words} than ${baseline}: ${values}` +
    `${interval ? ` (95 % interval of the difference: ${interval})` : ""}.` +
    (against.length > 0 ? ` But it is ${opposite} in ${against.join(" and ")}.` : "");
}

export function sentencesOn(report: BenchReport, runs: readonly BenchRun[]): string[] {
  const all = report.schedulers.map(({ name, label = name }) => {
    const own = runs.filter(({ scheduler }) => scheduler === label);
    return { name: label, own, failed: own.filter(({ problems }) => problems.length > 0).length };
  });
  const sound = all.filter(({ own, failed }) => own.length > 0 && failed === 0);
  const base = sound.length > 1 && sound[0] === all[0] ? sound[0]?.own : undefined;
  const pairedWith = (some: readonly BenchRun[], others: readonly BenchRun[]) =>
    some.filter(({ seed }) => others.some((other) => other.seed === seed));
  const results = sound.filter(({ own }) => own !== base).map(({ name, own }) => {
    if (base) return comparisonOf(report, pairedWith(own, base), pairedWith(base, own));
    const headline = headlineOf(own);
    const isKnown = sound.length === 1 && own.every((run) => headline.of(run) !== null);
    return `${outcomeOf(name, own)}.${isKnown ? ` The ${headline.words} is ${meanText(own, headline)}.` : ""}`;
  });
  const caveats = all.flatMap(({ name, own, failed }) => {
    const split = new Set(own.flatMap(({ audit }) => audit.splitGangs)).size;
    const isSimulated = report.clock === "live" && own.length > 0 && failed === 0 &&
      own.every(({ live }) => live === null);
    return [
      failed > 0 && `${name} failed in ${failed} of ${counted(own.length, "run")}, and is not ranked.`,
      split > 0 && `${name} split ${counted(split, "gang")}.`,
      isSimulated && `${name} is simulated, so its decisions take no time.`,
    ];
  });
  const leftOut = Math.max(0, ...(base ?? []).map(({ jobs }) => jobs ? jobs.tooLarge + jobs.unplaceable : 0));
  // Jobs that wait for room are what a replay measures, so only another bottleneck is worth a sentence.
  const behind = all.filter(({ own }) => own.some(({ overload }) => overload && overload.bottleneck !== "room"));
  return [
    ...behind.map(({ name, own }) => `${name} ${overloadText(own)}`),
    ...results,
    ...caveats,
    base?.length === 1 && isPlainReplay(report) &&
    "This is one seed, which decides among equal nodes. --repeat shows how much that matters.",
    leftOut > 0 && `This leaves out ${counted(leftOut, "job")} that cannot run on these nodes.`,
  ]
    .filter((each) => typeof each === "string");
}

/** Returns the sentences on each workload. @param report has its schedulers' labels in its runs and comparisons */
export function conclusionsOf(report: BenchReport): { title: string; sentences: string[] }[] {
  const byWorkload = Map.groupBy(report.runs, ({ workload }) => workload);
  return Array.from(byWorkload, ([workload, runs]) => ({
    title: byWorkload.size > 1 ? `Conclusion for ${workload}` : "Conclusion",
    sentences: sentencesOn(report, runs),
  }));
}
