/** Parses the output of `deno test`. */
import { ignoredTests } from "../../containers/testing/own_network.ts";

export interface Counts {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: readonly string[];
}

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
  };
}

/** Returns the output of the failed files and the errors. If there is no summary, the last file counts as failed. */
export function failureOf(output: string): string {
  const errorsAt = output.search(/^ ERRORS $/m);
  const files = (errorsAt < 0 ? output : output.slice(0, errorsAt)).split(/^(?=running (?:\d+|the) tests? from )/m);
  const failed = files.filter((text, index) => /\bFAILED\b/.test(text) || errorsAt < 0 && index === files.length - 1);
  return failed.join("") + (errorsAt < 0 ? "" : output.slice(errorsAt));
}
