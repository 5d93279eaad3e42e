/** Parses the output of `deno test`. */
import { ignoredTests } from "../../containers/testing/own_network.ts";

export interface Counts {
  readonly passed: number;
  readonly failed: number;
  /** The names of the skipped tests, which end with the reason. */
  readonly skipped: readonly string[];
  /** One line for each failed test, with its name and error. */
  readonly failures: readonly string[];
}

/** A failure's line in the summary is cut to this length. The whole error stands above it. */
const failureLengthMax = 400;

/** Returns the name of an empty test that marks a file's start in a shared isolate, like Deno's own header line. */
export function announcementOf(file: string): string {
  return `running the tests from ./${file}`;
}

/** Returns the test file whose start this line marks, if any. */
export function fileStartedBy(line: string): string | undefined {
  return /^running (?:\d+|the) tests? from \.\/(\S+)/.exec(line)?.[1];
}

/** A process that did not succeed counts as at least one failure, whatever it printed. */
export function countsOf(output: string, succeeded: boolean): Counts {
  // The last summary is the process's own: a test may print that of a nested run.
  const summary = [...output.matchAll(/^(?:ok|FAILED) \| (\d+) passed.*? \| (\d+) failed/gm)].at(-1);
  const announcements = output.match(/^running the tests from \S+ \.\.\. ok/gm)?.length ?? 0;
  return {
    passed: summary === undefined ? 0 : Number(summary[1]) - announcements,
    failed: succeeded ? 0 : Math.max(1, Number(summary?.[2] ?? 0)),
    skipped: ignoredTests(output),
    failures: succeeded ? [] : failureLines(output),
  };
}

/** Returns the output of the failed files and the errors. If there is no summary, the last file counts as failed. */
export function failureOf(output: string): string {
  const errorsAt = output.search(/^ ERRORS $/m);
  const files = (errorsAt < 0 ? output : output.slice(0, errorsAt)).split(/^(?=running (?:\d+|the) tests? from )/m);
  const failed = files.filter((text, index) => /\bFAILED\b/.test(text) || errorsAt < 0 && index === files.length - 1);
  return failed.join("") + (errorsAt < 0 ? "" : output.slice(errorsAt));
}

/** A process that was killed or could not load its files names no failed test, so its last lines stand for the reason. */
function failureLines(output: string): string[] {
  // An error ends before the source line that Deno quotes and underlines, before its stack, or before the next error.
  const pattern =
    /^(.+?)(?: => \S+:\d+:\d+| \(uncaught error\))\nerror: ([^]*?)\n(?=.*\n *\^\n| +at |.+ => \S+:\d+:\d+\n| FAILURES $)/gm;
  const errors = [...output.matchAll(pattern)]
    // The error of a test that runs its file in another process is that process's output, with the real errors.
    .filter(([, , error = ""]) => !/^Error: running \d+ tests? from /.test(error))
    .map(([, name = "", error = ""]) => `${name}: ${error}`);
  const lastLines = output.trim().split("\n").slice(-2).join("\n");
  return (errors.length > 0 ? errors : [lastLines]).map((text) =>
    text.trim().replace(/\s+/g, " ").slice(0, failureLengthMax)
  );
}

/** Returns the reasons for a skipped test: one for each missing program, or else the one that its name gives. */
function skipReasonsOf(name: string): string[] {
  const reason = /\(skipped: (.*)\)$/.exec(name)?.[1] ?? "no reason is given";
  const programs = /^(.+) not found$/.exec(reason)?.[1];
  return programs === undefined ? [reason] : programs.split(", ").map((program) => `${program} not found`);
}

/** Returns the last lines of a run: the skipped tests as counts by reason, each failure with its error, and the totals. */
export function summaryOf(countsByJob: ReadonlyMap<string, Counts>, seconds: number): string {
  const all = [...countsByJob.values()];
  const skipped = all.flatMap((counts) => counts.skipped);
  const byReason = [...Map.groupBy(skipped.flatMap(skipReasonsOf), (reason) => reason)]
    .sort(([, a], [, b]) => b.length - a.length);
  const lacksPrograms = byReason.some(([reason]) => reason.endsWith(" not found"));
  const sum = (key: "passed" | "failed") => all.reduce((total, counts) => total + counts[key], 0);
  return [
    ...byReason.map(([reason, { length }]) => `skipped: ${length} ${length === 1 ? "test" : "tests"}, ${reason}`),
    ...lacksPrograms ? ["On Debian, .ci/install installs the programs that tests need."] : [],
    ...[...countsByJob].flatMap(([job, { failures }]) => failures.map((line) => `failed: ${job}: ${line}`)),
    `tests: ${sum("passed")} passed, ${sum("failed")} failed, ${skipped.length} skipped, in ${seconds.toFixed(0)} s`,
  ].join("\n");
}
