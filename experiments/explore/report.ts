import { junitSuite, type TestCase } from "../report/formats.ts";
import { type Fault, faultText } from "./faults.ts";
import type { ExploreFailure, ExploreRunResult } from "./run.ts";
import { keptSuffix, type StateDifference } from "./state.ts";

export interface RunRecord {
  readonly phase: "quiet" | "crash" | "seeded" | "shrink" | "rerun";
  readonly faults: readonly Fault[];
  readonly injected: number;
  /** The number of times that the operator exited on its own. */
  readonly crashes: number;
  readonly hasFailed: boolean;
  readonly seconds: number;
}

export interface ExploreFinding {
  readonly faults: readonly Fault[];
  readonly result: ExploreRunResult;
  readonly failed: number;
  readonly tried: number;
}

export interface Report {
  readonly records: readonly RunRecord[];
  readonly seed: number;
  /** Fields that were not compared because they differ without faults too. */
  readonly masked: readonly string[];
  /** How many of the possible API faults no run has tried. */
  readonly untried: number;
  /** How many failures did not repeat with a longer wait. */
  readonly unconfirmed?: number;
  readonly finding: ExploreFinding | null;
}

const differencesMax = 30;
const storyLinesMax = 80;
const valueLengthMax = 200;

const verdicts: Readonly<Record<ExploreFailure["reason"], string>> = {
  differs: "the objects differ from those of a run without faults",
  restless: "the writes do not come to rest",
  exits: "the operator has crashed (--allow-crashes accepts that)",
  crashes: "the operator keeps crashing",
  hangs: "the operator sends no request since it was started again",
  refused: "a write of the scenario is refused",
};

export function differenceText(all: readonly StateDifference[]): string {
  const truncate = (value = "absent") => value.length > valueLengthMax ? `${value.slice(0, valueLengthMax)}...` : value;
  const lines = all.slice(0, differencesMax).map(({ object, field, expected, actual }) =>
    field === ""
      ? `  ${object} ${actual === undefined ? "is missing" : "should not exist"}`
      : field.endsWith(keptSuffix)
      ? `  ${object}: ${field.slice(0, -keptSuffix.length)} was replaced, although a run without faults keeps it`
      : `  ${object}: ${field} is ${truncate(actual)}, expected ${truncate(expected)}`
  );
  return [...lines, ...all.length > lines.length ? [`  and ${all.length - lines.length} more`] : []].join("\n");
}

/** Describes a search's coverage, so that a search whose faults never fired does not look thorough. */
export function coverageText({ records, untried, unconfirmed = 0 }: Report): string {
  const total = (count: (record: RunRecord) => number) => records.reduce((sum, each) => sum + count(each), 0);
  const crashes = total(({ crashes }) => crashes);
  return [
    `${total(({ injected }) => injected)} of ${total(({ faults }) => faults.length)} planned faults fired`,
    ...untried === 0 ? [] : [`${untried} possible ones were never tried (raise --runs)`],
    ...unconfirmed === 0 ? [] : [`${unconfirmed} failed, but did not repeat with a longer wait (raise --settle)`],
    ...crashes === 0 ? [] : [`the operator crashed by itself ${crashes} time${crashes === 1 ? "" : "s"}`],
  ].join("; ");
}

function verdictOf({ result: { failure } }: ExploreFinding): string {
  return `${failure?.step ? `After step ${failure.step}` : "After the operator's start"}, ${
    verdicts[failure?.reason ?? "differs"]
  }`;
}

export function findingText(finding: ExploreFinding): string {
  const { faults, result: { story, failure, output }, failed, tried } = finding;
  // Truncate a long log by dropping later writes. Steps and faults are always kept.
  const lines = story.filter((line, index) => index < storyLinesMax || !line.startsWith("  write"));
  return [
    ...lines,
    ...lines.length < story.length ? ["  (later writes are left out)"] : [],
    "",
    `${verdictOf(finding)}${failure?.differences.length ? `:\n${differenceText(failure.differences)}` : "."}`,
    ...["exits", "crashes", "hangs"].includes(failure?.reason ?? "")
      ? ["", "The operator's last output:", output.trimEnd()]
      : [],
    "",
    faults.length === 0
      ? "No fault was injected."
      : `Faults: ${faults.map(faultText).join(", ")}. With them ${failed} of ${tried} runs failed.`,
  ].join("\n");
}

/** Formats the report as JUnit XML, with one test case per run and the finding as the only failure. */
export function junitXml({ records, finding, seed }: Report, setup: string): string {
  const nameOf = (faults: readonly Fault[]) => faults.map(faultText).join(", ") || "no faults";
  const cases = records.filter(({ hasFailed, phase }) => !hasFailed && phase !== "shrink").map((
    each,
    index,
  ): TestCase => ({
    classname: `explore.${each.phase}`,
    name: `${index + 1}: ${nameOf(each.faults)}`,
    seconds: each.seconds,
  }));
  if (finding !== null) {
    const failure = { message: verdictOf(finding), text: findingText(finding) };
    cases.push({ classname: "explore.failure", name: nameOf(finding.faults), failure });
  }
  return junitSuite(`explore ${setup} (seed ${seed})`, cases);
}
